package io.gleaner.coordinator.session;

import io.gleaner.config.Endpoints;
import io.gleaner.config.JobName;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.queue.FullQueuePolicy;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.QueueAdmin;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.queue.amqp.AmqpItemPublisher;
import io.gleaner.queue.amqp.AmqpQueueAdmin;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.queue.redis.RedisQueue;
import java.util.function.Consumer;

/**
 * A coordinator's ways to a Job's queue: {@code admin} for one thread at a time, and what makes a
 * publisher for the Job of a uid.
 */
public record QueueAccess(QueueAdmin admin, Publishers publishers) implements AutoCloseable {
  /** Makes publishers. */
  @FunctionalInterface
  public interface Publishers {
    /** Without {@code awaitsRoom} a full queue does not wait for workers: perhaps none runs. */
    ItemPublisher open(String uid, boolean awaitsRoom);
  }

  /** Access to the servers' queue, which connects when first used, under the name {@code id}. */
  public static QueueAccess to(
      Endpoints servers, JobName job, QueueType type, String id, Consumer<String> notices) {
    if (servers.brokerIsRedis()) {
      RedisQueue queue = RedisQueue.connect(servers.broker(), job.value(), "gleaner-" + id);
      return new QueueAccess(queue, queue::publisher);
    }
    AmqpConnections connections = AmqpConnections.to(servers.broker()).of(servers.queueOf(job), id);
    return new QueueAccess(
        new AmqpQueueAdmin(connections, type, notices),
        (uid, awaitsRoom) -> {
          ItemPublisher publisher = new AmqpItemPublisher(connections, uid, notices);
          if (!awaitsRoom) {
            publisher.whenFull(() -> FullQueuePolicy.Action.MAKE_ROOM);
          }
          return publisher;
        });
  }

  /**
   * Makes the queue of a Job that is about to be opened, if the ledger does not know it yet:
   * workers that wait for the Job turn to its queue as soon as it is open. A configuration error if
   * there is one with messages: these and the Job's would be set aside by each other's workers.
   */
  public void createFor(JobName job, LedgerCalls calls) {
    if (calls.read(LedgerReading::summary).isPresent()) {
      return;
    }
    // A wrong address is told at once; a server that has answered is waited for.
    admin.connect();
    if (calls.retry().insist(this::wasInUse) && calls.read(LedgerReading::summary).isEmpty()) {
      throw GleanerException.configuration(
          ("The queue of Job %s has messages, but this ledger knows no such Job: its ledger is in"
                  + " another Redis, or was lost. Take another name or another virtual host, or, if"
                  + " they are of no use any more, gleaner delete %s first.")
              .formatted(job, job));
    }
  }

  /** Opens a publisher that waits for room in a full queue for as long as workers can make some. */
  public ItemPublisher waitingPublisher(JobSession session, StopToken stopToken) {
    ItemPublisher publisher = publishers.open(session.uid(), /* awaitsRoom= */ true);
    publisher.whenFull(new FillingPolicy(session::summary, stopToken));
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
