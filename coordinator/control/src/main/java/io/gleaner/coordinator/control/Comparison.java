package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.control.RerunOptions.Mode;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemDigest.HighWaterMark;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.files.ChoiceNeededException;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.PlanNote;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.messages.JobMessages;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.results.collect.ResultCheck;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.place.ResultPlace;
import io.gleaner.coordinator.revision.NewList;
import io.gleaner.coordinator.revision.NewList.SharedOutputs;
import io.gleaner.coordinator.revision.PlanReport;
import io.gleaner.coordinator.revision.Redo;
import io.gleaner.coordinator.revision.RepeatedJob;
import io.gleaner.coordinator.revision.Revision;
import io.gleaner.coordinator.revision.Uncollected;
import io.gleaner.failure.Advice;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Phase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares the list of a run with what its Job has done, for that run or for a dry run.
 *
 * @param session the Job in the ledger, or null if the name is new
 */
record Comparison(
    RerunOptions options,
    ListInput input,
    @Nullable JobSession session,
    JobFiles files,
    Results results,
    StopToken stop) {
  /** The uid in the names of files that are written while a name has no Job yet. */
  static final String NO_JOB = "none";

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Throws a configuration error if results are missing, unless their items are to be redone. */
  static void requireResults(
      RerunOptions options, JobSession session, Results results, Optional<Path> resultFile) {
    resultFile.ifPresent(results::name);
    options.requireResults(
        new ResultCheck(session, results).findLost(),
        results.log().numbering().equals(ItemNumbering.SAME),
        () ->
            JobParameters.takesMessages(session.spec())
                ? " " + JobMessages.adviceOnLostFiles(session)
                : "");
  }

  /** Copies the given list, or else the stored one, to a file. */
  NewList readList(Path copy) {
    return copyList(input, this::openList, copy, options, stop);
  }

  /**
   * Copies a list to a file. That takes a thread of its own, because a read from a terminal or a
   * pipe cannot be interrupted.
   */
  static NewList copyList(
      ListInput input, Supplier<ItemCursor> list, Path copy, RerunOptions options, StopToken stop) {
    SharedOutputs shared =
        input.messages().isPresent()
            ? SharedOutputs.ANY
            : options.mode() == Mode.REFRESH ? SharedOutputs.NONE : SharedOutputs.OF_EQUAL_ITEMS;
    FutureTask<NewList> reading =
        new FutureTask<>(() -> NewList.read(list.get(), copy, options.work(), shared));
    Thread reader = Background.run("list", reading, failure -> {});
    while (!reading.isDone()) {
      Background.join(reader, POLL_INTERVAL);
      stop.goOnOrThrow(Duration.ZERO);
    }
    return Background.result(reading);
  }

  private ItemCursor openList() {
    if (input.messages().isPresent()) {
      return input
          .messages()
          .get()
          .readAfter(session, files, refreshes() && options.work().wantsOutput());
    }
    if (session != null && input.isLeftOut()) {
      if (refreshes()
          && results.log().numbering().equals(ItemNumbering.SAME)
          && Spool.hasEnd(files.items())) {
        session.tell("no list was given, so the list of the last run is used.");
        Spool stored = new Spool(files.items());
        return stored.bufferedItems().closing(stored::close);
      }
      if (!refreshes() && options.work().comparesTimes() && !wasInterrupted()) {
        return RepeatedJob.listIn(results.log());
      }
    }
    return input.read(results.bytes() > 0);
  }

  /**
   * Makes the plan, or throws a configuration error if the Job cannot be continued with these
   * options.
   */
  Revision revise(NewList list) {
    Revision revision = plan(list);
    Optional<ChoiceNeededException> refusal =
        askAboutWork(revision).or(() -> askAboutFiles(revision));
    if (refusal.isPresent()) {
      throw refusal.get();
    }
    return revision;
  }

  /** Returns the refusal if the work differs from that of the finished items. */
  Optional<ChoiceNeededException> askAboutWork(Revision revision) {
    if (session == null) {
      return Optional.empty();
    }
    List<String> changes = refreshes() ? changes() : options.changedSources(session.spec(), files);
    return options.needsChoice(changes, revision.finished())
        ? Optional.of(options.askForChoice(session.summary(), files, changes, revision.finished()))
        : Optional.empty();
  }

  /** Returns the refusal if results are kept whose items' files have changed or gone. */
  Optional<ChoiceNeededException> askAboutFiles(Revision revision) {
    return Optional.ofNullable(session)
        .map(JobSession::summary)
        .flatMap(job ->
            revision
                .staleResults()
                .refusal(job.job(), options.toRunAgain(Remedy.REFRESH, job), options.frontEnd()));
  }

  /** Makes the plan as if no change needed a choice. */
  Revision plan(NewList list) {
    Revision.Past past =
        session == null
            ? new Revision.Past(
                files, results.log(), List.of(), new BitSet(), Set.of(), new BitSet())
            : new Revision.Past(
                files,
                results.log(),
                Uncollected.of(session, results),
                unstored(session, list),
                changes().isEmpty() ? begunRedo(session.summary()) : Set.of(),
                input.messages().map(MessageList::repeated).orElseGet(BitSet::new));
    return new Revision(
        past, list, options.work(), refreshes() ? options.redo() : null, changedFiles(), stop);
  }

  private Revision.ChangedFiles changedFiles() {
    if (session == null || options.isExempt(session.spec())) {
      return Revision.ChangedFiles.IGNORED;
    }
    return options.newCommand() ? Revision.ChangedFiles.ACCEPTED : Revision.ChangedFiles.REFUSED;
  }

  /** Returns what a refresh has to ask about. Other runs have their own checks. */
  List<String> changes() {
    if (session == null || !refreshes()) {
      return List.of();
    }
    List<String> changes = new ArrayList<>(options.changesSince(session.spec(), files));
    if (!files.knowSources()
        && ResultPlace.of(session).stream().anyMatch(place -> !place.hasPathOf(files.results()))) {
      changes.add("the scripts and variables that made them are not recorded on this machine");
    }
    return changes;
  }

  /** Returns the plan and its notices. */
  List<String> report(Revision revision) {
    List<String> sentences =
        new ArrayList<>(new PlanReport(revision).sentences(wasInterrupted(), options.frontEnd()));
    if (!revision.redo().equals(options.redo())) {
      sentences.add(options.continuedRedoNotice());
    }
    return sentences;
  }

  private boolean wasInterrupted() {
    JobSnapshot job = session == null ? null : session.summary();
    return job != null && job.total() != job.done() + job.failed();
  }

  /**
   * Returns the marks of the redo that this run must continue. There are none if the last run has
   * completed the Job, or if it ended with failures and this run asks for no redo.
   */
  private Set<String> begunRedo(JobSnapshot job) {
    boolean delivered = job.ended() && files.shownBytes() > 0;
    return delivered
            && (job.view().phase() == Phase.COMPLETE || options.redo().equals(Redo.NOTHING))
        ? Set.of()
        : files.plan().map(PlanNote::redo).orElse(Set.of());
  }

  /**
   * The first release kept no results. Its done items are known by their positions, as long as the
   * list begins as it did.
   */
  private BitSet unstored(JobSession job, NewList list) {
    if (!results.log().beganWithoutLog()
        || !results.isIncomplete()
        || options.redo().all()
        || options.redo().missing()) {
      return new BitSet();
    }
    Iterator<WorkItem> items = list.items();
    try {
      new HighWaterMark(job.opened().mark(), job.opened().digest())
          .check(() -> items.hasNext() ? items.next() : null);
    } catch (GleanerException e) {
      throw new GleanerException(
          ErrorKind.CONFIGURATION,
          Advice.of(
              "Job %s was stored by a version of Gleaner that knew items only by their positions. Refresh it once with its old list, or %s.",
              job.job(), Remedy.REDO_ALL),
          e);
    }
    BitSet done = job.endedItems();
    done.andNot(job.failedItems());
    return done;
  }

  private boolean refreshes() {
    return options.mode() == Mode.REFRESH;
  }
}
