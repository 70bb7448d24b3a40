package io.gleaner.coordinator.cli.run;

import io.gleaner.queue.amqp.RealBroker;

/** Runs the tests of {@link SeparatePartsIT} with RabbitMQ as the queue. */
class SeparatePartsServersIT extends SeparatePartsIT {
  @Override
  String broker() {
    return RealBroker.uri();
  }
}
