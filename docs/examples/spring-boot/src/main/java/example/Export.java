package example;

import io.gleaner.api.JobSummary;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.PermanentFailure;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import java.time.LocalDate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Exports a customer's orders. Each item writes one line, and the final step joins the lines. */
@Component
class Export implements WorkHandler {
  record Order(long id, LocalDate day, long cents, String currency) {}

  private final JdbcClient database;

  Export(JdbcClient database) {
    this.database = database;
  }

  @Override
  public Bytes handle(WorkContext context, Bytes item) throws PermanentFailure {
    long id = Long.parseLong(item.text());
    Order order = database.sql("SELECT * FROM orders WHERE id = ?").param(id).query(Order.class).single();
    if (order.currency() == null) {
      throw new PermanentFailure("Order " + id + " has no currency.");
    }
    String line = "%s,%s,%s,%s\n".formatted(id, order.day(), order.cents(), order.currency());
    database.sql("INSERT INTO export_lines VALUES (?, ?, ?) ON CONFLICT DO NOTHING").params(context.job(), id, line).update();
    return Bytes.EMPTY;
  }

  /** Runs on one replica when an export has ended. Like the handler, it is safe to repeat. */
  void finish(JobSummary end) {
    if (end.state() == JobSummary.State.COMPLETE) {
      String join =
          """
          INSERT INTO export_files
          SELECT :job, COALESCE(STRING_AGG(line, '' ORDER BY order_id), '') FROM export_lines WHERE job = :job
          ON CONFLICT DO NOTHING""";
      database.sql(join).param("job", end.name()).update();
    }
  }
}
