package io.gleaner.api;

import io.gleaner.queue.amqp.RealBroker;
import java.net.URI;

/** Repeats {@link ClientWorkerIT} with the queues on RabbitMQ. */
class ClientWorkerServersIT extends ClientWorkerIT {
  @Override
  URI broker() {
    return URI.create(RealBroker.uri());
  }
}
