package example;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** The backfill: gives a customer a login. */
@Component
public class Logins implements WorkHandler {
  public record Assigned(long customer) {}

  private final JdbcClient database;
  private final ApplicationEventPublisher events;

  public Logins(JdbcClient database, ApplicationEventPublisher events) {
    this.database = database;
    this.events = events;
  }

  @Override
  @Transactional(rollbackFor = Exception.class)
  public Bytes handle(WorkContext context, Bytes item) {
    long customer = Long.parseLong(item.text());
    // An item can run twice. Its second run changes no row, and so publishes no event.
    String update = "UPDATE customers SET login = LOWER(email) WHERE id = ? AND login IS NULL";
    if (database.sql(update).param(customer).update() == 1) {
      events.publishEvent(new Assigned(customer));
    }
    return Bytes.EMPTY;
  }
}
