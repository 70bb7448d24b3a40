package example;

import io.gleaner.api.GleanerClient;
import io.gleaner.api.WorkerBuilder;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.service.registry.ImportHttpServices;

/** A service whose replicas all run the same three workers. */
@SpringBootApplication
@EnableScheduling
@ImportHttpServices(group = "rates", types = Rates.class)
public class Shop {
  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }

  @Bean
  WorkerBuilder loginWorker(GleanerClient gleaner, Logins logins) {
    return gleaner.worker("logins").concurrency(4).handler(logins);
  }

  @Bean
  WorkerBuilder exportWorker(GleanerClient gleaner, Export export, ExportFiles files) {
    return gleaner.worker("export-*").concurrency(8)
        .waitOn(ResourceAccessException.class)
        .jsonHandler(Export.Order.class, export)
        .onEnd(files::finish);
  }

  @Bean
  WorkerBuilder totalsWorker(GleanerClient gleaner, Totals totals) {
    return gleaner.worker("nightly-totals-*").concurrency(2).jsonHandler(Totals.Day.class, totals);
  }
}
