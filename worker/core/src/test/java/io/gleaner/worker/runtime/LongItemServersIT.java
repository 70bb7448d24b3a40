package io.gleaner.worker.runtime;

import io.gleaner.servers.InstalledRabbit;
import io.gleaner.servers.RabbitServer;

/** Runs long items on RabbitMQ 3.10, which applies its own timeout and ignores the queue's. */
class LongItemServersIT extends LongItemContract {
  @Override
  protected RabbitServer startBroker() {
    InstalledRabbit.assumeBefore312();
    return InstalledRabbit.start(CONSUMER_TIMEOUT);
  }

  @Override
  protected String reason() {
    return "timed out";
  }
}
