package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.files.ChoiceNeededException;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.JobNotes;
import io.gleaner.coordinator.job.files.ResultSources;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.sources.Role;
import io.gleaner.coordinator.job.sources.SourceChanges;
import io.gleaner.coordinator.job.sources.SourceWatch;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.failure.Remedy;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.settings.PythonHandler;
import java.util.List;

/**
 * Keeps a run from passing off results as its own that were made from other sources. It asks for
 * the user's choice at the start, and again at the end if the code has changed under the items.
 */
final class SourceCheck {
  private final JobFiles files;
  private final JobDescription description;
  private final WorkSources sources;
  private final RunOwner owner;

  /** Messages outlive deployments, and the Python package compares its functions itself. */
  private final boolean isExempt;

  SourceCheck(
      JobFiles files,
      LedgerSpec spec,
      JobDescription description,
      WorkSources sources,
      RunOwner owner) {
    this.files = files;
    this.description = description;
    this.sources = sources;
    this.owner = owner;
    this.isExempt =
        JobParameters.takesMessages(spec)
            || PythonHandler.isPickled(description.handler().handler());
  }

  /**
   * Records the sources of a run that begins, and returns what watches them during the run. Throws
   * if they differ from those of earlier results, unless the user accepts that.
   *
   * @param checkpoints whether items may continue from the checkpoints of an earlier run
   */
  SourceWatch begin(JobSession session, boolean checkpoints, boolean accepts, JobNotes notes) {
    JobSnapshot job = session.summary();
    long finished = finished(job);
    boolean hasResults = finished > 0 || checkpoints;
    boolean compares = hasResults && !accepts && !isExempt;
    if (compares) {
      refuse(job, ResultSources.differences(files, sources, Role::needsChoice), finished);
    }
    SourceChanges changes = ResultSources.changes(files, sources);
    boolean isNewRound = JobParameters.takesMessages(job.spec()) && session.opened().created();
    ResultSources.record(files, job, sources, hasResults, accepts || isNewRound, notes);
    if (compares) {
      owner.sourcesChanged(changes);
    }
    return new SourceWatch(isExempt ? WorkSources.NONE : sources, changes.all());
  }

  /** Throws if code was edited, or an image was replaced, between the results of the Job. */
  void requireOneWork(JobSnapshot job) {
    if (!isExempt) {
      SourceChanges changes = ResultSources.changes(files, sources);
      refuse(job, changes.only(it -> it == Role.EDIT || it == Role.IMAGE).clauses(), finished(job));
    }
  }

  /** The ledger of a refreshed Job has the earlier results too, once it has been told of them. */
  private long finished(JobSnapshot job) {
    EarlierResults earlier = files.earlier();
    int standing = earlier.standing().cardinality();
    return earlier.rewritten() == null ? job.done() + standing : Math.max(job.done(), standing);
  }

  private void refuse(JobSnapshot job, List<String> changes, long finished) {
    if (!changes.isEmpty()) {
      String again =
          ChoiceNeededException.toRunAgain(
              owner.refreshes() ? Remedy.REDO_ALL : Remedy.REFRESH_AND_REDO_ALL,
              job,
              description.handler().usesNumber(description.command()),
              owner.updates(),
              owner.frontEnd());
      throw new ChoiceNeededException(
          job.job(),
          finished,
          changes,
          "If that is intended, %s to run all items again".formatted(again),
          owner.frontEnd());
    }
  }
}
