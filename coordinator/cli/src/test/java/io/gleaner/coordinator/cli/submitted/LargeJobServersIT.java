package io.gleaner.coordinator.cli.submitted;

import io.gleaner.ledger.SmallList;
import io.gleaner.queue.amqp.RealBroker;
import java.net.URI;
import org.junit.jupiter.api.BeforeAll;

/** Runs the contract on a list that needs a queue, which is on RabbitMQ. */
class LargeJobServersIT extends SubmittedJobContract {
  LargeJobServersIT() {
    super(SmallList.MAX_ITEMS + 1, _ -> URI.create(RealBroker.uri()));
  }

  @BeforeAll
  static void needsTheBroker() {
    RealBroker.uri();
  }
}
