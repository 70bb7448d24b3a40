package io.gleaner.faults.examples;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.servers.InstalledRabbit;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the code and the commands of the guide "A backfill", on RabbitMQ and under faults. */
@Tag("examples")
@Isolated
@Timeout(value = 2, unit = TimeUnit.HOURS)
class BackfillE2E {
  private static final Path PAGE = ExampleFolder.ROOT.resolve("docs/guides/backfill.md");
  private static final Path PROGRAM =
      Path.of(System.getProperty("gleaner.program", "gleaner")).toAbsolutePath();
  private static final int ROWS =
      System.getenv().getOrDefault("GLEANER_TEST_SOAK", "").isEmpty() ? 100_000 : 1_000_000;
  private static final Duration OUTAGE = Duration.ofSeconds(10);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final Map<String, String> env = new HashMap<>();
  private final List<Process> started = new ArrayList<>();
  private final List<Server> servers = new ArrayList<>();

  @AfterEach
  void stopAll() {
    started.forEach(Process::destroyForcibly);
    servers.forEach(Server::stop);
  }

  @Test
  void everyRowIsUpdatedOnTwoNightsWithoutADeadLetter() throws Exception {
    try (InstalledRabbit broker = InstalledRabbit.start(Duration.ofMinutes(30));
        InstalledRedis ledger = InstalledRedis.start();
        Connection database = DriverManager.getConnection("jdbc:h2:mem:shop");
        Statement sql = database.createStatement()) {
      sql.execute(
          "CREATE TABLE users(id BIGINT PRIMARY KEY, email VARCHAR, login VARCHAR)"
              + " AS SELECT x, 'User' || x, NULL FROM SYSTEM_RANGE(1, "
              + ROWS
              + ")");
      Server server = serve(0);
      env.put("DATABASE_URL", "jdbc:h2:tcp://127.0.0.1:%s/mem:shop".formatted(server.getPort()));
      env.put("GLEANER_BROKER", broker.uri());
      env.put("GLEANER_LEDGER", ledger.uri().toString());
      writeProject();
      succeed(line("javac"));
      Process victim = start("exec " + line("gleaner worker"), "victim");
      Process survivor = start("exec " + line("gleaner worker"), "survivor");
      Process fill = start(line("gleaner fill"), "said");

      await(() -> updated(sql) > ROWS / 20);
      succeed(line("gleaner suspend"));
      await(() -> text("victim").contains("Shutdown completed"));
      await(() -> text("survivor").contains("Shutdown completed"));
      long atSuspension = updated(sql);
      succeed(line("gleaner resume"));
      await(() -> updated(sql) > atSuspension + ROWS / 20);
      victim.destroyForcibly();
      server.stop();
      assertThat(survivor.waitFor(OUTAGE.toSeconds(), TimeUnit.SECONDS)).isFalse();
      assertThat(updated(sql)).isLessThan(ROWS);
      Server unused = serve(server.getPort());
      assertThat(fill.waitFor()).as(text("said")).isZero();
      assertComplete(sql);
      assertThat(text("survivor")).contains("the database is unreachable");

      sql.execute("UPDATE users SET email = 'Next' || id");
      succeed(line("gleaner fill"));
      assertComplete(sql);
      survivor.destroy();
      assertThat(survivor.waitFor()).isEqualTo(75);
      assertThat(text("survivor")).doesNotContain("NoClassDefFoundError");
    }
  }

  private void assertComplete(Statement sql) throws Exception {
    succeed(line("gleaner wait"));
    assertThat(updated(sql)).isEqualTo(ROWS);
    succeed("gleaner dead-letters backfill -o json >dead");
    assertThat(text("dead")).doesNotContain("index");
  }

  private Server serve(int port) throws SQLException {
    Server server = Server.createTcpServer("-tcpPort", Integer.toString(port)).start();
    servers.add(server);
    return server;
  }

  private void writeProject() throws IOException, URISyntaxException {
    for (String name : List.of("Backfill", "BackfillIds")) {
      Files.writeString(
          folder.resolve(name + ".java"), Example.file(PAGE, "java", "class " + name + " "));
    }
    Path lib = Files.createDirectory(folder.resolve("lib"));
    for (Class<?> type : List.of(Server.class, HikariDataSource.class)) {
      Path jar = Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
      Files.copy(jar, lib.resolve(jar.getFileName()));
    }
    Path bin = PROGRAM.resolve("..").normalize();
    env.put("PATH", bin + File.pathSeparator + System.getenv("PATH"));
    env.put("DIST", bin.resolve("..").toString());
    env.put("XDG_STATE_HOME", folder.resolve("state").toString());
  }

  private static String line(String part) throws IOException {
    return Example.ofPage(PAGE).stream()
        .flatMap(List::stream)
        .map(Example::line)
        .filter(line -> line.contains(part))
        .findFirst()
        .orElseThrow();
  }

  private static long updated(Statement sql) throws SQLException {
    try (ResultSet count =
        sql.executeQuery("SELECT COUNT(*) FROM users WHERE login = LOWER(email)")) {
      assertThat(count.next()).isTrue();
      return count.getLong(1);
    }
  }

  private Process start(String line, String log) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", line)
            .directory(folder.toFile())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve(log).toFile()));
    builder.environment().putAll(env);
    Process process = builder.start();
    started.add(process);
    return process;
  }

  private void succeed(String line) throws IOException, InterruptedException {
    int code = start(line, "said").waitFor();
    assertThat(code).as(text("said")).isZero();
  }

  private String text(String file) throws IOException {
    return Files.readString(folder.resolve(file));
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(500))
        .atMost(Duration.ofMinutes(10))
        .until(condition);
  }
}
