package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.control.RerunOptions.Mode;
import io.gleaner.coordinator.input.ItemDigest.HighWaterMark;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.items.fill.Republisher;
import io.gleaner.coordinator.job.files.CheckpointPlaces;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.JobNotes;
import io.gleaner.coordinator.job.files.ResultSources;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.job.session.SpecDifference;
import io.gleaner.coordinator.lifecycle.notify.EndNotice.EndListener;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.revision.NewList;
import io.gleaner.coordinator.revision.NextVersion;
import io.gleaner.coordinator.revision.Revision;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.MessageMark;
import io.gleaner.ledger.Phase;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.settings.JobSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a run's {@link RerunDecision}, which may replace the Job with its next version. It
 * can be repeated after a kill at any point, because the records always belong to one of the two
 * Jobs.
 */
public final class Rerun {
  private final RerunOptions options;
  private final ListInput input;
  private final @Nullable EndListener listener;
  private final StopToken stop;
  private volatile boolean planned;
  private volatile boolean comparedFiles;

  /**
   * Creates the decision of one run, or of one update by a fill.
   *
   * @param listener receives the end notification of a replaced Job, if a killed run has not sent
   *     it
   */
  public Rerun(
      RerunOptions options, ListInput input, @Nullable EndListener listener, StopToken stop) {
    this.options = options;
    this.input = input;
    this.listener = listener;
    this.stop = stop;
  }

  /**
   * Returns whether opening the Job has consumed the list. The Job's items are then the stored
   * ones, if it has any.
   */
  public boolean isPlanned() {
    return planned;
  }

  /** Returns whether opening the Job has compared the files of its finished items. */
  public boolean hasComparedFiles() {
    return comparedFiles;
  }

  /** Returns the request that opens the Job. If it is refused, the existing Job stays as it was. */
  public RunRequest request(JobServers servers, String role, QueueType type) {
    return new RunRequest(
        role,
        type,
        options.newCommand(),
        earlier -> spec(prepare(servers, role, earlier)),
        session -> MessageList.noteOpened(input, servers, session));
  }

  /** Returns the input rule of the Job to open. Every version reads its list as the first did. */
  private InputRule prepare(JobServers servers, String role, EarlierJob first) {
    try (RerunInquiry inquiry =
        new RerunInquiry(servers, role, Set.of(), stored -> options, input, stop)) {
      RerunDecision decision = inquiry.decide(first);
      InputRule rule = decision == RerunDecision.CREATE ? input.wantedRule() : inquiry.rule();
      input.follow(rule);
      switch (decision) {
        case CREATE -> {
          return create(servers, rule);
        }
        case START_ANEW -> {
          return startAnew(inquiry.existing(), first.queue());
        }
        case REVISE -> {
          planned = true;
          comparedFiles = true;
          return revise(
              inquiry.existing(),
              first.queue(),
              rule,
              /* foreignWorkers= */ false,
              /* isRedo= */ false);
        }
        case RESUME -> {
          if (inquiry.hasFoundUpToDate()) {
            renewEnd(inquiry.existing().session());
          }
        }
        case RESUME_STORED_LIST -> planned = true;
        case RETRY -> {
          planned = true;
          retryWithoutResults(inquiry, first.queue());
        }
        case CONTINUE_REDO ->
            servers
                .caller()
                .say(
                    inquiry.job().ended()
                        ? "another run has just redone job %s, so its items do not run again."
                            .formatted(servers.job())
                        : "this continues the redo that an earlier run has begun. To start over, first run: gleaner cancel "
                            + servers.job());
        case STAY_CANCELLED -> {
          servers
              .caller()
              .say(
                  "job %s was cancelled before Slurm started this batch job again, so it stays cancelled."
                      .formatted(servers.job()));
          input.messages().ifPresent(list -> list.resume(inquiry.job()));
          planned = options.mode() != Mode.REPEAT || rule.updated();
        }
        default -> throw inquiry.refusal(decision);
      }
      return rule;
    }
  }

