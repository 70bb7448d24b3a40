package example;

import io.gleaner.api.GleanerClient;
import io.gleaner.api.JobSummary;
import io.gleaner.api.WorkerBuilder;
import java.time.LocalDate;
import java.util.stream.IntStream;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

/** Runs items that succeed only if the service's own clients of RabbitMQ and Redis work. */
@SpringBootApplication
@RestController
public class Service {
  record Item(int number, LocalDate day) {}

  record Answer(JobSummary job, String thread) {}

  private final GleanerClient gleaner;

  Service(GleanerClient gleaner) {
    this.gleaner = gleaner;
  }

  @Bean
  WorkerBuilder worker(RabbitTemplate rabbit, StringRedisTemplate redis) {
    return gleaner.worker("beside-*").concurrency(4).jsonHandler(Item.class, (context, item) -> {
      // This class is only in the fat jar, so the handler's thread needs that jar's class loader.
      Thread.currentThread().getContextClassLoader().loadClass(Answer.class.getName());
      rabbit.convertAndSend("amq.fanout", "", item.toString());
      return redis.hasKey(context.job());
    });
  }

  @PutMapping("/{name}")
  Answer run(@PathVariable String name) throws InterruptedException {
    var items = IntStream.range(0, 50).mapToObj(number -> new Item(number, LocalDate.EPOCH));
    return new Answer(gleaner.job(name).jsonItems(items).submit().await(), Thread.currentThread().toString());
  }

  public static void main(String[] args) {
    SpringApplication.run(Service.class, args);
  }
}
