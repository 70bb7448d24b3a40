package io.gleaner.worker.state;

import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.OutputFile;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.Specs;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.QueueEvent;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The base of tests that step through one {@link WorkerMachine} and control its clock. */
abstract class MachineCase {
  static final JobView ACTIVE = new JobView(Phase.ACTIVE, "", false, false, 1);
  static final AttemptOutcome DONE =
      new AttemptOutcome(
          AttemptOutcome.Kind.DONE,
          0,
          Bytes.utf8("output"),
          "",
          "",
          0,
          5,
          List.of(),
          OutputFile.NONE);

  /** The time of the next step. */
  long now = 1;

  private final WorkerMachine machine;
  private MachineState state;
  private List<WorkerEffect> effects = List.of();
  private long wakeAt;

  MachineCase() {
    this(settings(1), MachineState.START);
  }

  MachineCase(WorkerSettings settings, MachineState start) {
    machine = new WorkerMachine(settings);
    state = start;
  }

  /** Returns default settings with the given number of slots. */
  static WorkerSettings settings(int slots) {
    return settings(slots, 0);
  }

  static WorkerSettings settings(int slots, int memoryShares) {
    return new WorkerSettings(
        "a",
        "host",
        1,
        "",
        slots,
        2_000,
        WorkerSettings.DEFAULT_MAX_PARKED,
        WorkerSettings.UNLIMITED,
        WorkerSettings.DEFAULT_POLL_MILLIS,
        WorkerSettings.DEFAULT_MAX_AHEAD,
        WorkerSettings.DEFAULT_BATCH_MILLIS,
        LeaseTerms.FIXED,
        /* keepsItems= */ false,
        ItemNames.WITHOUT_KEY,
        memoryShares);
  }

  /** Registers the worker, and connects it to the queue. */
  final void register() {
    register(Specs.of("{}"));
  }

  final void register(LedgerSpec spec) {
    step(new WorkerEvent.Tick());
    answer(only(LedgerRequest.Register.class), new LedgerReply.Registered("uid", spec, ACTIVE));
    step(new WorkerEvent.OfQueue(new QueueEvent.Up()));
  }

  final void answer(LedgerRequest request, LedgerReply reply) {
    step(new WorkerEvent.Answered(request, reply, 0));
  }

  final void step(WorkerEvent... events) {
    WorkerMachine.Next next = machine.next(state, List.of(events), now);
    state = next.state();
    effects = next.effects();
    wakeAt = next.wakeAt();
  }

  static WorkerEvent delivered(long index, long tag) {
    return delivered(index, tag, Bytes.utf8("item"));
  }

  static WorkerEvent delivered(long index, long tag, Bytes body) {
    WorkItem item = new WorkItem(index, body);
    return new WorkerEvent.OfQueue(
        new QueueEvent.Delivered(new Delivery(new DeliveryId(1, tag), "uid", item)));
  }

  static WorkerEvent ended(long index, long token, long micros) {
    return new WorkerEvent.HandlerEnded(new Grant(index, token), DONE, micros);
  }

  static LedgerReply granted(long... tokens) {
    List<ClaimOutcome> all =
        Arrays.stream(tokens)
            .<ClaimOutcome>mapToObj(token -> new ClaimOutcome.Granted(token, 1))
            .toList();
    return new LedgerReply.Exchanged(List.of(), all, ACTIVE);
  }

  /** Returns the reply to a heartbeat of a Job whose settings have not changed. */
  final LedgerReply renewed(List<Boolean> held, List<Long> cancelling, JobView view) {
    return new LedgerReply.Renewed(held, cancelling, view, Objects.requireNonNull(state.spec()));
  }

  /** Returns the time at which the next step is due if no event arrives. */
  final long wakeAt() {
    return wakeAt;
  }

  /** Returns the effects of the last step. */
  final List<WorkerEffect> effects() {
    return effects;
  }

  /** Returns the requests of this kind that the last step has sent. */
  final <T extends LedgerRequest> Stream<T> sent(Class<T> kind) {
    return effects.stream()
        .filter(WorkerEffect.Send.class::isInstance)
        .map(effect -> ((WorkerEffect.Send) effect).request())
        .filter(kind::isInstance)
        .map(kind::cast);
  }

  final <T extends LedgerRequest> T only(Class<T> kind) {
    return sent(kind).findFirst().orElseThrow();
  }

  final LedgerRequest.Exchange exchange() {
    return only(LedgerRequest.Exchange.class);
  }

  /** Returns the grants whose handlers the last step has started. */
  final List<Grant> starts() {
    return effects.stream()
        .filter(WorkerEffect.StartHandler.class::isInstance)
        .map(effect -> ((WorkerEffect.StartHandler) effect).grant())
        .toList();
  }
}
