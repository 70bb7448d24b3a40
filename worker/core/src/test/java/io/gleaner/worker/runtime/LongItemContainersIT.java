package io.gleaner.worker.runtime;

import io.gleaner.servers.RabbitContainer;
import io.gleaner.servers.RabbitServer;
import org.junit.jupiter.api.Nested;

/** Tests long items on the RabbitMQ versions that differ in their consumer timeouts. */
class LongItemContainersIT {
  private static final String CHANNEL_CLOSED = "timed out";
  private static final String CONSUMER_CANCELLED = "cancelled the consumer";

  private static RabbitServer container(RabbitContainer.Image image) {
    RabbitContainer server = RabbitContainer.start(image, OnRealServers.CONSUMER_TIMEOUT);
    // Gleaner's queues ask for a timeout of ten years, which only a policy can override.
    server.ctl(
        "set_policy",
        "--apply-to",
        "queues",
        "short",
        "^gleaner\\.long-",
        "{\"consumer-timeout\":" + OnRealServers.CONSUMER_TIMEOUT.toMillis() + "}");
    return server;
  }

  /** This version closes the whole channel on a timeout. */
  @Nested
  class OnRabbitMq4 extends TakeoverContract {
    @Override
    protected RabbitServer startBroker() {
      return container(RabbitContainer.Image.V4);
    }

    @Override
    protected String reason() {
      return CHANNEL_CLOSED;
    }
  }

  /** This version cancels the consumer on a timeout, and leaves its channel open. */
  @Nested
  class OnRabbitMq43 extends TakeoverContract {
    @Override
    protected RabbitServer startBroker() {
      return container(RabbitContainer.Image.V4_3);
    }

    /**
     * Even this version closes the channel of a lane that the worker has already cancelled. Whether
     * the worker has done so before the first timeout depends on timing.
     */
    @Override
    protected String reason() {
      return CONSUMER_CANCELLED + "|" + CHANNEL_CLOSED;
    }

    /**
     * After a redelivery to a consumer with much credit, the next timeout may take over a minute.
     */
    @Override
    protected int timeouts() {
      return 1;
    }
  }
}
