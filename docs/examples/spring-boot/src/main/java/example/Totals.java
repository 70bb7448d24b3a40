package example;

import io.gleaner.api.JsonHandler;
import io.gleaner.worker.handler.WorkContext;
import java.time.LocalDate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** The nightly Job: adds up what a customer has ordered on one day. */
@Component
class Totals implements JsonHandler<Totals.Day> {
  record Day(long customer, LocalDate day) {}

  private final JdbcClient database;

  Totals(JdbcClient database) {
    this.database = database;
  }

  @Override
  public Object handle(WorkContext context, Day item) {
    String upsert =
        """
        INSERT INTO daily_totals
        SELECT :customer, :day, SUM(cents) FROM orders WHERE customer = :customer AND day = :day
        ON CONFLICT (customer, day) DO UPDATE SET cents = EXCLUDED.cents""";
    return database.sql(upsert).paramSource(item).update();
  }
}
