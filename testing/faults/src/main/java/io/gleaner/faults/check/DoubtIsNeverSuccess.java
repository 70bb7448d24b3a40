package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks that every exit code has a cause.
 *
 * <p>Code 0 needs a complete Job, 3 a Job that failed because of items that never succeed, 75 a
 * request to stop, and a signal's code that signal. Code 1 needs a fault before the process ran any
 * item. Code 2 is allowed only for a retry that came before the Job was quiescent.
 *
 * <p>A coordinator that exits by itself first asks the workers that it launched to stop. A running
 * worker then exits with 75 or with the Job's verdict. A worker that is still starting may instead
 * die of the signal.
 */
final class DoubtIsNeverSuccess implements Invariant {
  /**
   * Extracts the coordinator's pid from the id of a worker that it launched, such as {@code
   * host-1234-1-a0f3}.
   */
  private static final Pattern LAUNCHER = Pattern.compile(".*-(\\d+)-\\d+-[0-9a-f]+");

  @Override
  public String name() {
    return "6 Doubt is never success";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    for (JournalEvent exit : evidence.ends()) {
      if (!explained(evidence, exit)) {
        found.add("%s exited %s without a reason".formatted(exit.worker(), exit.detail()));
      }
    }
    return found;
  }

  private static boolean explained(Evidence evidence, JournalEvent exit) {
    return switch (exit.detail()) {
      case "0" -> isRetry(exit) || evidence.ledger().complete();
      case "2" -> isRetry(exit);
      case "3" -> evidence.fates().fails() || failedForATime(evidence, exit);
      case "137" ->
          before(evidence, exit, EventKind.KILLED) || before(evidence, exit, EventKind.SUICIDE);
      case "75" ->
          before(evidence, exit, EventKind.ASKED)
              || wasScaledDown(evidence, exit)
              || ranOnBrokenHost(evidence, exit)
              || launcherEnds(evidence, exit, hadStarted(evidence, exit) ? "1" : "[013]");
      case "143" ->
          before(evidence, exit, EventKind.ASKED)
              || (!hadStarted(evidence, exit) && launcherEnds(evidence, exit, "[013]"));
      case "1" -> !hadStarted(evidence, exit) && faultWhileItLived(evidence, exit);
      default -> false;
    };
  }

  /** Returns true for a launched worker that ended after its run was scaled. */
  private static boolean wasScaledDown(Evidence evidence, JournalEvent exit) {
    return exit.kind() == EventKind.GONE
        && evidence.of(EventKind.SCALE).stream().anyMatch(scale -> scale.line() < exit.line());
  }

  /**
   * Returns true for a worker that its run may have stopped, because its host failed every item.
   */
  private static boolean ranOnBrokenHost(Evidence evidence, JournalEvent exit) {
    return evidence.of(EventKind.END).stream()
        .filter(end -> end.worker().equals(exit.worker()))
        .anyMatch(end -> end.detail().equals(BadHostIsAvoided.BROKEN_EXIT));
  }

  private static boolean isRetry(JournalEvent exit) {
    return exit.worker().startsWith(JournalEvent.RETRY);
  }

  /**
   * Returns true if the Job may have been failed at this exit, because a later retry reopened it.
   */
  private static boolean failedForATime(Evidence evidence, JournalEvent exit) {
    return evidence.fates().failsForATime()
        && evidence.ends().stream()
            .anyMatch(end -> isRetry(end) && end.detail().equals("0") && end.line() > exit.line());
  }

  /**
   * Returns true if the coordinator that launched the worker exited with a code that matches the
   * pattern.
   */
  private static boolean launcherEnds(Evidence evidence, JournalEvent exit, String codes) {
    Matcher launched = LAUNCHER.matcher(exit.worker());
    return exit.kind() == EventKind.GONE
        && launched.matches()
        && evidence.ends().stream()
            .filter(end -> end.worker().startsWith(JournalEvent.COORDINATOR))
            .filter(end -> end.pid() == Long.parseLong(launched.group(1)))
            .anyMatch(end -> end.detail().matches(codes));
  }

  private static boolean before(Evidence evidence, JournalEvent exit, EventKind kind) {
    return evidence.of(kind).stream()
        .anyMatch(e -> e.line() < exit.line() && e.worker().equals(exit.worker()));
  }

  /**
   * Returns true if the worker had started an item. From then on it must survive an outage of the
   * servers.
   */
  private static boolean hadStarted(Evidence evidence, JournalEvent exit) {
    return before(evidence, exit, EventKind.START);
  }

  private static boolean faultWhileItLived(Evidence evidence, JournalEvent exit) {
    int began =
        evidence.of(EventKind.BEGAN).stream()
            .filter(e -> e.worker().equals(exit.worker()))
            .mapToInt(JournalEvent::line)
            .findFirst()
            .orElse(0);
    for (JournalEvent fault : evidence.of(EventKind.FAULT)) {
      int healed =
          evidence.of(EventKind.HEALED).stream()
              .filter(e -> e.index() == fault.index())
              .mapToInt(JournalEvent::line)
              .findFirst()
              .orElse(Integer.MAX_VALUE);
      if (fault.line() < exit.line() && healed > began) {
        return true;
      }
    }
    return false;
  }
}
