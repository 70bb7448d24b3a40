package io.gleaner.coordinator.cli.run;

import io.gleaner.servers.InstalledRabbit;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.parallel.Isolated;

/** Kills the filler of a queue on the installed RabbitMQ. */
@Isolated
class KilledIntakeFaultIT extends KilledIntakeContract {
  private static InstalledRabbit rabbit;

  @BeforeAll
  static void startBroker() {
    rabbit = InstalledRabbit.start(Duration.ofMinutes(30));
  }

  @AfterAll
  static void stopBroker() {
    if (rabbit != null) {
      rabbit.close();
    }
  }

  @Override
  String broker() {
    return rabbit.uri();
  }

  @Override
  void control(String... words) throws IOException {
    rabbit.ctl(words);
  }
}
