package example;

import io.gleaner.api.Gleaner;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import java.util.List;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.simple.JdbcClient;

@SpringBootApplication
public class Shop {
  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }

  @Bean
  ApplicationRunner fillLogins(JdbcClient database, Logins logins) {
    return arguments -> {
      List<Long> ids = database.sql("SELECT id FROM users ORDER BY id").query(Long.class).list();
      try (Job job = Gleaner.job("logins").items(ids).handler(logins).discardResults().start()) {
        JobSummary end = job.await();
        if (end.state() != JobSummary.State.COMPLETE) {
          throw new IllegalStateException(end.toString());
        }
      }
    };
  }
}
