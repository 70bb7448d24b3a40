package io.gleaner.queue.amqp;

import static io.gleaner.queue.RecordingListener.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.queue.Delivery;
import io.gleaner.queue.QueueBackend;
import io.gleaner.queue.QueueTestCase;
import io.gleaner.queue.TestConsumer;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A worker with more lanes than its connection may have channels, as when many retries wait. */
@Timeout(120)
class ManyLanesServersIT extends QueueTestCase {
  private static final int LANES = 100;

  @BeforeAll
  static void needsTheBroker() {
    RealBroker.uri();
  }

  @Override
  protected QueueBackend backend(String job) {
    return new AmqpBackend(RealBroker.uri(), job, QueueType.QUORUM);
  }

  @Test
  void lanesThatShareAChannelKeepTheirOwnCreditAndDeliveries() {
    admin.create();
    fill(LANES + 10);
    AmqpConnections connections = ((AmqpBackend) backend).connections();
    connections.factory().setRequestedChannelMax(6);
    TestConsumer consumer =
        new TestConsumer(closedAtEnd(((AmqpBackend) backend).consumer(connections, "worker")));
    consumer.start(heard);
    heard.awaitUp(1);

    for (int lane = 1; lane <= LANES; lane++) {
      consumer.open(lane, 1);
    }
    List<Delivery> held = heard.awaitDeliveries(LANES);
    assertThat(held).map(it -> it.id().lane()).doesNotHaveDuplicates();
    for (int lane = 1; lane <= LANES / 2; lane++) {
      consumer.close(lane);
    }

    soon().until(() -> admin.depth().items() == 10 + LANES / 2);
    assertThat(heard.deliveries()).hasSize(LANES);
    assertThat(heard.losses()).isEmpty();
  }
}
