package io.gleaner.coordinator.runner;

import io.gleaner.ledger.JobSummary;
import java.util.OptionalLong;

/** Receives what happens during a {@link JobRun}. Calls come from several threads. */
public interface RunOwner {
  /** Reports the Job's state several times a second, with the number of items once it is known. */
  default void progress(JobSummary job, OptionalLong total) {}

  /** Reports a sentence about the queue or the input. */
  void notice(String sentence);

  /** Reports a line that a worker printed, or a sentence about a worker. */
  default void workerNotice(String sentence) {
    notice(sentence);
  }
}
