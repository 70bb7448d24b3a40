package io.gleaner.worker.state;

import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.QueueEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Hashes a worker for a {@link Fingerprint}. Lane numbers are replaced by their ranks. */
// Fingerprints are never stored, so ordinals are safe.
@SuppressWarnings("EnumOrdinal")
final class WorkerPrint extends Print {
  private final ModelWorker worker;
  private final MachineState state;
  private final List<Integer> lanes;

  WorkerPrint(World world, FingerprintNames names, ModelWorker worker) {
    super(world, names);
    this.worker = worker;
    this.state = worker.state();
    this.lanes = lanes(worker);
  }

  void worker() {
    add(worker.life().ordinal());
    add(worker.handlers().size());
    worker
        .handlers()
        .forEach((grant, generation) -> {
          grant(grant);
          add(generation);
        });
    add(worker.queued().size());
    for (ModelWorker.Queued each : worker.queued()) {
      grant(each.grant());
      time(each.startBy());
    }
    if (worker.life() == ModelWorker.Life.CRASHED || worker.life() == ModelWorker.Life.LEFT) {
      return;
    }
    add(worker.fresh());
    add(worker.verdict().generation());
    add(worker.verdict().durable());
    add(worker.verdict().failed());
    add(worker.wire().size());
    for (ModelWorker.Op op : worker.wire()) {
      if (op.request() == null) {
        add(op.barrier() - state.barriers.latest());
      } else {
        request(op.request());
        time(op.sentAt() + (names.growing() ? Model.MAX_LEASE : 0));
      }
    }
    add(worker.inbox().size());
    EventPrint events = new EventPrint(this);
    worker.inbox().forEach(events::event);
    add(worker.unacked().size());
    worker
        .unacked()
        .forEach((id, index) -> {
          lane(id);
          item(index);
        });
    lanes(worker.lanes());
    machine();
  }

  /**
   * Adds the state machine's state. {@link MachineStateTest} lists the fields that are left out.
   */
  private void machine() {
    add(state.items.size());
    for (int index : names.items()) {
      InFlightItem item = state.items.get((long) index);
      if (item != null) {
        item(item);
      }
    }
    session(state.session);
    queue(state.lanes);
    barriers(state.barriers);
    time(state.heartbeats.dueAt());
    pause(state.heartbeats.pausedUntil());
    admission(state.admission);
    slowReplies();
    workload(state.workload);
    assignments(state.assignments);
    lifetime(state.lifetime);
    add(state.distance.roundTripMillis());
    add(state.distance.spares());
    pause(state.distance.sparesUntil());
  }

  private void session(LedgerSession session) {
    add(session.uid().hashCode());
    add(session.spec() == null);
    view(session.view());
    epoch(session.epoch());
    add(session.regaining());
    long awaited = 0;
    for (Class<?> kind : session.awaited()) {
      // Any number of these may be in flight, so no rule asks whether one is.
      if (kind != LedgerRequest.Release.class && kind != LedgerRequest.CommitChunk.class) {
        awaited += kind.getName().hashCode();
      }
    }
    add(awaited);
    add(session.exchanges());
    add(session.toResend().size());
    session.toResend().forEach(this::request);
  }

  private void queue(LaneSet own) {
    add(own.queueUp());
    add(own.needBarriers());
    lanes(own.credits());
    add(own.aside().size());
    if (!own.aside().isEmpty()) {
      new TreeSet<>(own.aside()).forEach(this::delivery);
    }
  }

  private void barriers(BarrierState barriers) {
    add(barriers.isPending());
    add(barriers.forEnd() == 0 ? 99 : barriers.forEnd() - barriers.latest());
    add(barriers.forExtension() > barriers.latest());
  }

  private void admission(Admission admission) {
    add(admission.orphaned());
    pause(admission.claimsPausedUntil());
    pause(admission.turnAt());
    pause(admission.earlyRetriesFrom());
    pause(admission.hostPausedUntil());
    token(admission.lastStartedToken());
    add(admission.holds());
    add(admission.neighbours().ordinal());
  }

  /** Adds the fields that decide how the worker treats a late reply, if one can still arrive. */
  private void slowReplies() {
    boolean possible =
        worker.life() == ModelWorker.Life.FROZEN
            || world.partitioned >= 0
            || world.faults[ModelFault.FREEZE.ordinal()] > 0
            || world.faults[ModelFault.PARTITION.ordinal()] > 0
            || world.faults[ModelFault.PAUSE.ordinal()] > 0
            || worker.wire().stream().anyMatch(op -> op.sentAt() < world.now);
    add(possible && state.admission.lostLease());
    add(possible ? state.admission.slowGrants() : 0);
    add(possible ? state.heartbeats.idleGapMillis() : 0);
  }

  private void workload(Workload workload) {
    add(workload.slots(-1));
    add(workload.occupiedSlots());
    add(workload.lastGotChunk());
    add(names.sharing() ? workload.finished() : 0);
    Prefetch prefetch = workload.prefetch();
    add(prefetch.slowBarrier());
    add(prefetch.ahead());
    add(prefetch.meanNanos());
    boolean mayStall = state.items.count(InFlightItem.Step.RUNNING) > 1;
    time(mayStall ? prefetch.lastProgressAt() : 0);
  }

  private void assignments(Assignments assignments) {
    add(assignments.offersAnnounced());
    time(assignments.seekDue());
    WorkerSize size = assignments.size();
    if (size != null) {
      add(size.capacity().hashCode());
      time(assignments.backlogDue());
      assignments.reserved().values().forEach(this::reservation);
      items(List.copyOf(assignments.returned()));
    }
  }

