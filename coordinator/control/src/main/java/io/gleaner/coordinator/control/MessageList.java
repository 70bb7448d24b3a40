package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.OtherInputException;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.messages.JobMessages;
import io.gleaner.coordinator.messages.MessageSource;
import io.gleaner.coordinator.messages.RoundDecision;
import io.gleaner.coordinator.standstill.WatchedJob;
import io.gleaner.coordinator.watch.progress.JobMetrics;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.MessageMark;
import io.gleaner.metrics.MetricsServer;
import io.gleaner.notation.JobName;
import io.gleaner.options.MetricsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The list of a run or a fill whose items are the messages of a queue. Close it after the run. */
public final class MessageList implements ListInput, AutoCloseable {
  private final MessageSource source;
  private final InputRule wanted;
  private final boolean update;
  private final Optional<Path> resultFile;
  private InputRule rule;
  private Optional<Duration> deadline = Optional.empty();
  private Consumer<Bytes> firstItem = body -> {};
  private Function<Supplier<List<WatchedJob>>, @Nullable MetricsServer> metrics = job -> null;
  private @Nullable JobMessages messages;

  /**
   * Creates the list, without touching the log or the queue.
   *
   * @param update whether a Job that has ended takes a new round
   */
  public MessageList(
      MessageSource source, InputRule wanted, boolean update, Optional<Path> resultFile) {
    this.source = source;
    this.wanted = wanted;
    this.rule = wanted;
    this.update = update;
    this.resultFile = resultFile;
  }

  /** Shows the log's first item to a listener, because no message can be looked at in advance. */
  public MessageList whenFirstItem(Consumer<Bytes> listener) {
    firstItem = listener;
    return this;
  }

  /** Serves the metrics of a later round, which is taken before its Job is opened. */
  public void serveMetrics(MetricsOptions options) {
    JobMetrics text = new JobMetrics();
    metrics = job -> options.serve(() -> text.text(job.get()));
  }

  /** Throws a configuration error unless both the Job and the input take messages, or neither. */
  static void requireSameKind(JobSnapshot job, ListInput input, FrontEnd frontEnd) {
    boolean takesMessages = JobParameters.takesMessages(job.spec());
    String option = frontEnd == FrontEnd.JAVA ? "itemsFromQueue()" : "--from-queue";
    GleanerException.refuseIf(
        takesMessages != input.messages().isPresent(),
        (takesMessages
                ? "Job %s takes its items from a queue, and cannot be given a list. Use %s, or %s."
                : "Job %s was started with a list, and cannot take messages. Leave %s out, or %s.")
            .formatted(job.job(), option, frontEnd.word(Remedy.ANOTHER_NAME)));
  }

  /** Returns the error for another input with advice that suits a message log. */
  public static GleanerException changedLog(OtherInputException error) {
    return error.advising("The Job's message log has been edited: put the original back.");
  }

  /**
   * Locks the log if the input has one, and returns what the name has then. Another filler may have
   * changed that while it held the lock.
   */
  static EarlierJob lock(
      ListInput input,
      JobServers servers,
      EarlierJob earlier,
      FrontEnd frontEnd,
      String role,
      StopToken stop) {
    if (input.messages().isEmpty()) {
      return earlier;
    }
    earlier.stored().ifPresent(job -> requireSameKind(job, input, frontEnd));
    MessageList list = input.messages().get();
    list.messages =
        list.connect(
            servers.job(), Optional.of(servers.endpoints()), servers.caller(), frontEnd, stop);
    list.messages.whenFirstItem(list.firstItem);
    list.messages.lock(earlier.stored().isPresent() || earlier.leftByUpdate().isPresent());
    return EarlierJob.find(servers, servers.summary(role, stop), earlier.queue(), role, stop);
  }

  private JobMessages connect(
      JobName job, Optional<Endpoints> servers, Caller caller, FrontEnd frontEnd, StopToken stop) {
    ServerUri broker =
        source
            .broker()
            .or(() -> servers.filter(it -> !it.brokerIsRedis()).map(Endpoints::brokerUri))
            .orElseThrow(() ->
                GleanerException.configuration(
                    "Job %s has no RabbitMQ to take the queue %s from: set %s to the broker's URI, or %s."
                        .formatted(
                            job,
                            source.queue(),
                            Endpoints.FROM_BROKER_VARIABLE,
                            frontEnd == FrontEnd.JAVA
                                ? "call fromBroker()"
                                : "add --from-broker-file FILE")));
    return new JobMessages(
        job,
        source,
        caller.connector().source(broker, job, source.queue()),
        frontEnd,
        caller,
        stop);
  }

