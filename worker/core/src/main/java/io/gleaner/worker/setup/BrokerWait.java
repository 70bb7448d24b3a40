package io.gleaner.worker.setup;

import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.WaitingWorker;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.reconnect.ServerWait;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for RabbitMQ before a worker joins its Job, and meanwhile keeps the reason in the ledger as
 * a {@link WaitingWorker}.
 */
final class BrokerWait {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerWait.class);

  private final WorkerIdentity who;
  private final String host;
  private String lastError = "";
  private @Nullable RedisLedger ledger;

  BrokerWait(WorkerIdentity who, String host) {
    this.who = who;
    this.host = host;
  }

  /**
   * Returns when the broker accepts a connection or the Job turns out not to need it, or throws as
   * {@link ServerWait} does.
   */
  void await(ServerWait wait) {
    if (who.endpoints().brokerIsRedis()) {
      return;
    }
    AmqpConnections broker = who.broker();
    try {
      wait.connect(() -> attempt(broker));
    } finally {
      if (ledger != null) {
        try (RedisLedger connected = ledger) {
          WaitingWorker.remove(connected.streams())
              .handle((state, error) -> true)
              .toCompletableFuture()
              .join();
        }
      }
    }
  }

  private AmqpConnections attempt(AmqpConnections broker) {
    // Only a worker that tries again reports, so that one that fails at once is not delayed.
    if (!lastError.isEmpty() && !reportIfNeeded()) {
      return broker;
    }
    try {
      return broker.check();
    } catch (GleanerException e) {
      lastError = WorkerInfo.errorText(String.valueOf(e.getMessage()));
      throw e;
    }
  }

  /** Returns false, and reports nothing, if the ledger keeps the Job's list. */
  private boolean reportIfNeeded() {
    try {
      RedisLedger connected = ledger == null ? who.connect("waiting") : ledger;
      ledger = connected;
      Optional<JobSnapshot> found = connected.summary();
      if (found.filter(JobSnapshot::hasList).isPresent()) {
        return false;
      }
      found
          .map(job -> new WaitingWorker(host, lastError, job.now()))
          .ifPresent(note -> note.storeIn(connected.streams()).toCompletableFuture().join());
    } catch (GleanerException | CompletionException e) {
      LOG.debug("the ledger cannot be told that this worker waits for the broker", e);
    }
    return true;
  }
}
