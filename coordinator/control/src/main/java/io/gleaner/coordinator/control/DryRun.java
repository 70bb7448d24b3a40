package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.RerunOptions.Mode;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.job.files.ChoiceNeededException;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.ResultSources;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.job.session.SpecDifference;
import io.gleaner.coordinator.plan.Decision;
import io.gleaner.coordinator.plan.Plan;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.place.EarlierRecord;
import io.gleaner.coordinator.revision.NewList;
import io.gleaner.coordinator.revision.PlanReport;
import io.gleaner.coordinator.revision.Revision;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.disk.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.WorkItem;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the items that a run would start. It neither collects results nor leads the Job, so it also
 * works beside a run.
 *
 * @param printer reads the items, which keep their positions in the list
 */
public record DryRun(
    JobLocator locator, RerunOptions options, ListInput input, Consumer<ItemCursor> printer) {
  private static final String ROLE = "dry-run";

  /** Prints the items, and tells the caller the plan and each item's reason. */
  public void show(JobName job) {
    StateFolder scratch = scratch(job);
    try {
      if ((!job.isGenerated() || locator.folder(job).exists())
          && (locator.configured().isPresent()
              || JobLocator.hasEmbeddedData(locator.folder(job)))) {
        locator.reading().use(job, servers -> showStored(servers, scratch));
      } else {
        compare(null, new JobFiles(scratch, Comparison.NO_JOB), scratch);
      }
    } finally {
      scratch.remove();
    }
  }

  private static StateFolder scratch(JobName job) {
    try {
      return new StateFolder(job, Files.createTempDirectory("gleaner-dry-run"));
    } catch (IOException e) {
      throw FileErrors.writing("a temporary copy of the list", e);
    }
  }

  private void showStored(JobServers servers, StateFolder scratch) {
    GleanerException.refuseIf(
        servers.areCopied() && JobFiles.left(servers.folder()).isPresent(),
        "Job %s was being updated when its run fell silent. Repeat that run first."
            .formatted(servers.job()));
    StopSignal never = new StopSignal();
    if (servers.summary(ROLE, never).isEmpty()) {
      try (QueueAccess queue = servers.queue(ROLE)) {
        if (EarlierJob.find(servers, Optional.empty(), queue, ROLE, never)
            .completeReplacement(servers, options.asked(), never)
            .isEmpty()) {
          compare(null, new JobFiles(scratch, Comparison.NO_JOB), scratch);
          return;
        }
      }
    }
    try (JobSession session = servers.session(ROLE, never)) {
      JobSession.requireNotSubmitted(servers.job(), session.spec());
      if (options.mode() != Mode.REFRESH && !options.newCommand()) {
        SpecDifference.checkCommand(servers.job(), session.spec(), options.asked());
      }
      input.follow(JobParameters.inputRule(session.spec().parameters()));
      compare(
          session, EarlierRecord.adopt(session, servers.files(session.uid()).takeOver()), scratch);
    }
  }

  private void compare(@Nullable JobSession session, JobFiles files, StateFolder scratch) {
    Caller caller = locator.caller();
    try (Results results = Results.follow(files, files.results())) {
      if (session != null && options.mode() != Mode.REPEAT) {
        Comparison.requireResults(options, session, results, input.resultFile());
      }
      Comparison comparison =
          new Comparison(options, input, session, files, results, new StopSignal());
      try (NewList list = comparison.readList(scratch.file("whole-list"))) {
        Revision revision = comparison.plan(list);
        Optional<ChoiceNeededException> aboutWork = comparison.askAboutWork(revision);
        if (aboutWork.isPresent() && options.mode() == Mode.REFRESH) {
          caller.say(aboutWork.get().getMessage() + " This is the plan for --redo-all:");
          comparison =
              new Comparison(
                  options.redoingAll(), input, session, files, results, new StopSignal());
          revision = comparison.plan(list);
        } else {
          Optional<ChoiceNeededException> aboutFiles = comparison.askAboutFiles(revision);
          aboutWork
              .or(() -> aboutFiles)
              .ifPresent(
                  it -> caller.say(it.getMessage() + " This is the plan for --new-command:"));
          if (revision.finished() > 0 && !options.newCommand() && !options.redo().all()) {
            ResultSources.changes(files, options.sources())
                .only(role -> !role.needsChoice())
                .notices(options.frontEnd())
                .forEach(caller::say);
          }
        }
        Plan plan = revision.plan();
        if (session != null || options.mode() != Mode.REPEAT) {
          comparison.report(revision).forEach(caller::say);
        }
        long skipped = plan.count(it -> it.action() == Decision.Action.SKIP);
        if (skipped > 0) {
          caller.say(
              "%s would be skipped by --when-newer.".formatted(Texts.count(skipped, "item")));
        }
        printer.accept(itemsToStart(list, revision, /* withReasons= */ session != null));
      }
    }
  }

  private ItemCursor itemsToStart(NewList list, Revision revision, boolean withReasons) {
    PlanReport report = new PlanReport(revision);
    Iterator<WorkItem> items = list.items();
    return () -> {
      while (items.hasNext()) {
        WorkItem item = items.next();
        Decision.Action action = revision.plan().at((int) item.index()).action();
        if (action == Decision.Action.FAIL || (action == Decision.Action.RUN && withReasons)) {
          locator.caller().say(report.forecast(item));
        }
        if (action == Decision.Action.RUN) {
          return item;
        }
      }
      return null;
    };
  }
}
