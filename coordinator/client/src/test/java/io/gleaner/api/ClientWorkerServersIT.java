package io.gleaner.api;

import io.gleaner.queue.amqp.RealBroker;
import java.net.URI;
import org.junit.jupiter.api.BeforeAll;

/** Repeats {@link ClientWorkerIT} with the queues on RabbitMQ. */
class ClientWorkerServersIT extends ClientWorkerIT {
  @BeforeAll
  static void needsTheBroker() {
    RealBroker.uri();
  }

  @Override
  URI broker() {
    return URI.create(RealBroker.uri());
  }
}
