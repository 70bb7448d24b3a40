package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.FillRequest.Flag;
import io.gleaner.coordinator.input.InputRule;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.description.JobParameters;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.job.session.SpecDifference;
import io.gleaner.coordinator.lifecycle.notify.EndNotice.EndListener;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.queue.amqp.QueueType;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a fill creates, continues, updates or replaces the Job of its name, and prepares
 * that. It decides only while it leads the existing Job, and can be repeated after a kill at any
 * point. Not thread-safe.
 */
final class Refill implements AutoCloseable {
  private static final String ROLE = "fill";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** How long a fill that has deleted a Job may take to create its successor. */
  private static final Duration SUCCESSOR_TIMEOUT = Duration.ofSeconds(5);

  private final JobServers servers;
  private final FillRequest request;
  private final ListInput input;
  private final @Nullable EndListener listener;
  private final StopSignal stop;

  private @Nullable LedgerSpec before;
  private @Nullable WholeList list;
  private long generationBefore;
  private boolean planned;
  private boolean continuesRedo;

  /**
   * Creates the decision of one fill.
   *
   * @param listener receives the end notification of a replaced Job, if nobody has sent it
   */
  Refill(
      JobServers servers,
      FillRequest request,
      ListInput input,
      @Nullable EndListener listener,
      StopSignal stop) {
    this.servers = servers;
    this.request = request;
    this.input = input;
    this.listener = listener;
    this.stop = stop;
  }

  /** Returns the request that opens the Job. If it is refused, the existing Job stays as it was. */
  RunRequest request(QueueType type) {
    return new RunRequest(ROLE, type, /* newCommand= */ false, this::prepare);
  }

  /** Returns the settings that the name had before this fill, if it had a Job. */
  Optional<LedgerSpec> settingsBefore() {
    return Optional.ofNullable(before);
  }

  /** Returns whether the Job's items are the stored ones, if it has any. */
  boolean isPlanned() {
    return planned;
  }

  /** Returns whether the Job has been reopened since this fill took its lead. */
  boolean hasReopened(JobSummary job) {
    return generationBefore > 0 && job.generation() > generationBefore;
  }

  boolean continuesRedo() {
    return continuesRedo;
  }

  /**
   * Opens the Job's items, unless the caller's input can be used as it is. An update or a redo
   * keeps a copy even of a file, because only that copy shows all that a killed fill has published.
   */
  Optional<ItemSource> openInput(JobSession session, JobFiles files) {
    if (input.messages().isPresent()) {
      return Optional.of(input.messages().get().open(session, files));
    }
    if (planned && Spool.hasEnd(files.items())) {
      return Optional.of(new Spool(files.items()));
    }
    if (planned || !(request.has(Flag.UPDATE) || request.has(Flag.REDO_ALL))) {
      return Optional.empty();
    }
    Spool copy = new Spool(files.items());
    try {
      if (list != null) {
        copy.allowMoreItems();
      }
      return Optional.of(copy.record(list != null ? list.items() : input.read(false)));
    } catch (RuntimeException e) {
      try (copy) {
        throw e;
      }
    }
  }

  private LedgerSpec prepare(EarlierJob found) {
    EarlierJob first = MessageList.lock(input, servers, found, request.frontEnd(), ROLE, stop);
    RerunOptions fresh = request.given(Optional.empty());
    QueueAccess queue = first.queue();
    Optional<JobSummary> seen = first.storedOrCompleted(servers, fresh.asked(), stop);
    boolean wasRunning = false;
    while (seen.isPresent()) {
      wasRunning |= !seen.get().ended();
      refuseAtOnce(seen.get(), fresh);
      try (JobSession session = servers.session(ROLE, stop)) {
        if (session.tryToLead()) {
          before = session.spec();
          generationBefore = session.summary().generation();
          RerunOptions options = request.given(Optional.of(session.spec()));
          return options.specFor(decide(session, queue, options, wasRunning));
        }
      }
      // The process that this one has waited for has replaced the Job, or someone has deleted it.
      wasRunning = true;
      seen =
          EarlierJob.find(servers, awaitSuccessor(), queue, ROLE, stop)
              .storedOrCompleted(servers, fresh.asked(), stop);
    }
    boolean redo = request.has(Flag.REDO_ALL);
    InputRule rule =
        input
            .messages()
            .map(it -> it.begin(redo))
            .orElseGet(() -> input.wantedRule().withRedo(redo));
    input.follow(rule);
    return fresh.specFor(rule);
  }

