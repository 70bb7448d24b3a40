package io.gleaner.faults.maintenance;

import static io.gleaner.faults.maintenance.RedisNodes.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.Fsync;
import io.gleaner.faults.servers.NativeBackend;
import io.gleaner.jvm.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Changes the passwords of both servers, and only then the files that hold them. */
class PasswordRotationFaultIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void workersAndCoordinatorsReconnectWithTheNewPasswords() throws Exception {
    Optional<String> missing = NativeBackend.missing();
    assumeTrue(missing.isEmpty(), () -> missing.orElse(""));
    try (Backend backend = NativeBackend.create(Fsync.ALWAYS);
        RedisNodes nodes = new RedisNodes(folder)) {
      backend.broker().start();
      int redis = nodes.startServer();
      changeRedisPassword(redis, backend.secret());
      Map<String, String> files = writeFiles(backend, redis, backend.secret());
      try (SteadyJob parts = SteadyJob.inParts(subfolder("parts"), "parts", files);
          SteadyJob run = SteadyJob.asRun(subfolder("run"), "run", files)) {
        parts.awaitProgress();
        run.awaitProgress();

        NativeBackend.changeBrokerPassword(backend, "rotated");
        changeRedisPassword(redis, "rotated");
        RedisNodes.await("a login is refused", () -> send(redis, "ACL LOG").contains("auth"));
        writeFiles(backend, redis, "rotated");

        parts.awaitProgress();
        run.awaitProgress();
        parts.finish();
        run.finish();
      }
    }
  }

  private Path subfolder(String name) throws IOException {
    return Files.createDirectory(folder.resolve(name));
  }

  /** Replaces the password of Gleaner's user, and closes its connections. */
  private static void changeRedisPassword(int redis, String password) {
    byte[] hash = Sha256.newDigest().digest(password.getBytes(UTF_8));
    String rules = "on resetpass #" + HexFormat.of().formatHex(hash) + " ~* &* +@all";
    assertThat(send(redis, "ACL SETUSER " + Backend.USER + " " + rules)).isEqualTo("OK");
    send(redis, "CLIENT KILL USER " + Backend.USER);
  }

  private Map<String, String> writeFiles(Backend backend, int redis, String password)
      throws IOException {
    String login = "://" + Backend.USER + ":" + password + "@127.0.0.1:";
    return Map.of(
        "GLEANER_BROKER_FILE", replace("broker", "amqp" + login + backend.broker().port()),
        "GLEANER_LEDGER_FILE", replace("ledger", "redis" + login + redis));
  }

  private String replace(String name, String content) throws IOException {
    Path draft = Files.writeString(folder.resolve("draft"), content + "\n");
    return Files.move(draft, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE).toString();
  }
}
