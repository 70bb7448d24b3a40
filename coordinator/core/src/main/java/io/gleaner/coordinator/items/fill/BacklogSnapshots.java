package io.gleaner.coordinator.items.fill;

import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads the backlog when the Job's summary shows an event, because a snapshot costs Redis work for
 * every size class. Some changes do not show in a summary, such as the end of a retry delay. So it
 * also reads at growing intervals after each change, up to two heartbeat intervals.
 */
final class BacklogSnapshots {
  private final Supplier<Backlog> reader;
  private Backlog latest = Backlog.EMPTY;
  private List<?> lastSigns = List.of();
  private long changedAt;
  private long dueAt;

  BacklogSnapshots(Supplier<Backlog> reader) {
    this.reader = reader;
  }

  /** Returns a snapshot that reflects every event in a summary. */
  Backlog at(JobSnapshot job) {
    List<?> signs = signsOfEvents(job);
    boolean hasEvents = !signs.equals(lastSigns);
    if (hasEvents || job.now() >= dueAt) {
      Backlog next = reader.get();
      if (hasEvents || !next.equals(latest)) {
        changedAt = job.now();
      }
      latest = next;
      lastSigns = signs;
      dueAt = job.now() + Math.min(job.now() - changedAt, 2 * job.spec().shortLeaseMillis() / 3);
    }
    return latest;
  }

  /** Makes the next call read the backlog. */
  void invalidate() {
    lastSigns = List.of();
  }

  private static List<?> signsOfEvents(JobSnapshot job) {
    return List.of(
        job.view(),
        job.done(),
        job.failed(),
        job.leased(),
        job.retries(),
        job.failingHosts(),
        job.workers().size());
  }
}
