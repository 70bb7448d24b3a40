package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.RateChange;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerRequest;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * GNU parallel's {@code --halt}: fails a Job once enough of its items have failed.
 *
 * <p>The ledger can only stop a Job at once, at a fixed number of failures. A percentage, and
 * letting running items finish, are left to the coordinator, which looks a few times a second.
 *
 * @param waits whether running items may finish first
 * @param failures how many failures stop the Job
 * @param percent whether {@code failures} is a percentage of all items
 */
public record Halt(boolean waits, long failures, boolean percent) {
  private static final Pattern RULE = Pattern.compile("(now|soon),fail=([1-9][0-9]{0,8})(%?)");

  /**
   * Parses the value of {@code --halt} for a run with this number of slots. Returns null for a rule
   * that never halts.
   */
  public static @Nullable Halt parse(String text, int slots) {
    String full =
        switch (text) {
          case "0" -> "never";
          case "1" -> "soon,fail=1";
          case "2" -> "now,fail=1";
          default -> text.matches("[0-9]+%") ? "soon,fail=" + text : text;
        };
    if (full.equals("never") || full.startsWith("never,")) {
      return null;
    }
    Matcher rule = RULE.matcher(full);
    GleanerException.refuseIf(
        !rule.matches(),
        ("--halt %s is not supported. Give never, or now or soon with fail=N or fail=N%%, as in"
                + " --halt now,fail=1.")
            .formatted(text));
    boolean percent = !rule.group(3).isEmpty();
    // With one slot nothing else runs when an item fails, and the ledger stops at that very item.
    boolean waits = rule.group(1).equals("soon") && (slots > 1 || percent);
    return new Halt(waits, Long.parseLong(rule.group(2)), percent);
  }

  /** Returns the limit with which the ledger applies this rule itself; null if it cannot. */
  public @Nullable Long maxFailedItems() {
    return waits || percent ? null : failures - 1;
  }

  /**
   * Returns the minimum interval between item starts that this rule needs, in microseconds. Starts
   * can be held back only in a Job whose interval is not 0.
   */
  public long leastStepMicros() {
    return waits ? 1 : 0;
  }

  /**
   * Returns whether this number of failures stops the Job. A percentage applies only once the total
   * is known.
   */
  public boolean isReached(long failed, OptionalLong total) {
    return percent
        ? failed > 0 && total.isPresent() && failed * 100 >= failures * total.getAsLong()
        : failed >= failures;
  }

  /** Applies the rule to the Job as it was just seen. Cancelled items do not count as failures. */
  public void enforce(JobSession session, JobSnapshot job, OptionalLong total) {
    if (job.ended() || !isReached(job.failed() - job.cancelled(), total)) {
      return;
    }
    if (waits && !RateChange.isHalted(job)) {
      session.asLeader(token -> new LedgerRequest.SetRate(token, RateChange.NO_STARTS_MICROS));
      session.tell("--halt: starting no more items, and waiting for those that are running.");
    } else if (!waits || job.running() == 0) {
      // The next run that opens the Job restores its own interval between starts.
      session.asLeader(token -> new LedgerRequest.Fail(token, "MaxFailedItemsExceeded"));
    }
  }
}
