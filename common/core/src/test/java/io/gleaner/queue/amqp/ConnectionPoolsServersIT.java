package io.gleaner.queue.amqp;

import static io.gleaner.queue.RecordingListener.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.QueueAdmin;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The Jobs of one client on a broker that works. */
@Timeout(120)
class ConnectionPoolsServersIT extends PooledJobs {
  @Override
  String uri() {
    return RealBroker.uri();
  }

  @Test
  void consumersShareAConnectionAndEachTakesOnlyItsOwnDeliveriesAway() {
    PooledJob leaving = filled(2);
    PooledJob staying = filled(2);
    leaving.consume(2).awaitDeliveries(2);
    staying.consume(2).awaitDeliveries(2);
    assertThat(sockets.made()).as("for requests, publishing and consuming").isEqualTo(3);

    leaving.consumer.close();

    soon().until(() -> leaving.admin.depth().items() == 2);
    assertThat(staying.admin.depth().items()).isZero();
    assertThat(staying.heard.downs()).isEmpty();
    assertThat(sockets.made()).isEqualTo(3);
  }

  @Test
  void aJobWithManyLanesLeavesChannelsForTheOthers() {
    unpooled.factory().setRequestedChannelMax(16);
    PooledJob wide = filled(40);
    wide.consume(1);
    for (int lane = 2; lane <= 40; lane++) {
      wide.consumer.open(lane, 1);
    }
    wide.heard.awaitDeliveries(40);

    PooledJob next = filled(1);
    next.consume(1).awaitDeliveries(1);

    assertThat(next.heard.losses()).isEmpty();
    assertThat(sockets.made()).isEqualTo(3);
  }

  @Test
  void aDeletedQueueEndsOnlyTheLanesOfItsJob() {
    PooledJob deleted = filled(1);
    PooledJob other = filled(1);
    deleted.consume(1).awaitDeliveries(1);
    other.consume(2).awaitDeliveries(1);

    deleted.admin.delete();
    soon().until(() -> deleted.heard.losses().size() == 1);
    deleted.consumer.open(2, 1);
    soon().until(() -> deleted.heard.losses().size() == 2);

    other.fill(1);
    other.heard.awaitDeliveries(2);
    assertThat(other.heard.downs()).isEmpty();
    assertThat(other.heard.losses()).isEmpty();
  }

  @Test
  void aJobWithAShortLeaseGetsAConnectionWithItsHeartbeat() {
    AmqpConnections usual = pools.connections();
    try (ConnectionLease slow = usual.lease(ConnectionUse.WORKER);
        ConnectionLease fast =
            usual.withHeartbeat(Duration.ofSeconds(1)).lease(ConnectionUse.WORKER)) {
      assertThat(slow.connection().getHeartbeat()).isEqualTo(5);
      assertThat(fast.connection().getHeartbeat()).isEqualTo(1);
    }
  }

  @Test
  void publishersThatKeepTheirConnectionsDoNotStopAnotherAndTheSurplusIsClosed() {
    List<ConnectionLease> leases =
        Stream.generate(() -> pools.connections().lease(ConnectionUse.PUBLISHER))
            .limit(POOL_SIZE + 1)
            .toList();
    assertThat(leases).map(ConnectionLease::connection).doesNotHaveDuplicates();

    leases.forEach(ConnectionLease::close);
    // A watch that is late must not cut the connection of the next user.
    leases.forEach(ConnectionLease::cut);

    pools.connections().lease(ConnectionUse.PUBLISHER).close();
    assertThat(sockets.made()).isEqualTo(POOL_SIZE + 1);
    assertThat(leases).filteredOn(it -> it.connection().isOpen()).hasSize(POOL_SIZE);
    pools.close();
    assertThat(leases).noneMatch(it -> it.connection().isOpen());
  }

  @Test
  void aPublisherWhoseQueueIsDeletedFailsAlone() {
    PooledJob deleted = filled(0);
    PooledJob other = filled(0);
    ItemPublisher doomed = deleted.publisher();
    FutureTask<Boolean> publishing = new FutureTask<>(() -> publishUntilItFails(doomed), true);
    try (ItemPublisher bystander = other.publisher()) {
      DaemonThreads.start("publishing", publishing);
      soon().until(() -> doomed.confirmedBelow() > 0);

      deleted.admin.delete();
      assertThatThrownBy(() -> publishing.get(25, TimeUnit.SECONDS))
          .hasCauseInstanceOf(GleanerException.class);

      bystander.publish(new WorkItem(0, Bytes.EMPTY));
      bystander.flush();
      other.fill(1);
    }
    assertThat(other.admin.depth().items()).isEqualTo(2);
  }

  private static void publishUntilItFails(ItemPublisher publisher) {
    try (publisher) {
      for (long index = 1; ; index++) {
        publisher.publish(new WorkItem(index, Bytes.EMPTY));
      }
    }
  }

  @Test
  void aSubmittedJobGetsAQueueForForeignMessagesWhenItNeedsOneAndKeepsIt() {
    PooledJob job = filled(1);
    assertThat(exists(job.names.foreign())).isFalse();

    job.consume(1).awaitDeliveries(1);
    job.consumer.setAside(job.heard.deliveries().getFirst().id(), "it is a test");
    soon().until(() -> !job.heard.foreign().isEmpty());
    job.admin.delete();

    assertThat(exists(job.names.items())).isFalse();
    assertThat(raw().takeAll(job.names.foreign())).hasSize(1);
  }

  @Test
  void theThreeQueuesOfAnOlderSubmittedJobAreDeleted() {
    PooledJob job = filled(0);
    try (QueueAdmin older =
        new AmqpBackend(uri(), job.connections.job(), QueueType.QUORUM).admin()) {
      older.create();
    }
    assertThat(exists(job.names.foreign())).isTrue();

    job.admin.delete();

    assertThat(List.of(job.names.items(), job.names.returned(), job.names.foreign()))
        .noneMatch(this::exists);
  }

  @Test
  void onlyAQueueThatIsGoneIsConfirmedToBeAbsent() {
    PooledJob job = filled(0);
    assertThat(job.admin.confirmAbsence()).isFalse();

    job.admin.delete();

    assertThat(job.admin.confirmAbsence()).isTrue();
  }

  private boolean exists(String queue) {
    return raw()
        .onChannel(channel -> {
          try {
            channel.queueDeclarePassive(queue);
            return true;
          } catch (IOException e) {
            assertThat(e).matches(AmqpErrors::missing, "says that the queue is missing");
            return false;
          }
        });
  }
}
