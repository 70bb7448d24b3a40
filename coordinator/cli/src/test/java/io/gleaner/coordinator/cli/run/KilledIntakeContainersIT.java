package io.gleaner.coordinator.cli.run;

import io.gleaner.servers.RabbitContainer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.parallel.Isolated;

/** Kills the filler of a queue on RabbitMQ 4. */
@Isolated
class KilledIntakeContainersIT extends KilledIntakeContract {
  private static RabbitContainer rabbit;

  @BeforeAll
  static void startBroker() {
    rabbit = RabbitContainer.start(RabbitContainer.Image.V4_3);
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
  void control(String... words) {
    rabbit.ctl(words);
  }
}
