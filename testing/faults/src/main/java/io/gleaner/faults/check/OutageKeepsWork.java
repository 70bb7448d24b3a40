package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import io.gleaner.faults.evidence.Workload;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that an attempt whose lease has grown is never started again, unless it failed or timed
 * out, its worker was killed, or an outage outlasted that lease. On one machine, a pause of
 * everything must cost no attempt of any age, however long it lasts.
 */
final class OutageKeepsWork implements Invariant {
  /** An attempt's lease has grown by the time it has run for this many leases. */
  private static final int GROWN_LEASES = 2;

  /** The part of a grown lease that is allowed for reconnecting after an outage. */
  private static final int RECONNECT_LEASES = 4;

  @Override
  public String name() {
    return "An outage keeps work";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    if (!evidence.workload().leasesGrow()) {
      return found;
    }
    List<FaultPeriod> faults = FaultPeriod.all(evidence);
    List<JournalEvent> starts = evidence.of(EventKind.START);
    for (Attempt attempt : Attempt.all(evidence)) {
      attempt.successors(starts).stream()
          .findFirst()
          .filter(next -> isProtected(evidence, attempt, next, faults))
          .filter(next -> !failed(attempt) && !attempt.isOverdueAt(next, evidence))
          .filter(next -> !wasKilled(evidence, attempt, next))
          .ifPresent(next ->
              found.add(
                  "%s was discarded after %d ms: %s"
                      .formatted(
                          attempt.describe(),
                          attempt.last().millis() - attempt.start().millis(),
                          attempt.last().text())));
    }
    return found;
  }

  private static boolean isProtected(
      Evidence evidence, Attempt attempt, JournalEvent next, List<FaultPeriod> faults) {
    List<FaultPeriod> met =
        faults.stream().filter(fault -> fault.overlaps(attempt.start(), next)).toList();
    List<FaultPeriod> outages =
        met.stream()
            .filter(
                fault -> evidence.remote() || !fault.healed().worker().equals(JournalEvent.MACHINE))
            .toList();
    boolean onlyPaused = !met.isEmpty() && outages.isEmpty();
    long survivable = (Workload.MAX_LEASES - RECONNECT_LEASES) * evidence.leaseMillis();
    return onlyPaused
        || (undisturbedMillis(attempt, met) >= GROWN_LEASES * evidence.leaseMillis()
            && outages.stream().allMatch(outage -> outage.millis() <= survivable));
  }

  /** Returns how long the handler ran while no fault was active. */
  private static long undisturbedMillis(Attempt attempt, List<FaultPeriod> faults) {
    long millis = 0;
    for (int i = 1; i < attempt.events().size(); i++) {
      JournalEvent from = attempt.events().get(i - 1);
      JournalEvent until = attempt.events().get(i);
      if (faults.stream().noneMatch(fault -> fault.overlaps(from, until))) {
        millis += until.millis() - from.millis();
      }
    }
    return millis;
  }

  private static boolean failed(Attempt attempt) {
    return attempt.last(EventKind.END).filter(end -> !end.detail().equals("0")).isPresent();
  }

  /**
   * Returns true if a fault killed the attempt's worker. Local workers die with their run, and may
   * start an item just before.
   */
  private static boolean wasKilled(Evidence evidence, Attempt attempt, JournalEvent next) {
    String worker = attempt.start().worker();
    return evidence.of(EventKind.KILLED).stream()
        .filter(kill ->
            kill.millis() > attempt.start().millis() - evidence.leaseMillis()
                && kill.line() < next.line())
        .anyMatch(kill ->
            kill.worker().equals(worker)
                || (kill.worker().startsWith(JournalEvent.COORDINATOR)
                    && evidence.isLocal(worker)));
  }
}
