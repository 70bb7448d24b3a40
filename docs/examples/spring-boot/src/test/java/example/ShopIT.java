package example;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.tools.Server;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;

@Timeout(300)
class ShopIT {
  private static final int ROWS = 5_000;

  @TempDir Path state;

  @Test
  void aServiceThatIsKilledContinuesItsJobWhenItStartsAgain() throws Exception {
    JdbcConnectionPool pool = JdbcConnectionPool.create("jdbc:h2:mem:shop", "sa", "");
    JdbcClient database = JdbcClient.create(pool);
    database
        .sql("CREATE TABLE users(id BIGINT PRIMARY KEY, email VARCHAR, login VARCHAR) AS SELECT x, 'User' || x, NULL FROM SYSTEM_RANGE(1, " + ROWS + ")")
        .update();
    Server server = Server.createTcpServer("-tcpPort", "0").start();
    try {
      // This lock keeps the Job from ending before the kill.
      try (var connection = pool.getConnection()) {
        connection.setAutoCommit(false);
        connection.createStatement().execute("SELECT * FROM users WHERE id = " + ROWS + " FOR UPDATE");
        Process first = start(server);
        try {
          await().atMost(Duration.ofMinutes(2)).until(() -> updated(database) > ROWS / 2);
        } finally {
          first.destroyForcibly().waitFor();
        }
        connection.rollback();
      }
      database.sql("UPDATE users SET login = 'kept' WHERE id = 1").update();

      assertEquals(0, start(server).waitFor());
      assertEquals(ROWS - 1, updated(database));
      assertTrue(database.sql("SELECT login = 'kept' FROM users WHERE id = 1").query(Boolean.class).single());
    } finally {
      server.stop();
      pool.dispose();
    }
  }

  private Process start(Server server) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-jar",
            "target/shop.jar",
            "--spring.datasource.url=jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/mem:shop;LOCK_TIMEOUT=120000",
            "--spring.datasource.username=sa");
    builder.environment().put("XDG_STATE_HOME", state.toString());
    return builder
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(new File("target/shop.log")))
        .start();
  }

  private static int updated(JdbcClient database) {
    return database.sql("SELECT COUNT(*) FROM users WHERE login = LOWER(email)").query(Integer.class).single();
  }
}
