package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.sources.SourceChanges;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.settings.Naming;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * What the command line, the Java API or the manifest service adds to a {@link JobRun}: where the
 * items come from, where the results go, and who is told what happens. Progress and notices arrive
 * on several threads.
 */
public interface RunOwner {
  /** Opens the items. The run closes them. */
  ItemSource openInput(JobFiles files);

  /** Opens the log of results, once this process leads the Job. The run closes it. */
  Results openResults(JobFiles files);

  /**
   * Adds the places to which the results are delivered, once it is known whether any are missing.
   */
  default void addDestinations(Results results) {}

  /**
   * Returns whether the input of a Job that has already ended is compared with the Job's items, so
   * that other items under the same name are not reported as done.
   */
  boolean comparesInput();

  /**
   * Returns whether this run has compared its whole list with the Job's records, and has told the
   * user.
   */
  default boolean isPlanned() {
    return false;
  }

  /** Returns whether this run has already compared the files of the finished items. */
  default boolean hasComparedFiles() {
    return isPlanned();
  }

  /** Returns whether the run has {@code --refresh}. */
  default boolean refreshes() {
    return false;
  }

  /** Returns whether the run has {@code --update}. */
  default boolean updates() {
    return false;
  }

  /**
   * Returns the place of the run's results if it has earlier ones with output, which a new Job
   * would replace.
   */
  default Optional<Path> replacedResults() {
    return Optional.empty();
  }

  /**
   * Returns the files to which the run itself writes, and which are no part of any input folder.
   */
  default List<Path> destinations() {
    return List.of();
  }

  /**
   * Returns whether those who wait for the Job must also wait until the run has closed its results.
   * It is false if they only go to a reader, who may be the one that waits.
   */
  default boolean completesFilesAtEnd() {
    return false;
  }

  /** Returns whether the input may have further items after all those of the earlier runs. */
  default boolean extendsInput() {
    return false;
  }

  /** Returns what the items are made of, if workers that are started separately are to be told. */
  default Optional<ColumnRecord.Kind> itemKind() {
    return Optional.empty();
  }

  /** Reports the state in which {@link JobRun#start} found the Job, before the input is opened. */
  default void found(JobSnapshot job) {}

  /** Runs {@code work}, which lasts as long as the workers do, and may show something meanwhile. */
  default RunEnd whileWorking(ItemSource input, Results results, Supplier<RunEnd> work) {
    return work.get();
  }

  /** Reports the Job's state several times a second, with the number of items once it is known. */
  default void progress(JobSnapshot job, OptionalLong total) {}

  /** Returns how advice for the owner's user is worded. */
  default FrontEnd frontEnd() {
    return FrontEnd.RUN;
  }

  /** Reports a sentence about the queue, the input or the results. */
  void notice(String sentence);

  /** Returns a receiver that passes every sentence to {@link #notice}. */
  default Notices notices() {
    return Notices.to(this::notice);
  }

  /** Reports a sentence about files that items have left in a place that is thrown away. */
  default void filesLeft(String sentence) {
    notice(sentence);
  }

  /** Reports a line that a worker printed, or a sentence about a worker. */
  default void workerNotice(String sentence) {
    notice(sentence);
  }

  /** Reports a routine step of the backend. */
  default void workerRemark(String sentence) {
    workerNotice(sentence);
  }

  /** Returns how the owner's user spells options. */
  default Naming naming() {
    return frontEnd() == FrontEnd.JAVA ? Naming.METHOD : Naming.FLAG;
  }

  /** Reports that something differs from what the Job's results were made with. */
  default void sourcesChanged(SourceChanges changes) {
    changes.notices(frontEnd()).forEach(this::notice);
  }

  /** Repeats the last message of a worker that has exited because of its configuration. */
  default void workerCannotStart(String reason) {}

  /**
   * Handles a failure to delete a discarded Job. If this method returns, the Job and its state
   * folder are kept.
   */
  default void notDeleted(GleanerException error) {
    throw error;
  }

  /** Reports that the run is closing, and leaves the Job for a later run. */
  default void kept() {}
}