  private void lifetime(Lifetime lifetime) {
    time(lifetime.stopAt());
    add(lifetime.refusal() == null);
    add(lifetime.failure() == null ? -1 : lifetime.failure().code().code());
    add(lifetime.exited());
    add(lifetime.commandsSignalled());
  }

  /** Adds how much is left of a pause. A pause that ends now is the same as none. */
  private void pause(long until) {
    add(Math.max(0, until - world.now));
  }

  void reservation(Backlog.Reservation reservation) {
    item(reservation.index());
    add(reservation.rank());
  }

  void items(List<Long> indexes) {
    add(indexes.size());
    indexes.forEach(this::item);
  }

  /** Adds the items of a chunk that the worker has yet to publish. */
  void unpacking(World.Unpacked each) {
    lane(each.delivery());
    each.items().forEach(this::item);
  }

  private static List<Integer> lanes(ModelWorker worker) {
    TreeSet<Integer> lanes = new TreeSet<>(worker.lanes().keySet());
    lanes.addAll(worker.state().lanes.credits().keySet());
    worker.unacked().keySet().forEach(id -> lanes.add(id.lane()));
    for (WorkerEvent event : worker.inbox()) {
      if (event instanceof WorkerEvent.OfQueue said
          && said.event() instanceof QueueEvent.Delivered delivered) {
        lanes.add(delivered.delivery().id().lane());
      } else if (event instanceof WorkerEvent.OfQueue said
          && said.event() instanceof QueueEvent.LaneLost lost) {
        lanes.add(lost.lane());
      }
    }
    for (InFlightItem item : worker.state().items.values()) {
      item.deliveries.forEach(id -> lanes.add(id.lane()));
    }
    return new ArrayList<>(lanes);
  }

  private void lanes(Map<Integer, Integer> some) {
    add(some.size());
    some.forEach((number, credit) -> {
      lane((int) number);
      add(credit);
    });
  }

  void lane(int number) {
    add(lanes.indexOf(number));
  }

  private void lane(DeliveryId id) {
    lane(id.lane());
  }

  /** Adds a delivery's lane, and whether the broker still counts it as unacknowledged. */
  void delivery(DeliveryId id) {
    lane(id);
    add(worker.unacked().containsKey(id));
  }

  void barrier(long number) {
    add(number - state.barriers.latest());
  }

  private void item(InFlightItem item) {
    item(item.index());
    add(item.step.ordinal());
    add(item.bodyWanted);
    add(item.deliveredAgain);
    add(item.suspect);
    add(item.waits);
    add(item.earlyBelow);
    add(item.isolated);
    add(item.offered);
    add(item.over);
    add(item.batch);
    grant(item.grant);
    add(item.attempt);
    time(item.leaseUntil);
    pause(item.reprievedUntil);
    if (names.growing() && item.held()) {
      time(item.grantedAt + LeaseExtension.growthAgeMillis(Model.LEASE));
    }
    if (item.extension != null) {
      time(item.extension.until());
      barrier(item.extension.barrier());
    }
    add(item.stop.ordinal());
    add(item.killed);
    add(item.outcome == null ? -1 : item.outcome.kind().ordinal());
    if (item.step == InFlightItem.Step.SETTLED) {
      barrier(item.barrier);
    } else {
      add(item.barrier);
    }
    time(item.parkedUntil);
    time(item.commitAt);
    time(item.checkAt);
    time(item.spareUntil);
    time(item.reviewAt);
    add(item.splitting);
    add(item.opened);
    item.toPublish.forEach(each -> item(each.index()));
    add(item.doneInParts.size());
    add(item.awaitsPart);
    add(item.lingers);
    add(item.deliveries.size());
    item.deliveries.forEach(this::delivery);
  }

  void request(LedgerRequest request) {
    add(request.getClass().getSimpleName().hashCode());
    if (request instanceof LedgerRequest.OfHolder ofHolder) {
      epoch(ofHolder.epoch());
    }
    if (request instanceof LedgerRequest.Exchange exchange) {
      exchange
          .commits()
          .forEach(commit -> {
            grant(commit.grant());
            add(commit.attempt());
            add(commit.outcome().kind().ordinal());
          });
      exchange
          .claims()
          .forEach(claim -> {
            item(claim.index());
            add(claim.body() == null);
            add(claim.batch());
            add(claim.isolated());
            add(claim.pausable());
          });
    } else if (request instanceof LedgerRequest.CommitChunk commit) {
      grant(commit.chunk());
      commit.done().forEach(done -> item(done.grant().index()));
      add(99);
      commit.kept().forEach(this::item);
      add(commit.doneInParts());
    } else if (request instanceof LedgerRequest.Renew renew) {
      renew
          .held()
          .forEach(held -> {
            grant(held.grant());
            add(held.attempt());
            add(held.batch());
            add(held.live());
            add(held.pausable());
            add(held.extendMillis());
          });
      add(renew.complete());
      epoch(renew.epoch());
    } else if (request instanceof LedgerRequest.TakeItems take) {
      add(take.room().freeSlots());
      take.room().reserved().forEach(this::reservation);
      items(take.returned());
      items(take.added().stream().map(entry -> entry.item().index()).toList());
      items(take.delivered());
    } else if (request instanceof LedgerRequest.Release release) {
      release.grants().forEach(this::grant);
      add(release.started());
      add(release.excuse().isEmpty());
    }
  }
}
