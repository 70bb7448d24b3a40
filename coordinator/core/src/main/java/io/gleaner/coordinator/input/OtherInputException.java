package io.gleaner.coordinator.input;

import io.gleaner.failure.Advice;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import io.gleaner.notation.JobName;

/** The error for an input that differs from the one that its Job was started with. */
public final class OtherInputException extends GleanerException {
  private static final long serialVersionUID = 1L;
  private static final String FACT = "This is not the input that this job was started with: ";

  private final String difference;

  /** Creates the error from a clause that says how the input differs. */
  public OtherInputException(String difference) {
    super(
        ErrorKind.CONFIGURATION,
        Advice.of(
            "%s%s Give the same input to resume the job, %s to go on with this one, or %s for a new job.",
            FACT, difference, Remedy.ACCEPT_LIST, Remedy.ANOTHER_NAME),
        null);
    this.difference = difference;
  }

  /** Returns this error with the advice for a Job that keeps no results. */
  public GleanerException withoutResults(JobName job, boolean isRedo, FrontEnd frontEnd) {
    return advising(
        "Give the same input to resume the Job. To start it anew, "
            + (isRedo ? "first run: gleaner cancel " + job : frontEnd.word(Remedy.REDO_ALL) + "."));
  }

  /** Returns this error with other advice, for a command that the usual advice does not suit. */
  public GleanerException advising(String advice) {
    return configuration(FACT + difference + " " + advice, this);
  }
}
