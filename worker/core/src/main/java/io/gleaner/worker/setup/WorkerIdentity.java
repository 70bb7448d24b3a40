package io.gleaner.worker.setup;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.ledger.redis.SharedLedgers;
import io.gleaner.notation.JobName;
import io.gleaner.platform.ThisHost;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.queue.redis.RedisQueue;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Names a worker, its Job and the Job's servers.
 *
 * @param uid the uid of the only Job that the worker may join, or empty for any Job of that name
 * @param ledgers the Redis client that the worker shares with others, or null for one of its own
 * @param sharedBroker lends the connections to RabbitMQ, or is null if the worker opens its own
 */
public record WorkerIdentity(
    JobName job,
    String uid,
    String id,
    Endpoints endpoints,
    @Nullable SharedLedgers ledgers,
    @Nullable AmqpConnections sharedBroker) {
  /** Names a worker that has a Redis client of its own. */
  public WorkerIdentity(JobName job, String uid, String id, Endpoints endpoints) {
    this(job, uid, id, endpoints, null, null);
  }

  /** Returns an id for a worker that no run has named. */
  public static String randomId() {
    return ThisHost.name() + "-" + UUID.randomUUID().toString().substring(0, 8);
  }

  /** Returns the worker's access to RabbitMQ, without connecting. */
  AmqpConnections broker() {
    return sharedBroker != null ? sharedBroker : AmqpConnections.to(endpoints.brokerUri());
  }

  /** Opens the Job's queue in Redis that has this suffix. */
  RedisQueue redisQueue(String suffix) {
    String queue = job.value() + suffix;
    return ledgers == null
        ? RedisQueue.connect(endpoints.brokerUri(), queue, "gleaner-worker-" + id)
        : RedisQueue.sharing(ledgers, endpoints.brokerUri(), queue);
  }

  /**
   * Opens the ledger. Redis lists a connection of its own under its purpose and the worker's id.
   */
  public RedisLedger connect(String purpose) {
    if (ledgers != null) {
      // A Job whose uid is known has been read, so it needs no upgrade.
      return uid.isEmpty()
          ? ledgers.connect(job.value())
          : ledgers.ledgerWithHints(job.value(), "");
    }
    return RedisLedgers.connect(
        endpoints.ledgerUri(), job.value(), "gleaner-" + purpose + "-" + id);
  }
}
