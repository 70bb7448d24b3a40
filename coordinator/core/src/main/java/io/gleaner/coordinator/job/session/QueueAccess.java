package io.gleaner.coordinator.job.session;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.notation.JobName;
import io.gleaner.queue.FullQueuePolicy;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.QueueAdmin;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.queue.amqp.AmqpItemPublisher;
import io.gleaner.queue.amqp.AmqpQueueAdmin;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.queue.redis.RedisQueue;
import java.util.function.Function;

/**
 * A coordinator's access to a Job's queue: its administration, for one thread at a time, and a
 * factory for publishers.
 */
public record QueueAccess(QueueAdmin admin, Publishers publishers) implements AutoCloseable {
  /** Creates publishers for the queue. */
  @FunctionalInterface
  public interface Publishers {
    /**
     * Opens a publisher for the Job with this uid. If {@code awaitsRoom} is false, it does not wait
     * for workers to drain a full queue, because there may be no workers.
     */
    ItemPublisher open(String uid, boolean awaitsRoom);

    /**
     * Returns publishers for a broker, which make room themselves if they are not to wait for it.
     */
    static Publishers of(Function<String, ItemPublisher> forUid) {
      return (uid, awaitsRoom) -> {
        ItemPublisher publisher = forUid.apply(uid);
        if (!awaitsRoom) {
          publisher.whenFull(() -> FullQueuePolicy.Action.MAKE_ROOM);
        }
        return publisher;
      };
    }
  }

  /**
   * Returns access to a Job's queue. It connects on first use, and {@code id} names the connection
   * on the server.
   */
  public static QueueAccess to(
      Endpoints servers, JobName job, QueueType type, String id, Notices notices) {
    return to(servers, job, "", type, id, notices);
  }

  /** Returns access to the queue that has a {@link JobSnapshot#queueSuffix}. */
  public static QueueAccess to(
      Endpoints servers, JobName job, String suffix, QueueType type, String id, Notices notices) {
    if (servers.brokerIsRedis()) {
      RedisQueue queue =
          RedisQueue.connect(servers.brokerUri(), job.value() + suffix, "gleaner-" + id);
      return new QueueAccess(queue, queue::publisher);
    }
    return to(
        AmqpConnections.to(servers.brokerUri()).of(servers.queueOf(job), suffix, id),
        type,
        notices);
  }

  /** Returns access to the queue on a broker that {@code connections} names. */
  public static QueueAccess to(AmqpConnections connections, QueueType type, Notices notices) {
    return new QueueAccess(
        new AmqpQueueAdmin(connections, type, notices),
        Publishers.of(uid -> new AmqpItemPublisher(connections, uid, notices)));
  }

  /**
   * Creates the queue for a Job that is not in the ledger yet. This must precede opening the Job,
   * because waiting workers then use the queue at once. Throws a configuration error if the queue
   * already holds messages: they belong to another Job, and each Job's workers would set the
   * other's messages aside.
   */
  public void createFor(JobName job, LedgerCalls calls) {
    if (calls.read(LedgerReading::summary).isPresent()) {
      return;
    }
    // The first connection is not retried, so a wrong address is reported at once. Later outages
    // are waited out.
    admin.connect();
    if (calls.retry().insist(this::wasInUse) && calls.read(LedgerReading::summary).isEmpty()) {
      throw GleanerException.configuration(
          ("The queue of Job %s has messages, but this ledger has no such Job: it is"
                  + " stored in another Redis, or its data was lost. Use another job name or"
                  + " virtual host. If the messages are no longer needed, run gleaner delete %s"
                  + " first.")
              .formatted(job, job));
    }
  }

  /**
   * Deletes the queues that have outlived their Job, as when Redis has lost its data. Returns false
   * and deletes nothing if a Job has their name.
   */
  public boolean deleteIfOrphaned(LedgerCalls calls) {
    // Connecting can take long, so the ledger is read afterwards.
    admin.connect();
    if (calls.read(LedgerReading::summary).isPresent()) {
      return false;
    }
    admin.delete();
    return true;
  }

  /** Opens a publisher that waits for room in a full queue for as long as workers can make some. */
  public ItemPublisher waitingPublisher(JobSession session, StopToken stopToken) {
    ItemPublisher publisher = publishers.open(session.uid(), /* awaitsRoom= */ true);
    publisher.whenFull(new FillingPolicy(session::summary, stopToken));
    publisher.whenBlocked(session::noteBlocked);
    return publisher;
  }

  private boolean wasInUse() {
    admin.deleteIfStuck();
    return !admin.create() && admin.depth().items() > 0;
  }

  @Override
  public void close() {
    admin.close();
  }
}
