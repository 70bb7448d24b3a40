package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.WorkerReport;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Shows the reports of the workers that others have started for {@code fill --follow}, and decides
 * when waiting for a worker is pointless. It counts time in calls of {@link #check}, so an outage
 * of the ledger does not count.
 */
final class FollowedWorkers {
  /** How often {@link #check} is to be called. */
  static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final int CHECKS_AFTER_ERROR = 10;
  private static final int CHECKS_WITHOUT_ERROR = 30;
  private static final int MAX_DISCARDS_SHOWN = 5;

  private final Notices notices;
  private final Set<String> shownErrors = new HashSet<>();
  private int checksWithoutWorker;
  private int checksSinceError = CHECKS_WITHOUT_ERROR;

  FollowedWorkers(Notices notices) {
    this.notices = notices;
  }

  /** Shows new reports. An error that several workers report is shown once. */
  void show(List<WorkerReport> reports) {
    int discards = 0;
    for (WorkerReport report : reports) {
      if (report.kind() == WorkerReport.Kind.MISCONFIGURED) {
        checksSinceError = 0;
        if (shownErrors.add(report.sentence())) {
          notices.say(
              "a worker on %s has given up: %s".formatted(report.worker(), report.sentence()));
        }
      } else if (report.kind() == WorkerReport.Kind.DISCARDED && ++discards <= MAX_DISCARDS_SHOWN) {
        notices.say("worker %s %s".formatted(report.worker(), report.sentence()));
      }
    }
    if (discards > MAX_DISCARDS_SHOWN) {
      notices.say(
          "workers discarded the work on %s for the same reason."
              .formatted(Texts.count(discards - MAX_DISCARDS_SHOWN, "more item")));
    }
  }

  /** Notes whether items are waiting without any worker. */
  void check(boolean lacksWorkers) {
    checksSinceError++;
    checksWithoutWorker = lacksWorkers ? checksWithoutWorker + 1 : 0;
  }

  /** Returns true if workers that were starting or restarting would have joined by now. */
  boolean areGone() {
    boolean recentError = checksSinceError < CHECKS_WITHOUT_ERROR;
    return checksWithoutWorker >= (recentError ? CHECKS_AFTER_ERROR : CHECKS_WITHOUT_ERROR);
  }
}
