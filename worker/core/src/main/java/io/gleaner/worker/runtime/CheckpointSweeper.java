package io.gleaner.worker.runtime;

import io.gleaner.config.CheckpointFolder;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.worker.checkpoint.CheckpointStore;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the checkpoint folders of items whose success is durable. It asks the ledger instead of
 * following this worker's commits, so it also removes what a dead worker has left, and this host's
 * copy for an item that has succeeded elsewhere.
 */
public final class CheckpointSweeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointSweeper.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final Duration LAST_SWEEP_TIMEOUT = Duration.ofSeconds(5);

  private final CheckpointStore store;
  private final CheckpointFolder folder;
  private final String uid;
  private final Supplier<RedisLedger> connector;
  private final Set<Long> watched = ConcurrentHashMap.newKeySet();
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread thread = DaemonThreads.named("checkpoints").newThread(this::run);
  private @Nullable RedisLedger ledger;

  private CheckpointSweeper(CheckpointStore store, String uid, Supplier<RedisLedger> connector) {
    this.store = store;
    this.folder = store.folder();
    this.uid = uid;
    this.connector = connector;
  }

  /**
   * Starts a sweeper on its own thread.
   *
   * @param connector opens a new connection. On the worker's, the sweeper could use up the void
   *     barrier from which the worker learns of a reconnect.
   */
  public static CheckpointSweeper start(
      CheckpointStore store, String uid, Supplier<RedisLedger> connector) {
    CheckpointSweeper sweeper = new CheckpointSweeper(store, uid, connector);
    sweeper.thread.start();
    return sweeper;
  }

  /** Has an item's folder removed once the item has succeeded. */
  public void watch(long index) {
    watched.add(index);
  }

  /** Sweeps once more, and waits a few seconds at most for that. */
  @Override
  public void close() {
    closing.countDown();
    try {
      thread.join(LAST_SWEEP_TIMEOUT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    watched.addAll(folder.items());
    try {
      while (!closing.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        if (!watched.isEmpty()) {
          sweep();
        }
      }
      watched.addAll(folder.items());
      sweep();
    } catch (InterruptedException e) {
      throw new IllegalStateException("this private thread must never be interrupted", e);
    } finally {
      disconnect();
    }
  }

  private void sweep() {
    try {
      if (ledger == null) {
        ledger = connector.get();
      }
      sweep(ledger);
    } catch (GleanerException | CompletionException e) {
      LOG.debug("The ledger cannot say which checkpoints are still needed", e);
      disconnect();
    }
  }

  private void sweep(RedisLedger connected) {
    BitSet done = connected.done();
    List<Long> needless =
        watched.stream()
            .filter(index -> index < done.length() && done.get(index.intValue()))
            .toList();
    if (needless.isEmpty() && closing.getCount() > 0) {
      return;
    }
    Optional<JobSnapshot> job = connected.summary().filter(it -> it.uid().equals(uid));
    if (job.isEmpty()) {
      return;
    }
    connected.barrier().toCompletableFuture().join();
    for (long index : needless) {
      folder.remove(index);
      watched.remove(index);
    }
    if (job.get().done() == job.get().total()) {
      store.removeCompleted();
    }
  }

  private void disconnect() {
    if (ledger != null) {
      ledger.close();
      ledger = null;
    }
  }
}
