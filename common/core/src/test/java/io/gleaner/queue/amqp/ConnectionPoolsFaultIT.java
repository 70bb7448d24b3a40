package io.gleaner.queue.amqp;

import static io.gleaner.queue.RecordingListener.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.QueueAdmin;
import io.gleaner.servers.InstalledRabbit;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The Jobs of one client on a broker that is in trouble. */
@Timeout(300)
@Execution(ExecutionMode.SAME_THREAD)
class ConnectionPoolsFaultIT extends PooledJobs {
  @SuppressWarnings("NullAway.Init") // set before all tests
  private static InstalledRabbit broker;

  @BeforeAll
  static void start() {
    InstalledRabbit.assumeBefore312();
    broker = InstalledRabbit.start(Duration.ofMinutes(30));
  }

  @AfterAll
  static void stop() {
    if (broker != null) {
      broker.close();
    }
  }

  @Override
  String uri() {
    return broker.uri();
  }

  /**
   * The items are larger than the sockets' buffers, so the publishing thread is stuck in a write.
   */
  @Test
  void anAlarmHoldsUpOnlyPublishingAndTakesNoReturnedMessage() throws IOException {
    PooledJob unpacking = filled(1);
    PooledJob leaving = filled(1);
    PooledJob other = filled(2);
    raw()
        .onChannel(channel -> {
          channel.confirmSelect();
          channel.basicPublish(
              "", other.names.returned(), ItemMessages.properties("uid", 7), new byte[0]);
          return channel.waitForConfirms(10_000);
        });
    List<WorkItem> found =
        LongStream.range(1, 17)
            .mapToObj(it -> new WorkItem(it, Bytes.wrap(new byte[1 << 20])))
            .toList();
    broker.ctl("set_disk_free_limit", "1000000000000000");
    try {
      for (PooledJob job : List.of(unpacking, leaving)) {
        job.consumer.unpack(job.consume(1).awaitDeliveries(1).getFirst().id(), found);
        patiently().until(() -> job.consumer.error().contains("blocks publishers: low on disk"));
      }
      leaving.consumer.close();
      soon().until(() -> leaving.admin.depth().items() == 1);

      Delivery first = other.consume(1).awaitDeliveries(1).getFirst();
      other.consumer.acknowledge(first.id());
      other.heard.awaitDeliveries(2);
      assertThatThrownBy(other.admin::putBackReturned).isInstanceOf(GleanerException.class);
      assertThat(other.admin.depth().returned()).isEqualTo(1);
    } finally {
      broker.ctl("set_disk_free_limit", "1000000");
    }

    patiently().until(() -> !unpacking.heard.unpacked().isEmpty());
    assertThat(other.admin.putBackReturned()).isEqualTo(1);
    assertThat(other.admin.depth()).isEqualTo(new QueueAdmin.Depth(1, 0, 0));
    assertThat(unpacking.heard.downs()).isEmpty();
    assertThat(other.heard.downs()).isEmpty();
  }

  @Test
  void aQueueThatBreaksConnectionsDisturbsTheOtherJobsOnlyOnce() throws IOException {
    PooledJob stuck = filled(0);
    PooledJob other = filled(1);
    other.consume(1).awaitDeliveries(1);
    broker.ctl(
        "eval",
        """
        {ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"%s">>)),
        ra:stop_server(quorum_queues, amqqueue:get_pid(Q)).
        """
            .formatted(stuck.names.items()));

    stuck.consume(1);
    for (int lane = 2; lane <= 3; lane++) {
      stuck.heard.awaitUp(lane);
      stuck.consumer.open(lane, 1);
    }
    stuck.heard.awaitUp(4);

    other.heard.awaitUp(2);
    other.consumer.open(2, 1);
    other.heard.awaitDeliveries(2);
    assertThat(other.heard.downs()).hasSize(1);
  }

  private static ConditionFactory patiently() {
    return Awaitility.await().atMost(Duration.ofSeconds(45));
  }
}
