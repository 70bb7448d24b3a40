package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Checks that every start of an item counts as an attempt.
 *
 * <p>A later start never has a lower attempt number than an earlier one, unless the item was
 * retried as a dead letter. The number may repeat in three cases. The earlier start saved a
 * checkpoint. Or the earlier start killed its worker while the item was part of a batch, which is
 * forgiven once per item, or was granted before a restart of Redis, which refunds the attempt. Or
 * the earlier start was released or lost with a batch, which requires a fault at about that time.
 *
 * <p>A backup attempt has its own number. If both an attempt and its backup were released, the next
 * number may therefore be lower by one.
 */
final class AttemptsCount implements Invariant {
  @Override
  public String name() {
    return "Attempts";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    IntStream.range(0, evidence.items()).forEach(index -> check(evidence, index, found));
    return found;
  }

  private static void check(Evidence evidence, int index, List<String> found) {
    List<JournalEvent> starts =
        evidence.of(EventKind.START).stream()
            .filter(start -> start.index() == index)
            .sorted(Comparator.comparingLong(JournalEvent::token))
            .toList();
    int uncounted = 0;
    for (int i = 1; i < starts.size(); i++) {
      JournalEvent before = starts.get(i - 1);
      JournalEvent start = starts.get(i);
      boolean putBack = evidence.fates().retried() && evidence.fates().doomed().contains(index);
      boolean bothBack =
          evidence.speculates()
              && start.attempt() == before.attempt() - 1
              && faultNear(evidence, before, start);
      if (start.attempt() < before.attempt() && !putBack && !bothBack) {
        found.add(
            "item %d was started as attempt %d after attempt %d"
                .formatted(index, start.attempt(), before.attempt()));
      } else if (start.attempt() == before.attempt() && before.token() != start.token()) {
        if (wrote(evidence, before, EventKind.SUICIDE)) {
          uncounted += restartMayHaveRefunded(evidence, before, start) ? 0 : 1;
        } else if (!faultNear(evidence, before, start)
            && !wrote(evidence, before, EventKind.SAVED)) {
          found.add(
              "attempt %d of item %d was started twice, and no fault was near"
                  .formatted(start.attempt(), index));
        }
      }
    }
    if (uncounted > 1) {
      found.add(
          "item %d killed its worker %d times without its attempt being counted"
              .formatted(index, uncounted));
    }
  }

  /**
   * Returns true if Redis was restarted between the grant of the first start and the second start.
   * A handler writes its start some time after the grant, and so perhaps after the fault. Nothing
   * is granted for one lease after a restart, so a start in that time was granted before it.
   */
  private static boolean restartMayHaveRefunded(
      Evidence evidence, JournalEvent first, JournalEvent second) {
    return evidence.of(EventKind.FAULT).stream()
        .filter(fault -> first.millis() < fault.millis() + evidence.leaseMillis())
        .filter(fault -> fault.line() < second.line())
        .anyMatch(fault -> fault.detail().matches("(kill_-9|clean_restart)_of_Redis"));
  }

  private static boolean wrote(Evidence evidence, JournalEvent start, EventKind kind) {
    return evidence.of(kind).stream().anyMatch(e -> e.token() == start.token());
  }

  /**
   * Returns true if a worker may have been stopped or cut off between two leases before the first
   * start and the second start, by a fault or by an item that killed it.
   */
  private static boolean faultNear(Evidence evidence, JournalEvent first, JournalEvent second) {
    long from = first.millis() - 2 * evidence.leaseMillis();
    Set<Integer> active = new HashSet<>();
    boolean near = false;
    for (JournalEvent event : evidence.events().subList(0, second.line())) {
      switch (event.kind()) {
        case FAULT -> active.add(event.index());
        case HEALED -> {
          active.remove(event.index());
          near |= event.millis() >= from;
        }
        case SUICIDE, KILLED, ASKED, FROZEN, THAWED, GONE, EXIT -> near |= event.millis() >= from;
        case START, TICK, LEFT, PAUSED, SAVED, END, QUIT, BEGAN, CANCEL, CANCELLED, SCALE, OVER -> {
          // These events stop no handler.
        }
      }
    }
    return near || !active.isEmpty();
  }
}
