package example;

import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Records events, in the transaction that publishes them. */
@Component
class AuditLog {
  private final JdbcClient database;

  AuditLog(JdbcClient database) {
    this.database = database;
  }

  @EventListener
  void on(Logins.Assigned event) {
    database.sql("INSERT INTO audit_log VALUES (?, 'login assigned')").param(event.customer()).update();
  }

  @EventListener
  void on(Orders.Closed event) {
    database.sql("INSERT INTO audit_log VALUES (?, 'orders closed')").param(event.customer()).update();
  }
}
