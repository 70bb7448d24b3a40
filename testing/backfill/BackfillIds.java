import java.sql.DriverManager;
import java.sql.SQLException;

public final class BackfillIds {
  public static void main(String[] args) throws SQLException {
    try (var connection = DriverManager.getConnection(System.getenv("DATABASE_URL"));
        var rows = connection.createStatement().executeQuery("SELECT id FROM users ORDER BY id")) {
      while (rows.next()) {
        System.out.println(rows.getLong(1));
      }
    }
  }
}