  /** Checks the queue for a dry run, and says how many messages wait in it. */
  public void reportDryRun(JobName job, JobLocator locator) {
    Caller caller = locator.caller();
    try (JobMessages unlocked =
        connect(job, locator.configured(), caller, caller.frontEnd(), new StopSignal())) {
      unlocked.reportDryRun();
    }
  }

  /** Returns the input rule of a Job for a name that has none, or throws if that is refused. */
  InputRule begin(boolean redoAll) {
    return wanted.withRedo(redoAll).withMessages(locked().begin(update, redoAll));
  }

  /** Carries out the decision about an existing Job, as far as it concerns the log. */
  RoundDecision decide(JobSnapshot job, LedgerSpec asked, boolean redo) {
    deadline =
        Optional.of(asked.activeDeadlineMillis())
            .filter(millis -> millis != LedgerSpec.UNSET)
            .map(Duration::ofMillis);
    return locked().decide(job, update, redo);
  }

  /** Prepares the log for a Job that is kept, whatever the options ask for. */
  void resume(JobSnapshot job) {
    locked().decide(job, /* update= */ false, /* redo= */ false);
  }

  /** Returns the mark of a Job that is made from the whole log. */
  MessageMark mark() {
    return locked().mark();
  }

  /** Opens the items of a Job that this process leads. */
  public ItemSource open(JobSession session, JobFiles files) {
    return locked().open(session, files);
  }

  /** Returns whether the log has any item, so that its Job must not be discarded. */
  public boolean hasItems() {
    return messages != null && messages.hasItems();
  }

  /** Returns the error to report while a message that was too large is saved beside the log. */
  public Optional<String> reportOversized() {
    return locked().reportOversized();
  }

  /** Throws what {@link #reportOversized} returns as a configuration error. */
  public void requireNoneOversized() {
    Optional<String> report = reportOversized();
    GleanerException.refuseIf(report.isPresent(), report.orElse(""));
  }

  private JobMessages locked() {
    return Objects.requireNonNull(messages, "the log is not locked");
  }

  @Override
  public Optional<MessageList> messages() {
    return Optional.of(this);
  }

  @Override
  public InputRule wantedRule() {
    return wanted;
  }

  @Override
  public void follow(InputRule stored) {
    rule = stored;
  }

  /** Returns the messages that the log has now, for a dry run, which has not locked it. */
  @Override
  public ItemCursor read(boolean hasResults) {
    return JobMessages.peek(source.log(), rule, /* latestOnly= */ false);
  }

  /**
   * Completes the round, and returns the list of the Job that follows that of the session. A dry
   * run gets only the messages that are in the log.
   *
   * @param latestOnly whether only the last of equal messages is an item
   */
  ItemCursor readAfter(@Nullable JobSession session, JobFiles files, boolean latestOnly) {
    JobMessages log = messages;
    if (session == null) {
      return JobMessages.peek(source.log(), rule, latestOnly);
    }
    if (log == null) {
      return JobMessages.peekAfter(session, files, source.log(), rule, latestOnly);
    }
    log.takeLaterRound(session, files, deadline, metrics);
    return log.readAll(session, files, rule, latestOnly);
  }

  /** Returns the positions in that list that must run although an equal item has. */
  BitSet repeated() {
    return messages == null ? new BitSet() : messages.repeated();
  }

  /** Returns whether that list has other messages than the Job, even if they look alike. */
  boolean hasOtherList() {
    return locked().hasOtherList();
  }

  /** Keeps what users have given up in a Job that a redo replaces. */
  void settleGivenUp(ReplacedJob existing) {
    locked().settleGivenUp(existing.session(), existing.files());
  }

  /** Completes the Job that has been opened for an input, if that has messages. */
  static void noteOpened(ListInput input, JobServers servers, JobSession session) {
    input
        .messages()
        .ifPresent(
            list -> list.locked().noteOpened(session, servers.files(session.uid()).takeOver()));
  }

  @Override
  public boolean canReadAgain() {
    return true;
  }

  @Override
  public Optional<Path> resultFile() {
    return resultFile;
  }

  @Override
  public void close() {
    if (messages != null) {
      messages.close();
    }
  }
}
