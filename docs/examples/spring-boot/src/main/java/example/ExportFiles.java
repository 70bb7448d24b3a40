package example;

import io.gleaner.api.JobSummary;
import java.util.Optional;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Keeps the lines of exports, and joins them into files. Both steps are safe to repeat. */
@Component
class ExportFiles implements Export.Lines {
  private final JdbcClient database;

  ExportFiles(JdbcClient database) {
    this.database = database;
  }

  @Override
  public void save(String job, long order, String line) {
    database.sql("INSERT INTO export_lines VALUES (?, ?, ?) ON CONFLICT DO NOTHING").params(job, order, line).update();
  }

  /** Runs on one replica when an export has ended. */
  void finish(JobSummary end) {
    if (end.state() == JobSummary.State.COMPLETE) {
      String header = "order,day,%s,coupon\n".formatted(end.parameters(Export.Request.class).currency());
      String join =
          """
          INSERT INTO export_files
          SELECT :job, CONCAT(:header, STRING_AGG(line, '' ORDER BY order_id)) FROM export_lines WHERE job = :job
          ON CONFLICT DO NOTHING""";
      database.sql(join).param("job", end.name()).param("header", header).update();
    }
  }

  Optional<String> find(String job) {
    return database.sql("SELECT content FROM export_files WHERE job = ?").param(job).query(String.class).optional();
  }
}
