package io.gleaner.queue.amqp;

import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.QueueAdmin;
import io.gleaner.queue.RecordingListener;
import io.gleaner.queue.TestConsumer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;

/** The queues of submitted Jobs that use the connections of one client. */
abstract class PooledJobs {
  static final int POOL_SIZE = 2;

  final CuttableSockets sockets = new CuttableSockets();
  final AmqpConnections unpooled = AmqpBackend.connections(uri(), sockets);
  final ConnectionPools pools = new ConnectionPools(unpooled, POOL_SIZE);
  private final List<PooledJob> jobs = new ArrayList<>();

  abstract String uri();

  /** Declares the queues of a new Job, and publishes this many items. */
  final PooledJob filled(int items) {
    PooledJob job = new PooledJob(pools.connections().of("pooled-" + UUID.randomUUID(), ".1", "w"));
    jobs.add(job);
    job.admin.create();
    job.fill(items);
    return job;
  }

  /** Returns an access to the broker that has connections of its own. */
  final AmqpBackend raw() {
    return new AmqpBackend(uri(), "unused", QueueType.QUORUM);
  }

  @AfterEach
  final void deleteJobs() {
    try (pools) {
      jobs.forEach(job -> job.consumer.close());
    }
    jobs.forEach(job -> new AmqpBackend(uri(), job.connections.job(), QueueType.QUORUM).close());
  }

  static final class PooledJob {
    final AmqpConnections connections;
    final QueueNames names;
    final QueueAdmin admin;
    final TestConsumer consumer;
    final RecordingListener heard = new RecordingListener();

    PooledJob(AmqpConnections connections) {
      this.connections = connections;
      this.names = connections.queues();
      this.admin = new AmqpQueueAdmin(connections, QueueType.QUORUM, Notices.NONE);
      this.consumer = new TestConsumer(new AmqpItemConsumer(connections));
    }

    ItemPublisher publisher() {
      return new AmqpItemPublisher(connections, "uid", Notices.NONE);
    }

    void fill(int items) {
      try (ItemPublisher publisher = publisher()) {
        for (int index = 0; index < items; index++) {
          publisher.publish(new WorkItem(index, Bytes.EMPTY));
        }
        publisher.flush();
      }
    }

    /** Connects, and opens lane 1. */
    RecordingListener consume(int credit) {
      consumer.start(heard);
      heard.awaitUp(1);
      consumer.open(1, credit);
      return heard;
    }
  }
}