  private InputRule create(JobServers servers, InputRule rule) {
    if (input.messages().isPresent()) {
      return input.messages().get().begin(options.redo().all());
    }
    return options.mode() == Mode.REFRESH
        ? begin(servers, rule)
        : rule.withRedo(options.asked().discardsResults() && options.redo().all());
  }

  /** Deletes a Job for a run that keeps no results. */
  private InputRule startAnew(ReplacedJob existing, QueueAccess queue) {
    existing.replaceWithRedo(listener, queue, /* hasItems= */ false);
    existing.session().remark("job %s starts anew.".formatted(existing.session().job()));
    InputRule next = input.wantedRule().withRedo(true);
    input.follow(next);
    return next;
  }

  /** Stores the list that the inquiry has found unchanged, and runs its failed items again. */
  static void retryWithoutResults(RerunInquiry inquiry, QueueAccess queue) {
    ReplacedJob existing = inquiry.existing();
    try (WholeList given = inquiry.takeList();
        Spool copy = new Spool(existing.files().items())) {
      copy.allowMoreItems();
      copy.record(given.items()).items().drain();
    }
    long failed = existing.session().summary().failed();
    retryFailed(existing.session(), queue, /* foreignWorkers= */ true);
    if (failed > 0) {
      existing.session().remark("retrying %s.".formatted(Texts.count(failed, "failed item")));
    }
  }

  /**
   * Updates a Job whose workers someone else starts, and returns the input rule of the Job to open.
   *
   * @param isRedo whether the next version continues a {@code fill --redo-all}
   */
  InputRule updateForFill(ReplacedJob existing, QueueAccess queue, InputRule rule, boolean isRedo) {
    return revise(existing, queue, rule, /* foreignWorkers= */ true, isRedo);
  }

  /** Plans the first Job of a name. */
  private InputRule begin(JobServers servers, InputRule rule) {
    servers.folder().create();
    JobFiles nothing = servers.files(Comparison.NO_JOB);
    // The lock on this empty log keeps a second run from using the same drafts.
    ResultLog log =
        ResultLog.open(
            nothing.results(),
            servers.job().value(),
            EarlierResults.none(UUID.randomUUID().toString()));
    try (Results results = new Results(log)) {
      Comparison comparison = new Comparison(options, input, null, nothing, results, stop);
      JobFiles draft = nothing.newDraft();
      try (NewList list = comparison.readList(listIn(draft))) {
        Revision revision = comparison.revise(list);
        leave(revision, NextVersion.write(revision, draft), nothing, draft, rule);
        tell(comparison.report(revision), servers.caller());
      }
    }
    planned = true;
    comparedFiles = true;
    return rule;
  }

  private InputRule revise(
      ReplacedJob existing,
      QueueAccess queue,
      InputRule rule,
      boolean foreignWorkers,
      boolean isRedo) {
    JobSession session = existing.session();
    JobFiles files = existing.files();
    Notices notices = session.notices();
    existing.requireNoneFound();
    existing.collect(input.resultFile());
    Comparison comparison =
        new Comparison(options, input, session, files, existing.results(), stop);
    JobFiles draft = files.newDraft();
    try (NewList list = comparison.readList(listIn(draft))) {
      Revision revision = comparison.revise(list);
      if (options.mode() == Mode.REFRESH) {
        files.forgetOldOutputFiles();
      }
      boolean sameWork = comparison.changes().isEmpty();
      if (sameWork
          && canResume(existing, list, rule, foreignWorkers)
          && revision.isWhatResumingDoes()) {
        revision.saveNewStamps();
        tell(comparison.report(revision), notices);
        retryFailed(session, queue, foreignWorkers);
      } else {
        if (existing.end(listener, foreignWorkers)) {
          revision = comparison.revise(list);
        }
        List<String> report = comparison.report(revision);
        CheckpointPlaces.handOn(files, existing.results().log());
        EarlierResults kept = NextVersion.write(revision, draft);
        boolean startsAnew = revision.redo().all() || !(sameWork || options.newCommand());
        InputRule next =
            new InputRule(
                rule.cleaned(),
                rule.slots(),
                options.mode() != Mode.REFRESH,
                startsAnew ? "" : session.spec().lineage(session.uid()),
                kept.doneOutsideLedger(),
                // Messages are expected to outlive deployments, so only one round's workers must
                // agree.
                startsAnew || input.messages().isPresent()
                    ? ""
                    : session.provenance().inheritance(),
                isRedo,
                input.messages().map(MessageList::mark).orElse(MessageMark.NONE),
                rule.zones(),
                rule.strict());
        if (foreignWorkers && revision.plan().count(it -> !it.keeps()) > 0) {
          existing.handOnSuspension();
        }
        leave(revision, kept, files, draft, next);
        session.delete(queue);
        tell(report, notices);
        return next;
      }
    }
    files.discardDraft();
    return rule;
  }

