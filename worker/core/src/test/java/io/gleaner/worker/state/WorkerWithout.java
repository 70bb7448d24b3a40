package io.gleaner.worker.state;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.queue.QueueEvent;
import io.gleaner.worker.state.InFlightItem.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes the real {@link WorkerMachine} behave as if it lacked one {@link WorkerRule}, by altering
 * its events, state and effects.
 */
final class WorkerWithout {
  private static final long LONG = 1_000_000;

  private final WorkerRule removed;
  private final WorkerMachine machine;

  WorkerWithout(WorkerRule removed, WorkerSettings settings) {
    this.removed = removed;
    this.machine = new WorkerMachine(settings);
  }

  /** Takes a step like {@link WorkerMachine#next}, but without the removed rule. */
  WorkerMachine.Next next(MachineState before, List<WorkerEvent> events, long now) {
    Deque<WorkerEvent> left = new ArrayDeque<>(events);
    List<WorkerEffect> effects = new ArrayList<>();
    WorkerMachine.Next next = new WorkerMachine.Next(before, effects, 0);
    while (!left.isEmpty()) {
      WorkerEvent event = left.remove();
      MachineState state = next.state().copy();
      WorkerEvent heard = heard(state, event, now);
      next = machine.next(state, List.of(heard), now);
      for (WorkerEffect effect : next.effects()) {
        if (effect instanceof WorkerEffect.Barrier barrier && needsNone(next.state())) {
          left.addFirst(new WorkerEvent.BarrierPassed(barrier.number()));
          continue;
        }
        if (effect instanceof WorkerEffect.Unpack unpack
            && removed == WorkerRule.COPIES_BEFORE_THE_CHUNK_GOES) {
          effects.add(new WorkerEffect.Acknowledge(unpack.delivery()));
        }
        effects.add(effect);
      }
    }
    return new WorkerMachine.Next(next.state(), effects, next.wakeAt());
  }

  private boolean needsNone(MachineState state) {
    if (state.barriers.forExtension() == state.barriers.latest()) {
      return removed == WorkerRule.EXTEND_BEHIND_A_BARRIER;
    }
    // One barrier covers both the last items and the Job's end.
    return state.items.count(Step.SETTLED) > 0
        ? removed == WorkerRule.ACKNOWLEDGE_BEHIND_A_BARRIER
        : removed == WorkerRule.EXIT_BEHIND_A_BARRIER;
  }

  private WorkerEvent heard(MachineState state, WorkerEvent event, long now) {
    InFlightItems items = state.items;
    switch (removed) {
      case A_BROKEN_BARRIER_IS_VOID -> {
        if (event instanceof WorkerEvent.BarrierBroken broken) {
          return new WorkerEvent.BarrierPassed(broken.number());
        }
      }
      case FACTS_COVER_WHAT_WAS_IN_HAND -> {
        if (event instanceof WorkerEvent.OfQueue said
            && said.event() instanceof QueueEvent.Delivered delivered) {
          InFlightItem known = items.get(delivered.delivery().item().index());
          if (known != null
              && state.lifetime.stopAt() == MachineState.NEVER
              && state.session.view() != null) {
            items.put(known.withDeliveries(known.deliveries.plus(delivered.delivery().id())));
            return new WorkerEvent.Tick();
          }
        }
      }
      case LEASES_ARE_NOT_OUTLIVED -> {
        items.inStep(Step.RUNNING).forEach(item -> items.put(item.withLeaseUntil(now + LONG)));
        if (event instanceof WorkerEvent.Answered answered) {
          return new WorkerEvent.Answered(answered.request(), answered.reply(), now);
        }
      }
      case A_TOKEN_IS_FOR_ONE_START -> {
        state.admission.started(0);
        for (InFlightItem item : items.inStep(Step.CLAIMING)) {
          InFlightItem forgotten = item.resetTo(Step.CLAIMING);
          forgotten.batch = item.batch;
          items.put(forgotten);
        }
      }
      case AN_END_IS_OF_ITS_EPOCH -> {
        if (event instanceof WorkerEvent.Answered answered) {
          views(answered.reply()).forEach(view -> state.session.recovered(view.epoch()));
        }
      }
      case PARK_WHAT_ANOTHER_HOLDS -> {
        if (event instanceof WorkerEvent.Answered answered
            && answered.reply() instanceof LedgerReply.Exchanged reply) {
          List<ClaimOutcome> claims =
              reply.claims().stream().map(WorkerWithout::terminalIfHeld).toList();
          return new WorkerEvent.Answered(
              answered.request(),
              new LedgerReply.Exchanged(reply.commits(), claims, reply.view()),
              answered.sentAt());
        }
      }
      case DELIVERIES_FILL_THE_BACKLOG, ENDED_ITEMS_FREE_THEIR_DELIVERIES -> {
        if (event instanceof WorkerEvent.Answered answered
            && answered.reply() instanceof LedgerReply.Assigned reply) {
          LedgerReply part =
              removed == WorkerRule.DELIVERIES_FILL_THE_BACKLOG
                  ? new LedgerReply.Assigned(
                      reply.items(), reply.over(), List.of(), reply.workers())
                  : new LedgerReply.Assigned(
                      reply.items(), List.of(), reply.unknown(), reply.workers());
          return new WorkerEvent.Answered(answered.request(), part, answered.sentAt());
        }
      }
      case STOPPED_WORK_IS_NOT_DONE -> {
        if (event instanceof WorkerEvent.HandlerEnded ended && Model.wasStopped(ended.outcome())) {
          return new WorkerEvent.HandlerEnded(
              ended.grant(), ended.outcome().as(AttemptOutcome.Kind.DONE), ended.tookMicros());
        }
      }
      case ACKNOWLEDGE_BEHIND_A_BARRIER,
          EXTEND_BEHIND_A_BARRIER,
          EXIT_BEHIND_A_BARRIER,
          COPIES_BEFORE_THE_CHUNK_GOES,
          PARKING_TAKES_NO_SLOT -> {}
    }
    return event;
  }

  private static ClaimOutcome terminalIfHeld(ClaimOutcome outcome) {
    return outcome instanceof ClaimOutcome.HeldByAnother ? new ClaimOutcome.Terminal() : outcome;
  }

  private static Stream<JobView> views(LedgerReply reply) {
    return Stream.of(reply)
        .flatMap(each ->
            each instanceof LedgerReply.Exchanged exchanged
                ? Stream.of(exchanged.view())
                : each instanceof LedgerReply.Renewed renewed
                    ? Stream.of(renewed.view())
                    : each instanceof LedgerReply.Released released
                        ? Stream.of(released.view())
                        : Stream.empty());
  }
}
