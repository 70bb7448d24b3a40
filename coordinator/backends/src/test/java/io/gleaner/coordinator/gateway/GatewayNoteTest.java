package io.gleaner.coordinator.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class GatewayNoteTest {
  @TempDir private Path folder;
  private final RunGateway gateway = new RunGateway();
  private ServerSocket server;
  private StateFolder state;
  private URI redis;
  private int port;

  @BeforeEach
  void open() throws IOException {
    server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    redis = URI.create("redis://:secret@127.0.0.1:" + server.getLocalPort());
    state = create("state");
    state.write(EmbeddedRun.URI_FILE, redis.toString());
    StateFolder secrets = create("secrets");
    port =
        gateway
            .open(redis, GatewayAddress.parse("127.0.0.1"), secrets, state)
            .addresses()
            .get(0)
            .port();
    secrets.remove();
  }

  @AfterEach
  void close() throws IOException {
    gateway.close();
    server.close();
  }

  @Test
  void theGatewayIsReachedWithoutTheFolderOfTheWorkersUntilItCloses() {
    GatewayNote note = GatewayNote.read(state).orElseThrow();
    Endpoints servers = note.reach().orElseThrow();
    assertThat(servers.ledger()).hasScheme("rediss").hasPort(port).hasUserInfo(":secret");
    assertThat(note.answersAt(servers)).isTrue();

    gateway.close();

    assertThat(note.answersAt(servers)).isFalse();
  }

  @Test
  void anotherRunOnTheSamePortIsNotTakenForIt() {
    gateway.open(redis, new GatewayAddress("127.0.0.1", port), create("secrets"), create("other"));

    assertThat(GatewayNote.read(state).orElseThrow().reach()).isEmpty();
  }

  @Test
  void theNoteEndsWithItsRedis() {
    state.write(EmbeddedRun.URI_FILE, redis.toString().replace("secret", "next"));
    assertThat(GatewayNote.read(state)).isEmpty();

    state.delete(EmbeddedRun.URI_FILE);
    assertThat(GatewayNote.read(state)).isEmpty();
  }

  private StateFolder create(String name) {
    return new StateFolder(new JobName("job"), folder.resolve(name)).create();
  }
}
