package io.gleaner.ledger;

import java.util.List;

/**
 * A Job in figures, in the order in which {@code summary.lua} gives them.
 *
 * @param generation raised by every reopening
 * @param told whether the one who was to hear of its end has heard of it
 * @param openedAt on Redis' clock, milliseconds since the epoch
 * @param mark items of the input that the broker has confirmed
 * @param total −1 until sealed, then what the input has and what was found since
 * @param failed dead letters
 * @param leased items under a lease, also one that has run out unnoticed, or taken ahead
 * @param retries attempts that failed or were lost
 * @param resultsFrom position of the first of them
 * @param waitingResultBytes their size
 * @param pausedMillis for how long nothing starts yet, since an exit code has asked for a pause
 * @param leader who leads now, empty for nobody
 */
public record JobSummary(
    String job,
    String uid,
    long generation,
    LedgerSpec spec,
    JobView view,
    boolean told,
    long openedAt,
    long mark,
    long total,
    long done,
    long failed,
    long leased,
    long retries,
    long waitingResults,
    long resultsFrom,
    long waitingResultBytes,
    long pausedMillis,
    String leader,
    long now,
    List<RegisteredWorker> workers) {
  /** Whether a worker was heard of within a lease time: after that it has lost all that it held. */
  public boolean isLive(RegisteredWorker worker) {
    return now - worker.seenAt() < spec.leaseMillis();
  }

  /**
   * How many items run. The ledger does not know which of the granted ones wait at their workers
   * for a slot; more than the live workers have slots cannot run.
   */
  public long running() {
    long slots = workers.stream().filter(this::isLive).mapToLong(it -> it.info().slots()).sum();
    return Math.min(leased, slots);
  }

  /** Whether it is complete or has failed; workers may still be finishing. */
  public boolean ended() {
    return view.phase().terminal();
  }

  /** How many items there are by now, from the input and found. */
  public long filled() {
    return Math.max(mark, total);
  }

  /**
   * How many items are filled and have neither ended nor run now: what more workers could work on.
   * The queue knows only its messages, each of which may have many items.
   */
  public long waiting() {
    return Math.max(0, filled() - done - failed - running());
  }

  /** A worker, since when, and when it was last heard of: on Redis' clock, in milliseconds. */
  public record RegisteredWorker(WorkerInfo info, long registeredAt, long seenAt) {}
}