  /** Continues a Job that a refresh or an update keeps, because its list is the same. */
  static void retryFailed(JobSession session, QueueAccess queue, boolean foreignWorkers) {
    JobSnapshot job = session.summary();
    if (foreignWorkers && (job.failed() > 0 || job.view().phase() == Phase.FAILED)) {
      // A fill may exit without ever looking for items to put back.
      new Republisher(session, queue, session.calls().retry()).retry(List.of());
    } else if (!job.ended()) {
      session.retry();
    } else {
      renewEnd(session);
    }
  }

  /** Makes a run that has found nothing new count as an end, so that it does not look overdue. */
  private static void renewEnd(JobSession session) {
    session.asLeader(LedgerRequest.RenewEnd::new);
  }

  /**
   * Resuming is preferred because it adopts the workers that have survived a killed run. It also
   * lets the workers of a fill go on, and keeps the numbers of their items.
   */
  private boolean canResume(
      ReplacedJob existing, NewList list, InputRule rule, boolean foreignWorkers) {
    JobSession session = existing.session();
    JobSnapshot job = session.summary();
    JobFiles files = existing.files();
    boolean sameList =
        files
            .plan()
            .map(plan -> plan.list().equals(list.mark()))
            .orElseGet(() ->
                !files.haveEarlier()
                    && (input.canReadAgain() || (foreignWorkers && Spool.hasEnd(files.items())))
                    && list.mark()
                        .equals(new HighWaterMark(job.total(), session.opened().digest())));
    boolean hasRunningWork =
        foreignWorkers
            ? job.hasLiveWorkers()
            : options.work().handler().get(JobSettings.CHECKPOINTS);
    boolean wanted =
        options.mode() == Mode.REFRESH
            ? !job.ended() || (job.view().phase() == Phase.COMPLETE && job.failed() == 0)
            : (!job.ended() && hasRunningWork)
                || (foreignWorkers && session.provenance().usesNumbers());
    return sameList
        && wanted
        && input.messages().filter(MessageList::hasOtherList).isEmpty()
        && SpecDifference.isNone(session.spec(), spec(rule));
  }

  private void leave(
      Revision revision, EarlierResults results, JobFiles files, JobFiles draft, InputRule rule) {
    if (options.mode() == Mode.REFRESH) {
      files.clearForRefresh();
      boolean keeps = !revision.redo().all() && revision.finished() > 0;
      JobNotes notes = draft.notes();
      ResultSources.handOn(files, options.sources(), keeps, options.newCommand(), notes);
      notes.putDeclaredInputs(options.work().inputTemplates());
      options
          .workingFolder()
          .ifPresent(here -> draft.runIn(here.toString(), /* mayChange= */ true, notes));
      notes.write();
    }
    files.keepParameters(spec(rule).parameters());
    files.leave(results);
  }

  /** A report begins with the plan, and the rest of it needs attention. */
  private static void tell(List<String> report, Notices notices) {
    notices.remark(report.get(0));
    report.stream().skip(1).forEach(notices::say);
  }

  static Path listIn(JobFiles draft) {
    return draft.folder().file("whole-list");
  }

  private LedgerSpec spec(InputRule rule) {
    return options.specFor(rule);
  }
}
