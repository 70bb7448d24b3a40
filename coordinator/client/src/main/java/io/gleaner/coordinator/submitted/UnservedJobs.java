package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.standstill.Cause;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.redis.JobIndex;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the Jobs that a client has submitted and none of its own workers matches, until another
 * worker is seen to serve them. No worker could report a Job that none matches. This class is
 * thread-safe.
 */
public final class UnservedJobs implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UnservedJobs.class);

  /** Further Jobs are not followed, because these show a missing worker well enough. */
  private static final int MAX_JOBS = 1_000;

  private final SharedServers servers;
  private final Duration interval;
  private final BiConsumer<String, StandstillReport> listener;
  private final Queue<Look> looks = new ArrayDeque<>();
  private final Map<JobIndex.Entry, StandstillReport> unserved = new ConcurrentHashMap<>();
  private final StopSignal closed = new StopSignal();
  private boolean hasThread;

  private record Look(JobIndex.Entry job, long atNanos) {}

  /**
   * Creates the list without starting a thread.
   *
   * @param interval how long the workers of a Job may take to start, and the time between two looks
   *     at it
   * @param listener gets the name of each Job that is found to have no worker
   */
  public UnservedJobs(
      SharedServers servers, Duration interval, BiConsumer<String, StandstillReport> listener) {
    this.servers = servers;
    this.interval = interval;
    this.listener = listener;
  }

  /** Looks at a Job after a while. */
  public synchronized void follow(JobIndex.Entry job) {
    if (looks.size() < MAX_JOBS && looks.stream().noneMatch(it -> it.job.equals(job))) {
      looks.add(new Look(job, System.nanoTime() + interval.toNanos()));
    }
    if (!hasThread) {
      DaemonThreads.start("gleaner-unserved", this::run);
      hasThread = true;
    }
  }

  /** Returns the Jobs that had no worker at their last look, by name. */
  public SortedMap<String, StandstillReport> standstills() {
    SortedMap<String, StandstillReport> byName = new TreeMap<>();
    unserved.forEach((job, standstill) -> byName.put(job.job(), standstill));
    return byName;
  }

  private void run() {
    for (Look next = next(); next != null; next = next()) {
      if (!closed.pause(Duration.ofNanos(Math.max(0, next.atNanos - System.nanoTime())))) {
        return;
      }
      done(next, look(next.job));
    }
  }

  private synchronized @Nullable Look next() {
    hasThread = !looks.isEmpty();
    return looks.peek();
  }

  private synchronized void done(Look look, boolean again) {
    looks.remove();
    if (again) {
      follow(look.job);
    }
  }

  /** Returns whether the Job may still lack a worker. */
  private boolean look(JobIndex.Entry entry) {

    try (LedgerCalls ledger = servers.ledger(entry.job(), entry.uid(), RetryLoop.NEVER)) {
      Optional<JobSnapshot> job =
          ledger.reading().summary().filter(it -> it.uid().equals(entry.uid()) && !it.ended());
      Optional<StandstillReport> found = job.flatMap(it -> servers.facts(ledger, it).diagnose(it));
      found
          .filter(it -> it.cause() == Cause.NO_WORKER)
          .ifPresentOrElse(it -> report(entry, it), () -> unserved.remove(entry));
      return found.isPresent();
    } catch (GleanerException e) {
      LOG.debug("Job {} is looked at later", entry.job(), e);
      return true;
    }
  }

  private void report(JobIndex.Entry entry, StandstillReport standstill) {
    if (unserved.put(entry, standstill) == null) {
      LOG.warn("Job {} stands still: {}", entry.job(), standstill.message());
      listener.accept(entry.job(), standstill);
    }
  }

  @Override
  public void close() {
    closed.request();
  }
}
