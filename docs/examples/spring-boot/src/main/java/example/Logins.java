package example;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import javax.sql.DataSource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

@Component
public class Logins implements WorkHandler {
  private final JdbcClient database;

  public Logins(DataSource dataSource) {
    database = JdbcClient.create(dataSource);
  }

  @Override
  @Transactional
  public Bytes handle(WorkContext context, Bytes id) {
    database.sql("UPDATE users SET login = LOWER(email) WHERE id = ?").param(Long.valueOf(id.text())).update();
    return Bytes.EMPTY;
  }
}
