package io.gleaner.coordinator.job.files;

import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import io.gleaner.ledger.JobSnapshot;
import java.util.List;

/**
 * Refuses a run until the user has chosen whether the finished items run again, or keep their
 * results although something has changed.
 */
public final class ChoiceNeededException extends GleanerException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the refusal.
   *
   * @param changes a clause for each change
   * @param again an instruction that makes the results again, with its purpose
   */
  public ChoiceNeededException(
      String job, long finished, List<String> changes, String again, FrontEnd frontEnd) {
    super(
        ErrorKind.CONFIGURATION,
        "Job %s has %s, but %s. %s, or %s to keep the finished ones.%s"
            .formatted(
                job,
                finished > 0
                    ? "the results of " + Texts.count(finished, "finished item")
                    : "checkpoints",
                String.join(", and ", changes),
                again,
                frontEnd.word(Remedy.KEEP_RESULTS),
                frontEnd == FrontEnd.JAVA ? "" : " Options go before the command."));
  }

  /**
   * Returns the instruction that makes results again, for a run that does not refresh.
   *
   * @param refresh the way to do it if the Job can be refreshed
   * @param isNumbered whether the command uses the item's number
   * @param updates whether the run has {@code --update}, which a refresh replaces
   */
  public static String toRunAgain(
      Remedy refresh, JobSnapshot job, boolean isNumbered, boolean updates, FrontEnd frontEnd) {
    if (job.spec().discardsResults()) {
      return frontEnd.word(Remedy.REDO_ALL);
    }
    if (isNumbered || job.total() > job.mark()) {
      return frontEnd == FrontEnd.JAVA
          ? "delete the Job"
          : "start anew with gleaner delete " + job.job();
    }
    return frontEnd.word(refresh) + (updates ? " in place of --update" : "");
  }
}
