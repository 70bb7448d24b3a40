package io.gleaner.faults.replicas;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.postgresql.ds.PGSimpleDataSource;

/** Runs statements on a PostgreSQL, from any thread. */
final class Database implements AutoCloseable {
  private final HikariDataSource pool = new HikariDataSource();

  Database(String url) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(url);
    pool.setDataSource(source);
    pool.setMaximumPoolSize(6);
    // No test restarts PostgreSQL.
    pool.setConnectionInitSql("set synchronous_commit = off");
  }

  /** Runs statements in one transaction, and returns the first column of the first one's rows. */
  List<String> run(String sql, Object... parameters) {
    try (Connection connection = pool.getConnection();
        PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      List<String> values = new ArrayList<>();
      if (statement.execute()) {
        try (ResultSet rows = statement.getResultSet()) {
          while (rows.next()) {
            values.add(rows.getString(1));
          }
        }
      }
      return values;
    } catch (SQLException e) {
      throw new IllegalStateException(sql, e);
    }
  }

  /** Counts the rows of a table, which may be followed by a condition. */
  long count(String rows, Object... parameters) {
    return Long.parseLong(run("select count(*) from " + rows, parameters).get(0));
  }

  @Override
  public void close() {
    pool.close();
  }
}
