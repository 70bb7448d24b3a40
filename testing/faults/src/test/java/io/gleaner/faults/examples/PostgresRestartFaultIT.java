package io.gleaner.faults.examples;

import static io.gleaner.faults.examples.BackfillProject.line;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.process.Command;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.servers.InstalledRabbit;
import io.gleaner.servers.Promised;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.Driver;

/**
 * Restarts PostgreSQL under the code and the commands of testing/backfill.
 *
 * <p>It needs PostgreSQL in {@code /usr/lib/postgresql}, which the stage {@code faults} installs.
 */
class PostgresRestartFaultIT {
  private static final String POSTGRES = Path.of("../rigs/postgres").toAbsolutePath().toString();
  private static final int ROWS = 60_000;

  /** Updates take a few milliseconds, so that each restart interrupts some on any machine. */
  private static final String SCHEMA =
      """
      create table users (id bigint primary key, email text, login text);
      insert into users select n, 'User' || n from generate_series(1, %s) n;
      create function slowly() returns trigger language plpgsql
        as 'begin perform pg_sleep(0.002); return new; end';
      create trigger slowly before update on users for each row execute function slowly()\
      """
          .formatted(ROWS);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private String url = "";

  @Test
  @Timeout(900)
  void noItemLosesAnAttempt() throws Exception {
    if (!Files.isDirectory(Path.of("/usr/lib/postgresql"))) {
      Promised.missing("postgres", "PostgreSQL is not installed in /usr/lib/postgresql");
    }
    // PostgreSQL may run as another user, who cannot enter the test's folder.
    String data = Files.createTempDirectory("gleaner-postgres").toString();
    try (InstalledRabbit broker = InstalledRabbit.start(Duration.ofMinutes(30));
        InstalledRedis ledger = InstalledRedis.start()) {
      url = Command.output(List.of(POSTGRES, "start", data)).strip();
      try (Connection database = DriverManager.getConnection(url);
          Statement sql = database.createStatement()) {
        sql.execute(SCHEMA);
      }
      Map<String, String> servers =
          Map.of(
              "DATABASE_URL", url,
              "GLEANER_BROKER", broker.uri(),
              "GLEANER_LEDGER", ledger.uri().toString());
      try (BackfillProject project = new BackfillProject(folder, Driver.class, servers)) {
        backfillWithRestarts(project, data);
      }
    } finally {
      Command.quietly(List.of(POSTGRES, "stop", data));
    }
  }

  private void backfillWithRestarts(BackfillProject project, String data) throws Exception {
    project.succeed(line("javac"));
    // With a single attempt, each one that is lost leaves a dead letter.
    project.succeed(line("gleaner fill") + " --max-attempts 1");
    for (int worker = 0; worker < 2; worker++) {
      project.start("exec " + line("gleaner worker"), "workers");
    }

    for (String mode : List.of("fast", "immediate", "fast")) {
      long goal = updated() + ROWS / 15;
      Awaitility.await().atMost(Duration.ofMinutes(3)).until(() -> updated() > goal);
      Command.output(List.of(POSTGRES, "restart", data, mode));
    }
    assertThat(updated()).as("rows that were updated before the last restart").isLessThan(ROWS);

    project.assertComplete();
    assertThat(updated()).isEqualTo(ROWS);
    assertThat(project.text("workers")).contains("the database is unreachable");
  }

  private long updated() throws SQLException {
    try (Connection database = DriverManager.getConnection(url);
        Statement sql = database.createStatement();
        ResultSet count =
            sql.executeQuery("select count(*) from users where login = lower(email)")) {
      assertThat(count.next()).isTrue();
      return count.getLong(1);
    }
  }
}
