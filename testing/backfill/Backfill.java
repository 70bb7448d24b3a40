import com.zaxxer.hikari.HikariDataSource;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.AttemptFailure;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLTransientException;

public final class Backfill implements WorkHandler, AutoCloseable {
  private final HikariDataSource pool = new HikariDataSource();

  public Backfill() {
    pool.setJdbcUrl(System.getenv("DATABASE_URL"));
    pool.setConnectionTimeout(2_000);
  }

  @Override
  public Bytes handle(WorkContext context, Bytes id) throws SQLException, AttemptFailure {
    try (var connection = pool.getConnection();
        var update = connection.prepareStatement("UPDATE users SET login = LOWER(email) WHERE id = ?")) {
      update.setLong(1, Long.parseLong(id.text()));
      update.executeUpdate();
      return Bytes.EMPTY;
    } catch (SQLException e) {
      // The SQL states 08xxx mean that the connection has failed, and 57P01 to 57P03 that
      // PostgreSQL is stopping, has crashed or is still starting.
      if (e instanceof SQLTransientException
          || e instanceof SQLNonTransientConnectionException
          || String.valueOf(e.getSQLState()).matches("08...|57P0[123]")) {
        throw new AttemptFailure(75, "the database is unreachable", e);
      }
      throw e;
    }
  }

  @Override
  public void close() {
    pool.close();
  }
}
