package io.gleaner.queue.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.failure.GleanerException;
import io.gleaner.queue.QueueAdmin;
import io.gleaner.servers.InstalledRabbit;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A quorum queue that the broker knows and does not serve. */
@Timeout(300)
class StuckQueueServersIT {
  /** Longer than the five seconds that RabbitMQ takes to delete such a queue. */
  private static final int REPLY_MILLIS = 8_000;

  private final List<String> notices = new CopyOnWriteArrayList<>();

  @SuppressWarnings("NullAway.Init") // set before each test
  private InstalledRabbit broker;

  @SuppressWarnings("NullAway.Init") // set before each test
  private QueueAdmin admin;

  @BeforeEach
  void start() {
    InstalledRabbit.assumeBefore312();
    broker = InstalledRabbit.start(Duration.ofMinutes(30));
    AmqpConnections connections = AmqpConnections.to(URI.create(broker.uri())).of("stuck", "test");
    connections.factory().setChannelRpcTimeout(REPLY_MILLIS);
    admin = new AmqpQueueAdmin(connections, QueueType.QUORUM, notices::add);
    admin.create();
  }

  @AfterEach
  void stop() {
    if (broker != null) {
      admin.close();
      broker.close();
    }
  }

  /** As after kill -9 soon after it was made: its member begins anew, and calls no election. */
  @Test
  void oneThatNeverElectsALeaderIsDeleted() throws IOException {
    admin.deleteIfStuck();
    assertThat(admin.create()).as("deleted although it answered").isFalse();
    withQueue(
        "ra:force_delete_server(quorum_queues, Member), rabbit_quorum_queue:recover(<<\"/\">>, [Q])");
    awaitDeleted();
  }

  /** As in a cluster most of whose nodes are down. */
  @Test
  void oneWhoseMemberIsAwayStaysUntilItIsLongAwayAndANewQueueWorks() throws IOException {
    withQueue("ra:stop_server(quorum_queues, Member)");
    assertThatThrownBy(admin::deleteIfStuck).hasMessageContaining("does not answer");
    broker.ctl("set_vhost_limits", "{\"max-queues\": 0}");
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(
            () -> assertThatThrownBy(admin::deleteIfStuck).hasMessageContaining("a scratch queue"));
    assertThat(notices).isEmpty();
    broker.ctl("clear_vhost_limits");
    awaitDeleted();
  }

  private void withQueue(String erlang) throws IOException {
    broker.ctl(
        "eval",
        """
        {ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"gleaner.stuck">>)),
        Member = amqqueue:get_pid(Q), %s.
        """
            .formatted(erlang));
  }

  private void awaitDeleted() {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .ignoreException(GleanerException.class)
        .untilAsserted(admin::deleteIfStuck);
    assertThat(notices)
        .containsOnly("The queue gleaner.stuck stays silent, a new one works: deleting it.");
    assertThat(admin.create()).isTrue();
    assertThat(admin.depth().items()).isZero();
  }
}
