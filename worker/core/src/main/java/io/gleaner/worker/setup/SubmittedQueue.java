package io.gleaner.worker.setup;

import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.SubmittedInput;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.queue.ItemConsumer;
import io.gleaner.queue.Lanes;
import io.gleaner.queue.QueueEvent;
import io.gleaner.queue.list.ListConsumer;
import io.gleaner.worker.handler.SubmittedJob;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumes the items of a submitted Job. It reads from the ledger where they are, and connects only
 * after a barrier has confirmed the seal. An item could otherwise run in a submission that a crash
 * of Redis turns into an abandoned one.
 */
final class SubmittedQueue implements ItemConsumer {
  private static final Logger LOG = LoggerFactory.getLogger(SubmittedQueue.class);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

  private final RedisLedger ledger;
  private final Consumer<SubmittedJob> beforeItems;
  private final Function<String, ItemConsumer> consumers;
  private volatile @Nullable ItemConsumer consumer;
  private volatile boolean closed;

  /**
   * Prepares to consume the items of the Job with which the worker has registered.
   *
   * @param beforeItems is called before the first item is delivered
   * @param consumers creates the consumer for a {@link JobSnapshot#queueSuffix}
   */
  SubmittedQueue(
      RedisLedger ledger,
      Consumer<SubmittedJob> beforeItems,
      Function<String, ItemConsumer> consumers) {
    this.ledger = ledger;
    this.beforeItems = beforeItems;
    this.consumers = consumers;
  }

  @Override
  public void start(Consumer<QueueEvent> listener) {
    DaemonThreads.run(
        "gleaner-find-queue",
        () -> {
          while (!closed && !durableJob().map(it -> connect(it, listener)).orElse(false)) {
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
          }
        });
  }

  private Optional<JobSnapshot> durableJob() {
    try {
      // The worker has had a reply already, so the barrier is void if the connection is a new one.
      Optional<JobSnapshot> job =
          ledger
              .summary()
              .filter(it -> it.uid().equals(ledger.uid()) && it.total() >= 0 && !it.ended())
              .filter(it -> it.hasList() || it.queueSuffix().isPresent());
      Optional<SubmittedJob> described =
          job.flatMap(it ->
              SubmittedInput.parametersOf(it, ledger)
                  .map(json -> new SubmittedJob(it.job(), it.spec(), json)));
      if (described.isEmpty()) {
        return Optional.empty();
      }
      ledger.barrier().toCompletableFuture().join();
      beforeItems.accept(described.get());
      return job;
    } catch (GleanerException | CompletionException e) {
      // The worker reports the problems of this connection itself.
      LOG.debug("the place of the items cannot be read", e);
      return Optional.empty();
    }
  }

  private synchronized boolean connect(JobSnapshot job, Consumer<QueueEvent> listener) {
    if (!closed) {
      ItemConsumer created =
          job.queueSuffix()
              .map(consumers)
              .orElseGet(
                  () -> new ListConsumer(ledger, job.uid(), job.mark(), job.spec().speculate()));
      consumer = created;
      created.start(listener);
    }
    return true;
  }

  @Override
  public void withLanes(Consumer<Lanes> call) {
    ItemConsumer current = consumer;
    if (current != null) {
      current.withLanes(call);
    }
  }

  @Override
  public String error() {
    ItemConsumer current = consumer;
    return current == null ? "" : current.error();
  }

  @Override
  public synchronized void close() {
    closed = true;
    ItemConsumer current = consumer;
    if (current != null) {
      current.close();
    }
  }
}
