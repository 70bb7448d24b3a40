package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.FillRequest.Flag;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.lifecycle.notify.EndNotice.EndListener;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.queue.amqp.QueueType;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a fill's {@link RerunDecision}, while it leads the existing Job. It can be repeated
 * after a kill at any point. Not thread-safe.
 */
final class Refill implements AutoCloseable {
  private static final String ROLE = "fill";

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
    return new RunRequest(
        ROLE,
        type,
        /* newCommand= */ false,
        this::prepare,
        session -> MessageList.noteOpened(input, servers, session));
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
  boolean hasReopened(JobSnapshot job) {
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
    Set<RerunFact> command = EnumSet.of(RerunFact.FILL);
    RerunFact.REDO_ALL.addTo(command, request.has(Flag.REDO_ALL));
    RerunFact.FOLLOW.addTo(command, request.has(Flag.FOLLOW));
    try (RerunInquiry inquiry =
        new RerunInquiry(servers, ROLE, command, request::given, input, stop)) {
      RerunDecision decision = inquiry.decide(found);
      InputRule rule =
          decision == RerunDecision.CREATE ? create() : carryOut(decision, inquiry, found.queue());
      return inquiry.options().specFor(rule);
    }
  }

  private InputRule create() {
    boolean redo = request.has(Flag.REDO_ALL);
    InputRule rule =
        input
            .messages()
            .map(it -> it.begin(redo))
            .orElseGet(() -> input.wantedRule().withRedo(redo));
    input.follow(rule);
    return rule;
  }

  /** Returns the input rule of the Job to open, after replacing the existing one if need be. */
  private InputRule carryOut(RerunDecision decision, RerunInquiry inquiry, QueueAccess queue) {
    before = inquiry.job().spec();
    generationBefore = inquiry.job().generation();
    if (decision == RerunDecision.START_ANEW) {
      return startAnew(inquiry, queue);
    }
    continuesRedo = inquiry.continuesRedo();
    InputRule rule = inquiry.rule();
    input.follow(rule);
    switch (decision) {
      case REVISE -> {
        planned = true;
        return new Rerun(inquiry.options(), input, listener, stop)
            .updateForFill(inquiry.existing(), queue, rule, continuesRedo);
      }
      case RESUME -> {}
      case RESUME_STORED_LIST -> planned = true;
      case CONTINUE_REDO -> {
        if (input.messages().isPresent()) {
          input.messages().get().resume(inquiry.job());
        } else {
          list = inquiry.takeList();
          planned = rule.updated();
        }
      }
      case RETRY -> {
        planned = true;
        Rerun.retryWithoutResults(inquiry, queue);
      }
      case RETRY_AND_FILL -> {
        list = inquiry.takeList();
        Rerun.retryFailed(inquiry.existing().session(), queue, /* foreignWorkers= */ true);
      }
      default -> throw inquiry.refusal(decision);
    }
    return rule;
  }

  private InputRule startAnew(RerunInquiry inquiry, QueueAccess queue) {
    if (input.messages().isPresent()) {
      MessageList messages = input.messages().get();
      messages.settleGivenUp(inquiry.existing());
      return startAnew(inquiry.existing(), queue, input.wantedRule(), /* hasItems= */ true)
          .withMessages(messages.mark());
    }
    InputRule readBy = inquiry.hasReadList() ? inquiry.rule() : input.wantedRule();
    if (!inquiry.hasReadList()) {
      inquiry.read(readBy);
    }
    WholeList given = inquiry.takeList();
    list = given;
    return startAnew(inquiry.existing(), queue, readBy, !given.isEmpty());
  }

  private InputRule startAnew(
      ReplacedJob existing, QueueAccess queue, InputRule readBy, boolean hasItems) {
    JobSnapshot job = existing.session().summary();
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
    return readBy.forNewLineage().withRedo(true);
  }

  @Override
  public void close() {
    if (list != null) {
      list.close();
    }
  }
}
