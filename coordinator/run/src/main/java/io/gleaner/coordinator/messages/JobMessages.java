package io.gleaner.coordinator.messages;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.input.Until;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.LastSeen;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.messages.RoundDecision.JobState;
import io.gleaner.coordinator.standstill.WatchedJob;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.failure.Remedy;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LaterRound;
import io.gleaner.ledger.MessageMark;
import io.gleaner.metrics.MetricsServer;
import io.gleaner.notation.JobName;
import io.gleaner.queue.SourceQueue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one Job, for one command. The command {@linkplain #lock locks} the log, reads the
 * ledger, lets {@link #begin} or {@link #decide} carry out the {@link RoundDecision}, and then
 * reads the items. The lock comes before the Job's lead, so that two fillers cannot wait for each
 * other.
 */
public final class JobMessages implements AutoCloseable {
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  private final JobName job;
  private final MessageSource source;
  private final FrontEnd frontEnd;
  private final Notices notices;
  private final StopSignal closed = new StopSignal();
  private final StopToken stop;
  private final SourceQueue queue;
  private final AtomicReference<Consumer<Bytes>> firstItem = new AtomicReference<>(body -> {});

  private @Nullable MessageLog log;
  private @Nullable MessageItems items;
  private @Nullable NextList next;
  private @Nullable LaterRoundReport report;

  /** Prepares to take messages, without touching the log or the queue, which it closes. */
  public JobMessages(
      JobName job,
      MessageSource source,
      SourceQueue queue,
      FrontEnd frontEnd,
      Notices notices,
      StopToken stop) {
    this.job = job;
    this.source = source;
    this.queue = queue;
    this.frontEnd = frontEnd;
    this.notices = notices;
    this.stop = time -> stop.pause(time) && !closed.requested();
  }

  /** Returns the items that a log has now, for a caller that takes no messages. */
  public static ItemCursor peek(Path log, InputRule rule, boolean latestOnly) {
    return peek(log, rule, MessageLog.peekGivenUp(log).givenUp.leftOutOfNext(), latestOnly);
  }

  /** Returns those of these items that the Job after a session's would have. */
  public static ItemCursor peekAfter(
      JobSession session, JobFiles files, Path log, InputRule rule, boolean latestOnly) {
    return peek(log, rule, NextList.peekLeftOut(log, session, files), latestOnly);
  }

  private static ItemCursor peek(Path log, InputRule rule, BitSet leftOut, boolean latestOnly) {
    MessageSelection selection = MessageSelection.allBut(leftOut);
    if (latestOnly) {
      try (ItemCursor all = MessageLog.peek(log, rule.cleaned())) {
        selection = selection.latestOnly(all, Long.MAX_VALUE);
      }
    }
    return selection.of(MessageLog.peek(log, rule.cleaned()));
  }

  /** Returns the sentences that say how to go on after the files of a Job have been lost. */
  public static String adviceOnLostFiles(JobSession session) {
    JobSnapshot job = session.summary();
    long later = session.laterRound().map(LaterRound::taken).orElse(0L);
    return "Logged messages that have failed or have not run: %s. To go on with only new messages, run gleaner delete %s, and move the message log away."
        .formatted(Texts.number(job.filled() - job.done() + later), job.job());
  }

  /**
   * Waits until no other process uses the log, and reads it. The caller must read the ledger again
   * afterwards. A new log is created only if there is no Job, and only for a usable queue.
   */
  public void lock(boolean jobExists) {
    if (!Files.exists(source.log())) {
      if (jobExists) {
        throw missingLog();
      }
      checkQueue();
      intake().retry().insistOn(this::requireNoConsumer);
      MessageLog.createPrivate(source.log());
    }
    log = intake().retry().insist(() -> MessageLog.open(source.log()));
    next = new NextList(log);
    String owner = state().header().map(LogLine.Header::job).orElse(job.value());
    GleanerException.refuseIf(
        !owner.equals(job.value()),
        "The message log %s belongs to Job %s. Name another log for Job %s."
            .formatted(source.log(), owner, job));
  }

  private void requireNoConsumer() {
    intake().awaitNoConsumer(log == null ? new LogState() : log.state);
  }

  private GleanerException missingLog() {
    return GleanerException.configuration(
        "The message log of Job %s is missing from %s. It is the only copy of the Job's messages: put it back, or name the place where it is. To do without them, run: gleaner delete %1$s"
            .formatted(job, source.log().toAbsolutePath()));
  }

  /** Prepares the log for a name that has no Job, and returns the mark of the Job to create. */
  public MessageMark begin(boolean update, boolean redoAll) {
    RoundDecision decision = RoundDecision.of(JobState.GONE, state().items() > 0, update, redoAll);
    GleanerException.refuseIf(
        decision == RoundDecision.REFUSE_LOST_JOB,
        "There is no Job %s, but its message log %s has %s, which may have run already. %s To take only new messages, move the log away. To run all logged ones again, %s."
            .formatted(
                job,
                source.log(),
                Texts.count(state().items(), "message"),
                state().describeUnfinished(),
                frontEnd.word(Remedy.REDO_ALL)));
    if (decision == RoundDecision.NEW_ROUND || state().isRoundOpen()) {
      checkQueue();
      intake().retry().insistOn(this::requireNoConsumer);
    }
    log().recover();
    if (state().header().isEmpty()) {
      log().begin(new LogLine.Header(UUID.randomUUID().toString(), job.value()));
    }
    if (decision == RoundDecision.NEW_ROUND) {
      openRound(state().items());
    }
    return mark();
  }

  /**
   * Checks the log against an existing Job, and prepares it for what is decided. Throws a
   * configuration error for a refusal. No message is taken yet.
   */
  public RoundDecision decide(JobSnapshot found, boolean update, boolean redo) {
    int round = requireLogOf(found);
    long later = state().items() - state().itemsThrough(round);
    RoundDecision decision = RoundDecision.of(JobState.of(found), later > 0, update, redo);
    String aboutLater =
        "%s has %s that an interrupted update has taken, and that Job %s has not run. To run them, %s%s."
            .formatted(
                source.log(),
                Texts.count(later, "message"),
                job,
                howToUpdate(),
                found.ended() ? "" : " once the Job has ended");
    GleanerException.refuseIf(
        decision == RoundDecision.REFUSE_LATER_MESSAGES, "The message log " + aboutLater);
    if (decision == RoundDecision.NEW_ROUND) {
      checkQueue();
    }
    log().recover();
    if (found.ended() && !state().hasEnded(round)) {
      log().write(new LogLine.End(EndReason.JOB_ENDED, -1, 0));
    }
    if (decision == RoundDecision.NEW_ROUND) {
      // The mark of an unsealed Job may lack messages, so all that are not done count.
      long listed = found.total() < 0 ? state().items() - found.spec().keptItems() : found.total();
      openRound(Math.max(0, listed - found.done()));
    } else if (decision == RoundDecision.SHOW_END) {
      reportWaiting();
    } else if (decision == RoundDecision.RESUME && later > 0) {
      notices.say("the message log " + aboutLater);
    } else if (decision == RoundDecision.RESUME && update) {
      notices.say(
          "job %s has not ended, so it is resumed, and takes no new messages yet.".formatted(job));
    } else if (decision == RoundDecision.CONTINUE_ROUND || later > 0) {
      // The process that has ended the round may have died before it said so.
      state().summarizeTo(notices);
    }
    return decision;
  }

  /** Returns the last round of a Job, or throws unless the log is the one that it was made from. */
  private int requireLogOf(JobSnapshot found) {
    InputRule rule = JobParameters.inputRule(found.spec().parameters());
    LogLine.Header header = state().header().orElseThrow(this::missingLog);
    GleanerException.refuseIf(
        !header.log().equals(rule.messages().log()),
        "The message log %s belongs to another Job that was also named %s. Name the log that this Job was started with."
            .formatted(source.log(), job));
    int round = rule.messages().round();
    boolean mustHaveEnded = found.total() >= 0 || rule.updated();
    GleanerException.refuseIf(
        state().rounds() < round
            || (mustHaveEnded && !state().hasEnded(round))
            || state().itemsThrough(round) < rule.kept() + found.mark(),
        "The message log %s is shorter than the list that Job %s has read from it, so it was cut off or is an old copy. Put the whole log back."
            .formatted(source.log(), job));
    return round;
  }

  private void openRound(long unfinished) {
    if (!state().isRoundOpen()) {
      log().write(new LogLine.Round(source.queue(), unfinished));
    }
  }

  /** Checks the queue, and gives up if its broker is still unreachable after the timeout. */
  private void checkQueue() {
    StopSignal timeout = new StopSignal(source.brokerTimeout());
    while (true) {
      try {
        queue.check();
        return;
      } catch (GleanerException e) {
        if (e.kind() != ErrorKind.TRANSIENT || timeout.requested()) {
          throw e;
        }
      }
      stop.goOnOrThrow(RETRY_INTERVAL);
    }
  }

  private void reportWaiting() {
    try {
      long waiting = queue.depth().waiting();
      if (waiting > 0) {
        notices.say(
            "job %s has ended, and leaves %s waiting in the queue %s. To take a new round, %s."
                .formatted(job, Texts.count(waiting, "message"), source.queue(), howToUpdate()));
      }
    } catch (GleanerException e) {
      notices.say("it is unknown whether new messages are waiting. " + e.getMessage());
    }
  }

  private String howToUpdate() {
    return switch (frontEnd) {
      case RUN -> "add --update or --refresh";
      case JAVA -> "call refresh()";
      default -> frontEnd.word(Remedy.ACCEPT_LIST);
    };
  }

  /** Checks the queue, and says how many messages a dry run leaves in it. */
  public void reportDryRun() {
    checkQueue();
    notices.say(
        "a dry run takes no messages, so it shows only logged ones. Waiting in the queue %s: %s."
            .formatted(source.queue(), Texts.number(queue.depth().waiting())));
  }

  /** Returns the mark of a Job that is made from the whole log. */
  public MessageMark mark() {
    return new MessageMark(state().header().orElseThrow().log(), state().rounds());
  }

  /**
   * Completes an open round for an update, and makes it known on the Job that this process leads.
   * None of its items runs yet, so it is announced and limited here.
   *
   * @param deadline the Job's deadline, if it has one
   * @param watcher is given the Job's state, and returns what to close when the round has ended
   */
  public void takeLaterRound(
      JobSession session,
      JobFiles files,
      Optional<Duration> deadline,
      Function<Supplier<List<WatchedJob>>, @Nullable MetricsServer> watcher) {
    InputRule rule = JobParameters.inputRule(session.spec().parameters());
    long known = state().itemsThrough(rule.messages().round());
    LaterRoundReport round =
        new LaterRoundReport(session, state().rounds(), () -> log().syncedItems() - known);
    report = round;
    if (LastSeen.read(files.folder()).isPresent()) {
      // If this process is stopped, the note of the run before must not say that all is complete.
      LastSeen.write(files.folder(), session);
    }
    announceRound();
    StopSignal timeout = deadline.map(StopSignal::new).orElseGet(StopSignal::new);
    Supplier<Optional<EndReason>> earlyEnd =
        () -> {
          round.update();
          return round.isCancelled()
              ? Optional.of(EndReason.JOB_ENDED)
              : Optional.of(EndReason.DEADLINE).filter(it -> timeout.requested());
        };
    try (MetricsServer serving = watcher.apply(round::watched)) {
      items(state().rounds(), rule, new BitSet(), earlyEnd).awaitEnd();
    } catch (GleanerException e) {
      // The messages that were logged before the error must not stay unseen.
      round.update();
      throw e;
    }
    round.close();
  }

  private void announceRound() {
    if (state().isRoundOpen() && !(source.until() instanceof Until.Drained)) {
      notices.say(
          "round %s takes messages from the queue %s until %s. The new and the failed items run after that. To run them now, stop this and repeat it without %s."
              .formatted(
                  state().rounds(),
                  source.queue(),
                  source.until() instanceof Until.Silence silence
                      ? "none has come for " + Texts.about(silence.duration().toMillis())
                      : "an end message comes",
                  frontEnd == FrontEnd.JAVA ? "untilEndMessage() or untilSilence()" : "--until"));
    }
  }

  /** Writes to the log what users have given up in the Job that is about to be replaced. */
  public void settleGivenUp(JobSession session, JobFiles files) {
    next().settleGivenUp(session, files);
  }

  /**
   * Returns the list for an update, after {@link #takeLaterRound}.
   *
   * @param latestOnly whether only the last of equal messages is an item
   */
  public ItemCursor readAll(
      JobSession session, JobFiles files, InputRule rule, boolean latestOnly) {
    return next().read(session, files, rule, latestOnly).watchedBy(this::showIfFirst);
  }

  /** Returns the positions in that list that must run although an equal item has. */
  public BitSet repeated() {
    return next().repeated();
  }

  /** Returns whether that list has other messages than the Job, even if they look alike. */
  public boolean hasOtherList() {
    return next().differs();
  }

  /** Completes the Job that this command has created or kept. */
  public void noteOpened(JobSession session, JobFiles files) {
    next().notePositions(session, files);
    next().showGivenUp(session);
    if (report != null) {
      session.calls().streams(LaterRound::remove);
      if (report.isCancelled()) {
        session.cancel();
      }
    }
  }

  private NextList next() {
    return Objects.requireNonNull(next, "the log is not locked");
  }

  /** Shows the log's first item to a listener, when it is first read. */
  public void whenFirstItem(Consumer<Bytes> listener) {
    firstItem.set(listener);
  }

  private void showIfFirst(WorkItem item) {
    if (item.index() == 0) {
      firstItem.getAndSet(body -> {}).accept(item.body());
    }
  }

  /** Opens the items of a Job that this process leads. */
  public ItemSource open(JobSession session, JobFiles files) {
    InputRule rule = JobParameters.inputRule(session.spec().parameters());
    if (!NextList.isStored(rule, files)) {
      return items(
          rule.messages().round(),
          rule,
          state().givenUp.leftOutOf(session.uid()),
          () -> Optional.of(EndReason.JOB_ENDED).filter(it -> session.summary().ended()));
    }
    if (!Spool.hasEnd(files.items())) {
      throw GleanerException.configuration(
          "Job %s was updated, and the list of the messages that it has to run is not in %s. Repeat the command with the state folder of that update. %s"
              .formatted(job, files.folder().path(), adviceOnLostFiles(session)));
    }
    return new Spool(files.items());
  }

  private MessageItems items(
      int round, InputRule rule, BitSet givenUp, Supplier<Optional<EndReason>> earlyEnd) {
    items =
        new MessageItems(
            log(),
            round,
            rule.cleaned(),
            MessageSelection.allBut(givenUp),
            this::showIfFirst,
            intake(),
            closed,
            earlyEnd);
    return items;
  }

  /** Returns whether the log has any item. */
  public boolean hasItems() {
    return log != null && state().items() > 0;
  }

  /** Returns the error to report while a message that was too large is saved beside the log. */
  public Optional<String> reportOversized() {
    return new OversizedMessages(source.log()).report();
  }

  private Intake intake() {
    return new Intake(
        source, queue, new RetryLoop(stop, notices), System::nanoTime, Intake.MAX_IDS);
  }

  private MessageLog log() {
    return Objects.requireNonNull(log, "the log is not locked");
  }

  private LogState state() {
    return log().state;
  }

  @Override
  public void close() {
    try (MessageLog locked = log;
        queue) {
      if (items != null) {
        items.close();
      }
    }
  }
}
