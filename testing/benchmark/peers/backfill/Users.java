import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** The table of the measure backfill, and what all contenders have in common. */
public final class Users {
  static final int THREADS = 32;

  /** The size of the pool of the manual's handler, which is HikariCP's default. */
  static final int UPDATE_CONNECTIONS = 10;

  /** The further connections that a peer gets for its own tables. */
  static final int OWN_CONNECTIONS = 20;

  static final String UPDATE_ONE = "UPDATE users SET login = LOWER(email) WHERE id = ?";
  static final String UPDATE_MANY =
      "UPDATE users SET login = LOWER(email) WHERE id = ANY(string_to_array(?, ',')::bigint[])";

  private static final String URL = System.getenv("DATABASE_URL");
  private static final HikariDataSource UPDATES = pool(UPDATE_CONNECTIONS);

  private Users() {}

  /**
   * {@code reset ROWS} replaces all tables with a new table of users. {@code check ROWS} fails
   * unless that many rows have been updated.
   */
  public static void main(String[] arguments) throws SQLException {
    long rows = Long.parseLong(arguments[1]);
    if (arguments[0].equals("reset")) {
      execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
      execute("CREATE TABLE users (id bigint PRIMARY KEY, email text, login text)");
      execute("INSERT INTO users SELECT n, 'User' || n FROM generate_series(1, " + rows + ") n");
      execute("VACUUM ANALYZE users");
      execute("CHECKPOINT");
      return;
    }
    long updated = number("SELECT count(*) FROM users WHERE login = LOWER(email)");
    if (updated != rows) {
      throw new IllegalStateException("only " + updated + " rows are updated");
    }
  }

  /** Returns the items. Each is one id, or several that are separated by commas. */
  static List<String> items() throws IOException {
    return Files.readAllLines(Path.of("ids"));
  }

  /** Returns a pool that connects when it is first used. */
  static HikariDataSource pool(int connections) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(URL);
    pool.setMaximumPoolSize(connections);
    return pool;
  }

  /** Updates the rows of one item, with one statement and one commit. */
  static void update(String item) {
    boolean isOne = item.indexOf(',') < 0;
    try (Connection connection = UPDATES.getConnection();
        PreparedStatement update = connection.prepareStatement(isOne ? UPDATE_ONE : UPDATE_MANY)) {
      if (isOne) {
        update.setLong(1, Long.parseLong(item));
      } else {
        update.setString(1, item);
      }
      update.executeUpdate();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  static void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(URL);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  static long number(String query) throws SQLException {
    try (Connection connection = DriverManager.getConnection(URL);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      rows.next();
      return rows.getLong(1);
    }
  }
}