  /** Refuses what need not wait for the lead, which a run or a follower holds until the end. */
  private void refuseAtOnce(JobSummary job, RerunOptions options) {
    MessageList.requireSameKind(job, input, request.frontEnd());
    if (request.has(Flag.UPDATE) || request.has(Flag.REDO_ALL)) {
      ReplacedJob.requireNotApplied(servers, options);
    }
    SpecDifference.checkCommand(servers.job(), job.spec(), options.asked());
    if (request.has(Flag.REDO_ALL) && !RedoRecord.isRedo(job.spec())) {
      ReplacedJob.requireNoWorkers(job);
    }
  }

  private Optional<JobSummary> awaitSuccessor() {
    StopSignal timeout = new StopSignal(SUCCESSOR_TIMEOUT);
    Optional<JobSummary> found = servers.summary(ROLE, stop);
    while (found.isEmpty() && !timeout.requested()) {
      stop.goOnOrThrow(POLL_INTERVAL);
      found = servers.summary(ROLE, stop);
    }
    return found;
  }

  /** Returns the input rule of the Job to open, after replacing the existing one if need be. */
  private InputRule decide(
      JobSession session, QueueAccess queue, RerunOptions options, boolean wasRunning) {
    InputRule rule = JobParameters.inputRule(session.spec().parameters());
    continuesRedo =
        request.has(Flag.REDO_ALL) && new RedoRecord(session).isContinuedBy(request, wasRunning);
    if (input.messages().isPresent()) {
      return decideOnMessages(input.messages().get(), session, queue, options, rule);
    }
    if (!request.has(Flag.UPDATE) && !request.has(Flag.REDO_ALL)) {
      input.follow(rule);
      return rule;
    }
    try (ReplacedJob existing = ReplacedJob.lead(servers, session, options, stop)) {
      if (request.has(Flag.REDO_ALL) && !continuesRedo) {
        InputRule next = input.wantedRule();
        return startAnew(existing, queue, next, !read(existing, next).isEmpty());
      }
      boolean stored = input.isTyped() || (!request.has(Flag.UPDATE) && input.isLeftOut());
      if (stored && Spool.hasEnd(existing.files().items()) && !session.summary().ended()) {
        planned = true;
        return rule;
      }
      return request.has(Flag.UPDATE)
          ? update(existing, queue, rule)
          : continueRedo(existing, queue, rule);
    }
  }

  private InputRule decideOnMessages(
      MessageList messages,
      JobSession session,
      QueueAccess queue,
      RerunOptions options,
      InputRule rule) {
    input.follow(rule);
    if (continuesRedo) {
      messages.resume(session.summary());
      return rule;
    }
    if (messages
        .decide(session.summary(), options.asked(), request.has(Flag.REDO_ALL))
        .keepsJob()) {
      return rule;
    }
    try (ReplacedJob existing = ReplacedJob.lead(servers, session, options, stop)) {
      return request.has(Flag.REDO_ALL)
          ? startAnew(existing, queue, input.wantedRule(), /* hasItems= */ true)
              .withMessages(messages.mark())
          : update(existing, queue, rule);
    }
  }

  private InputRule update(ReplacedJob existing, QueueAccess queue, InputRule rule) {
    JobSummary job = existing.session().summary();
    if (job.total() < 0 && !job.ended() && job.hasLiveWorkers() && !rule.updated()) {
      // Replacing the Job would end its workers, and they cannot finish it without the seal.
      if (!read(existing, rule).continues(existing)) {
        throw ReplacedJob.hasWorkers(job);
      }
      Rerun.retryFailed(existing.session(), queue, /* foreignWorkers= */ true);
      return rule;
    }
    input.follow(rule);
    planned = true;
    return new Rerun(existing.options(), input, listener, stop)
        .updateForFill(existing, queue, rule, continuesRedo);
  }

  private InputRule continueRedo(ReplacedJob existing, QueueAccess queue, InputRule rule) {
    WholeList given = read(existing, rule);
    if (given.continues(existing)) {
      planned = rule.updated();
      return rule;
    }
    continuesRedo = false;
    return startAnew(existing, queue, rule, !given.isEmpty());
  }

  private InputRule startAnew(
      ReplacedJob existing, QueueAccess queue, InputRule readBy, boolean hasItems) {
    JobSummary job = existing.session().summary();
    existing.replaceWithRedo(listener, queue, hasItems);
    if (job.ended()) {
      servers.caller().remark("job %s starts anew.".formatted(job.job()));
    } else {
      servers
          .caller()
          .say(
              "job %s starts anew, although it had not ended: %s done, %s failed."
                  .formatted(job.job(), job.doneOfList(), job.failed()));
    }
    return new InputRule(readBy.cleaned(), readBy.slots(), /* updated= */ false).withRedo(true);
  }

  private WholeList read(ReplacedJob existing, InputRule rule) {
    WholeList read = WholeList.read(input, rule, existing, stop);
    list = read;
    return read;
  }

  @Override
  public void close() {
    if (list != null) {
      list.close();
    }
  }
}
