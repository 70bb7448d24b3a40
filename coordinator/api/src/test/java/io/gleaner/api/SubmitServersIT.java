package io.gleaner.api;

import io.gleaner.queue.amqp.RealBroker;
import java.net.URI;

/** Repeats {@link SubmitIT} with the queues on RabbitMQ. */
class SubmitServersIT extends SubmitIT {
  @Override
  URI broker() {
    return URI.create(RealBroker.uri());
  }
}
