package io.gleaner.queue.amqp;

import static io.gleaner.queue.RecordingListener.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.GetResponse;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.FullQueuePolicy.Action;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.QueueBackend;
import io.gleaner.queue.QueueTestCase;
import io.gleaner.queue.TestConsumer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A queue with a length limit that rejects what does not fit. The limit is a queue argument here,
 * because a policy cannot be set over AMQP.
 */
@Timeout(120)
class FullQueueServersIT extends QueueTestCase {
  private static final int LIMIT = 5;

  @BeforeAll
  static void needsTheBroker() {
    RealBroker.uri();
  }

  @Override
  protected QueueBackend backend(String job) {
    return new AmqpBackend(RealBroker.uri(), job, QueueType.QUORUM);
  }

  @ParameterizedTest
  @EnumSource
  void refusedItemsArriveOnceAsRoomAppearsWithoutAnotherCall(QueueType type) throws Exception {
    declareLimited(type);
    CountDownLatch refused = new CountDownLatch(1);
    ItemPublisher publisher = closedAtEnd(backend.publisher(UID, 2));
    publisher.whenFull(() -> {
      refused.countDown();
      return Action.WAIT;
    });
    Thread filler = new Thread(() -> items(0, 40).forEach(publisher::publish));
    filler.start();
    refused.await();
    assertThat(publisher.confirmedBelow()).isLessThan(40);

    List<Long> taken = new ArrayList<>();
    soon()
        .until(() -> {
          taken.addAll(takeAll());
          return publisher.confirmedBelow() == 40;
        });
    taken.addAll(takeAll());
    filler.join();
    assertThat(taken).containsExactlyInAnyOrderElementsOf(upTo(40));
  }

  @ParameterizedTest
  @EnumSource
  void aPublisherThatMakesRoomNeedsNoConsumerAndLosesNothing(QueueType type) {
    declareLimited(type);
    overfill(40);
    soon().until(() -> admin.depth().items() == 40);
    assertThat(takeAll()).containsExactlyInAnyOrderElementsOf(upTo(40));
  }

  @Test
  void thePolicyCanEndTheWait() {
    declareLimited(QueueType.CLASSIC);
    GleanerException stop = GleanerException.permanent("stopped");
    ItemPublisher publisher = closedAtEnd(backend.publisher(UID, 100));
    publisher.whenFull(() -> {
      throw stop;
    });
    items(0, LIMIT).forEach(publisher::publish);
    publisher.flush();
    publisher.publish(new WorkItem(LIMIT, Bytes.EMPTY));
    assertThatThrownBy(publisher::flush).isSameAs(stop);
    assertThat(publisher.confirmedBelow()).isEqualTo(LIMIT);
  }

  /**
   * The consumer has one lane and only two channels, yet it must take all 30 messages before the
   * queue has room for what the first one has found.
   */
  @ParameterizedTest
  @EnumSource
  void deliveriesThatWaitForRoomUseUpNeitherLanesNorChannels(QueueType type) {
    declareLimited(type);
    overfill(30);
    AmqpConnections connections = amqp().connections();
    connections.factory().setRequestedChannelMax(2);
    TestConsumer consumer = new TestConsumer(closedAtEnd(amqp().consumer(connections, "worker")));
    consumer.start(heard);
    heard.awaitUp(1);

    int lane = 1;
    consumer.open(lane, 1);
    int handled = 0;
    AtomicBoolean lookedBusy = new AtomicBoolean();
    while (handled < 120) {
      int current = lane;
      int seen = handled;
      soon().until(() -> heard.deliveries().size() > seen || heard.lostLanes().contains(current));
      if (heard.deliveries().size() > handled) {
        Delivery delivery = heard.deliveries().get(handled++);
        long index = delivery.item().index();
        if (index < 30) {
          consumer.unpack(delivery.id(), items(30 + 3 * index, 3));
        } else {
          consumer.acknowledge(delivery.id());
        }
      } else {
        lookedBusy.compareAndSet(false, heard.aside().stream().anyMatch(id -> id.lane() < 0));
        consumer.open(++lane, 1);
      }
    }

    assertThat(indexes(heard.deliveries())).containsExactlyInAnyOrderElementsOf(upTo(120));
    assertThat(heard.losses()).isNotEmpty().allMatch(why -> why.contains("limits the length"));
    assertThat(lookedBusy).isTrue();
    soon().until(() -> heard.aside().isEmpty());
    consumer.close();
    assertThat(takeAll()).isEmpty();
  }

  @Test
  void aDeliveryThatWaitsForRoomReturnsToTheQueueWithItsWorker() {
    declareLimited(QueueType.CLASSIC);
    overfill(20);
    TestConsumer consumer = started();
    consumer.open(1, 1);
    consumer.unpack(heard.awaitDeliveries(1).get(0).id(), items(20, 3));
    soon().until(() -> heard.lostLanes().contains(1));

    // The second lane must give back only its own delivery.
    consumer.open(2, 1);
    heard.awaitDeliveries(2);
    consumer.close(2);
    soon().until(() -> admin.depth().items() == 19);

    consumer.close();
    soon().until(() -> admin.depth().items() == 20);
    assertThat(takeAll()).containsExactlyInAnyOrderElementsOf(upTo(20));
  }

  private void overfill(int count) {
    try (ItemPublisher publisher = backend.publisher(UID, 2)) {
      publisher.whenFull(() -> Action.MAKE_ROOM);
      items(0, count).forEach(publisher::publish);
      publisher.flush();
    }
  }

  private void declareLimited(QueueType type) {
    Map<String, Object> arguments =
        Map.of(
            "x-queue-type",
            type == QueueType.QUORUM ? "quorum" : "classic",
            "x-max-length",
            LIMIT,
            "x-overflow",
            "reject-publish");
    String queue = amqp().names().items();
    amqp().onChannel(channel -> channel.queueDeclare(queue, true, false, false, arguments));
  }

  private List<Long> takeAll() {
    return amqp().takeAll(amqp().names().items()).stream()
        .map(GetResponse::getProps)
        .map(ItemMessages::index)
        .toList();
  }

  private static List<WorkItem> items(long first, int count) {
    return LongStream.range(first, first + count)
        .mapToObj(index -> new WorkItem(index, Bytes.utf8("item " + index)))
        .toList();
  }

  private AmqpBackend amqp() {
    return (AmqpBackend) backend;
  }
}
