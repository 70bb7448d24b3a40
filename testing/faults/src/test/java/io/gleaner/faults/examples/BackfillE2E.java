package io.gleaner.faults.examples;

import static io.gleaner.faults.examples.BackfillProject.line;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.servers.InstalledRabbit;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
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

/** Runs the code and the commands of testing/backfill, on RabbitMQ and under faults. */
@Tag("examples")
@Isolated
@Timeout(value = 2, unit = TimeUnit.HOURS)
class BackfillE2E {
  private static final int ROWS =
      System.getenv().getOrDefault("GLEANER_TEST_SOAK", "").isEmpty() ? 100_000 : 1_000_000;
  private static final Duration OUTAGE = Duration.ofSeconds(10);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final List<Server> servers = new ArrayList<>();

  @AfterEach
  void stopAll() {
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
      Map<String, String> variables =
          Map.of(
              "DATABASE_URL",
              "jdbc:h2:tcp://127.0.0.1:%s/mem:shop".formatted(server.getPort()),
              "GLEANER_BROKER",
              broker.uri(),
              "GLEANER_LEDGER",
              ledger.uri().toString());
      try (BackfillProject project = new BackfillProject(folder, Server.class, variables)) {
        runTwoNights(project, server, sql);
      }
    }
  }

  private void runTwoNights(BackfillProject project, Server server, Statement sql)
      throws Exception {
    project.succeed(line("javac"));
    Process victim = project.start("exec " + line("gleaner worker"), "victim");
    Process survivor = project.start("exec " + line("gleaner worker"), "survivor");
    Process fill = project.start(line("gleaner fill"), "said");

    await(() -> updated(sql) > ROWS / 20);
    project.succeed(line("gleaner suspend"));
    await(() -> project.text("victim").contains("Shutdown completed"));
    await(() -> project.text("survivor").contains("Shutdown completed"));
    long atSuspension = updated(sql);
    project.succeed(line("gleaner resume"));
    await(() -> updated(sql) > atSuspension + ROWS / 20);
    victim.destroyForcibly();
    server.stop();
    assertThat(survivor.waitFor(OUTAGE.toSeconds(), TimeUnit.SECONDS)).isFalse();
    assertThat(updated(sql)).isLessThan(ROWS);
    serve(server.getPort());
    assertThat(fill.waitFor()).as(project.text("said")).isZero();
    project.assertComplete();
    assertThat(updated(sql)).isEqualTo(ROWS);
    assertThat(project.text("survivor")).contains("the database is unreachable");

    sql.execute("UPDATE users SET email = 'Next' || id");
    project.succeed(line("gleaner fill"));
    project.assertComplete();
    assertThat(updated(sql)).isEqualTo(ROWS);
    survivor.destroy();
    assertThat(survivor.waitFor()).isEqualTo(75);
    assertThat(project.text("survivor")).doesNotContain("NoClassDefFoundError");
  }

  private Server serve(int port) throws SQLException {
    Server server = Server.createTcpServer("-tcpPort", Integer.toString(port)).start();
    servers.add(server);
    return server;
  }

  private static long updated(Statement sql) throws SQLException {
    try (ResultSet count =
        sql.executeQuery("SELECT COUNT(*) FROM users WHERE login = LOWER(email)")) {
      assertThat(count.next()).isTrue();
      return count.getLong(1);
    }
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(500))
        .atMost(Duration.ofMinutes(10))
        .until(condition);
  }
}
