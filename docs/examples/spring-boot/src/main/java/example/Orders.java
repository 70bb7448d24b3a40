package example;

import java.util.stream.Stream;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** A customer's orders. They are closed before they are exported, and then no longer change. */
@Component
class Orders {
  record Closed(long customer) {}

  private final JdbcClient database;
  private final ApplicationEventPublisher events;

  Orders(JdbcClient database, ApplicationEventPublisher events) {
    this.database = database;
    this.events = events;
  }

  @Transactional(rollbackFor = Exception.class)
  void close(long customer) {
    if (database.sql("UPDATE orders SET closed = TRUE WHERE customer = ? AND NOT closed").param(customer).update() > 0) {
      events.publishEvent(new Closed(customer));
    }
  }

  Stream<Export.Order> closed(long customer) {
    return database.sql("SELECT * FROM orders WHERE customer = ? AND closed").param(customer).query(Export.Order.class).stream();
  }
}
