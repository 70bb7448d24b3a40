package io.gleaner.worker.state;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.Phase;
import io.gleaner.queue.QueueEvent;
import io.gleaner.worker.state.ModelWorker.Life;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Every move that a state of the model allows. */
// The ordinals only index the array of remaining faults.
@SuppressWarnings("EnumOrdinal")
final class Moves {
  /**
   * A transition from one state to the next.
   *
   * @param name describes the move in a trace
   * @param fault true for a fault; the Job must be able to end without such moves
   * @param world the resulting state
   */
  record Move(Supplier<String> name, boolean fault, World world) {}

  private final Model model;
  private final World from;
  private final List<Move> moves = new ArrayList<>();

  private Moves(Model model, World from) {
    this.model = model;
    this.from = from;
  }

  static List<Move> of(Model model, World from) {
    Moves moves = new Moves(model, from);
    if (moves.anyoneLeft()) {
      moves.ordinary();
    }
    moves.ofWorkers();
    moves.ofRedis();
    moves.ofFailover();
    moves.ofCoordinators();
    moves.ofBacklog();
    return moves.moves;
  }

  private void add(Supplier<String> name, Consumer<World> change) {
    World world = from.copy();
    change.accept(world);
    moves.add(new Move(name, false, world));
  }

  private void fault(ModelFault kind, Supplier<String> name, Consumer<World> change) {
    if (from.faults[kind.ordinal()] > 0) {
      World world = from.copy();
      world.faults[kind.ordinal()]--;
      change.accept(world);
      moves.add(new Move(name, true, world));
    }
  }

  private boolean anyoneLeft() {
    for (int w = 0; w < from.workers.length; w++) {
      Life life = from.workers[w].life();
      boolean there = life == Life.ALIVE || life == Life.FROZEN;
      if (there || model.coordinators.relaunches(from, w)) {
        return true;
      }
    }
    return model.setup.relaunch() && model.coordinators.retries(from);
  }

  private void ordinary() {
    for (int i = 0; i < from.fillers.length; i++) {
      int f = i;
      ModelFiller filler = from.fillers[f];
      if (filler.step() != ModelFiller.Step.FINISHED) {
        add(
            () -> "filler " + filler.name() + " " + filler.step(),
            world -> model.coordinators.fill(world, f));
      }
    }
    if (model.coordinators.retries(from)) {
      add(() -> "retrier " + from.retrier.step(), model.coordinators::retry);
    }
    for (World.Unpacked each : from.unpacking) {
      if (from.workers[each.worker()].running()) {
        add(
            () -> from.workers[each.worker()].id() + " publishes item " + each.items().get(0),
            world -> model.publishNext(world, each));
      }
    }
    for (int i = 0; i < from.workers.length; i++) {
      int w = i;
      ModelWorker worker = from.workers[w];
      if (worker.life() == Life.ALIVE || worker.life() == Life.FROZEN) {
        ordinaryOf(w, worker);
      } else if (model.coordinators.relaunches(from, w)) {
        add(
            () -> "another worker starts for " + worker.id(),
            world -> model.coordinators.relaunch(world, w));
      }
    }
    if (model.idle(from)) {
      add(() -> "time passes", model::passTime);
    }
  }

  private void ordinaryOf(int w, ModelWorker worker) {
    String id = worker.id();
    if (w == from.partitioned) {
      add(() -> id + " reaches the servers again", world -> Outages.heal(model, world));
    } else if (!worker.wire().isEmpty()) {
      add(() -> id + " ledger: " + worker.wire().get(0), world -> model.answer(world, w));
    }
    int lane = worker.laneWithCredit();
    if (!from.ready.isEmpty() && lane != 0) {
      add(() -> id + " gets item " + from.ready.get(0), world -> model.deliver(world, w, lane));
    }
    for (Grant grant : worker.handlers().keySet()) {
      add(
          () -> id + " handler ends " + grant,
          world -> model.endHandler(world, w, grant, ModelHosts.usualEnd(model.setup, world, w)));
      if (Chunk.is(grant.index()) && worker.life() == Life.ALIVE) {
        reviewsOf(w, worker, grant);
      }
    }
    if (worker.life() == Life.FROZEN) {
      add(() -> id + " thaws", world -> model.thaw(world, w));
      if (!worker.inbox().contains(new WorkerEvent.OfQueue(new QueueEvent.Down("")))
          && !worker.lanes().isEmpty()) {
        add(
            () -> id + " frozen, is dropped by the broker",
            world -> {
              Broker.loseQueue(world, w);
              model.happen(world, w, new WorkerEvent.OfQueue(new QueueEvent.Down("")));
            });
      }
    }
  }

  /** Adds what the slots may do with a running chunk at any time. */
  private void reviewsOf(int w, ModelWorker worker, Grant chunk) {
    int left = model.unreported(worker, chunk).size();
    int usable = model.slots(worker) - worker.handlers().size() + 1;
    for (int count = 1; count <= Math.min(left, usable); count++) {
      int running = count;
      add(
          () -> worker.id() + " splits " + chunk + ", of which " + running + " run",
          world -> model.splitChunk(world, w, chunk, running));
    }
    if (left > 1 && model.setup.finds() == 0) {
      fault(
          ModelFault.PART,
          () -> worker.id() + " finishes a part of " + chunk,
          world -> model.advanceChunk(world, w, chunk));
    }
  }

  private void ofWorkers() {
    if (from.ledger.workers.size() == from.workers.length) {
      fault(ModelFault.BAD_HOST, () -> "the first host breaks", world -> {});
    }
    fault(
        ModelFault.PAUSE, () -> "all workers are paused", world -> Outages.pauseAll(model, world));
    for (int i = 0; i < from.workers.length; i++) {
      if (from.workers[i].life() == Life.ALIVE) {
        ofAWorker(i, from.workers[i]);
      } else if (from.workers[i].life() == Life.CRASHED) {
        String id = from.workers[i].id();
        fault(
            ModelFault.REVOKE,
            () -> "the launcher revokes " + id,
            world -> model.ask(world, "u", new LedgerRequest.Revoke(0, id)));
        fault(
            ModelFault.GROW,
            () -> "the launcher promises a larger worker than " + id,
            world -> {
              model.ask(
                  world, "u", new LedgerRequest.Revoke(0, id, FailedAttempt.OUT_OF_MEMORY, false));
              model.ask(world, "u", ModelSizes.allowGrowth());
            });
      }
    }
  }

  private void ofFailover() {
    if (from.deposed) {
      add(
          () -> "the clients move to the new primary",
          world -> {
            world.deposed = false;
            model.restart(world, world.durable);
          });
      return;
    }
    for (ModelFault kind : List.of(ModelFault.FAILOVER, ModelFault.UNNOTICED_FAILOVER)) {
      fault(kind, () -> "a lagging replica is promoted", world -> world.deposed = true);
      fault(
          kind,
          () -> "a replica is promoted",
          world -> {
            model.sync(world);
            world.deposed = true;
          });
    }
  }

  private void ofRedis() {
    fault(
        ModelFault.ROLLBACK,
        () -> "Redis restarts, rolled back",
        world -> {
          model.restart(world, world.durable);
          EarlyExpiry.forget(world);
        });
    fault(ModelFault.ROLLBACK, () -> "Redis restarts", world -> model.restart(world, world.ledger));
    fault(ModelFault.RESTART, () -> "Redis restarts", world -> model.restart(world, world.ledger));
    fault(
        ModelFault.RESTART,
        () -> "Redis restarts, and a coordinator recovers the ledger",
        world -> {
          model.restart(world, world.ledger);
          model.ask(world, "u", new LedgerRequest.Recover(false));
        });
    fault(
        ModelFault.OLD_COPY,
        () -> "Redis comes back with an old copy",
        world -> {
          world.durable = world.older;
          world.oldCopy = true;
          model.restart(world, world.older);
        });
    fault(
        ModelFault.RUN_KILLED,
        () -> "the power fails, and the run is resumed",
        world -> model.coordinators.resume(world, world.durable));
    fault(
        ModelFault.RUN_KILLED,
        () -> "the run is killed and resumed",
        world -> model.coordinators.resume(world, world.ledger));
    fault(
        ModelFault.WRONGLY_ALONE,
        () -> "Redis restarts, and is recovered alone",
        world -> model.coordinators.recoverAlone(world, world.durable));
    fault(ModelFault.SYNC, () -> "Redis syncs", model::sync);
    for (long index : from.ledger.leases.keySet()) {
      fault(
          ModelFault.EARLY_EXPIRY,
          () -> "lease of item " + index + " ends early",
          world -> EarlyExpiry.of(world, index));
    }
    if (from.ledger.present() && from.ledger.total < 0) {
      fault(
          ModelFault.HASTY_SEAL,
          () -> "somebody seals",
          world ->
              model.ask(
                  world,
                  "u",
                  new LedgerRequest.Seal(world.ledger.leader.token(), model.setup.items())));
    }
  }

  private void ofCoordinators() {
    for (int i = 0; i < from.fillers.length; i++) {
      int f = i;
      ModelFiller filler = from.fillers[f];
      if (filler.step() == ModelFiller.Step.PUBLISH && model.setup.chunk() > 0) {
        fault(
            ModelFault.SLOW_INPUT,
            () -> "filler " + filler.name() + " publishes an item alone",
            world -> model.coordinators.fillSlowly(world, f));
      }
      if (filler.step() == ModelFiller.Step.OPEN) {
        fault(
            ModelFault.OTHER_INPUT,
            () -> "filler " + filler.name() + " has another input",
            world -> world.fillers[f] = filler.input("other"));
      }
      if (filler.step() == ModelFiller.Step.READ_AGAIN && !filler.wantsLead()) {
        fault(
            ModelFault.STALE_MARK,
            () -> "filler " + filler.name() + " does not read the Job again",
            world -> world.fillers[f] = filler.passed(model.setup.items()));
      }
      if (filler.step() != ModelFiller.Step.OPEN && filler.step() != ModelFiller.Step.FINISHED) {
        fault(
            ModelFault.FILLER_CRASH,
            () -> "filler " + filler.name() + " dies",
            world -> model.coordinators.replaceFiller(world, f));
      }
    }
    boolean retries = from.retrier.step() != ModelRetrier.Step.IDLE;
    if (retries) {
      fault(
          ModelFault.FILLER_CRASH,
          () -> "who retries dies",
          world -> world.retrier = ModelRetrier.IDLE);
    }
    LedgerState ledger = from.ledger;
    if (ledger.leader.token() != 0 && from.now < ledger.leader.until()) {
      fault(ModelFault.LEAD_LOST, () -> "the lead ends early", EarlyExpiry::ofTheLead);
    }
    boolean worthIt =
        !ledger.dead.isEmpty() || !ledger.cancelling.isEmpty() || ledger.phase == Phase.FAILED;
    if (worthIt && !retries) {
      fault(
          ModelFault.RETRY,
          () -> "somebody asks for a retry",
          world ->
              world.retrier = ModelRetrier.started("r" + ++world.started, ModelRetrier.Step.RETRY));
    }
    if (ledger.present() && !ledger.phase.terminal()) {
      fault(
          ModelFault.FAIL,
          () -> "a coordinator fails the Job",
          world -> model.ask(world, "u", new LedgerRequest.Fail(0, "ItemsLost")));
    }
    if (from.durable.phase.terminal() && ledger.phase.terminal()) {
      fault(ModelFault.DELETE, () -> "somebody deletes the Job", model.coordinators::delete);
    }
    if (ledger.present() && !ledger.suspended && !ledger.phase.terminal()) {
      fault(
          ModelFault.SUSPEND,
          () -> "somebody suspends",
          world -> model.ask(world, "u", new LedgerRequest.Suspend(0, true)));
    }
    if (ledger.present() && !ledger.suspended && !ledger.draining && !ledger.phase.terminal()) {
      fault(
          ModelFault.DRAIN,
          () -> "somebody drains the Job",
          world -> model.ask(world, "u", new LedgerRequest.Drain(0)));
    }
    for (long index = 0; index < Math.max(ledger.mark, ledger.total); index++) {
      LedgerRequest cancel = new LedgerRequest.Cancel(List.of(index));
      if (!ledger.phase.terminal() && !ledger.terminal(index)) {
        fault(
            ModelFault.CANCEL,
            () -> "somebody sends " + cancel,
            world -> model.ask(world, "u", cancel));
      }
    }
    for (long index : ledger.cancelling) {
      LedgerRequest bury =
          new LedgerRequest.BuryCancelled(0, List.of(new WorkItem(index, Bytes.EMPTY)));
      fault(
          ModelFault.BURY,
          () -> "the leader buries item " + index,
          world -> model.ask(world, "u", bury));
    }
    if (ledger.suspended || ledger.draining) {
      fault(
          ModelFault.RESUME,
          () -> "somebody resumes",
          world -> model.ask(world, "u", new LedgerRequest.Suspend(0, false)));
    }
  }

  private void ofBacklog() {
    ModelSizes sizes = model.setup.sizes();
    if (sizes == null || !anyoneLeft() || from.ledger.phase.terminal()) {
      return;
    }
    fault(
        ModelFault.FEED,
        () -> "the leader feeds the backlog",
        world -> model.ask(world, "u", sizes.feed(world.ledger.mark)));
    if (!from.ledger.found.isEmpty()) {
      Consumer<World> barrier = model::sync;
      Consumer<World> feed = world -> model.ask(world, "u", sizes.feedFound(world.ledger));
      fault(ModelFault.FEED_FOUND, () -> "the leader feeds found items", barrier.andThen(feed));
      fault(ModelFault.HASTY_FEED, () -> "the leader feeds found items without a barrier", feed);
    }
    for (long index : from.ledger.backlog.keySet()) {
      Supplier<String> name = () -> "the leader buries item " + index + " as unfit";
      Consumer<World> bury = world -> model.ask(world, "u", ModelSizes.bury(index));
      fault(ModelFault.MISJUDGE, name, bury);
      if (model.setup.times(ModelFault.FEED) > 0 && sizes.unfit(from).contains(index)) {
        add(name, bury);
      }
    }
  }

  private void ofAWorker(int w, ModelWorker worker) {
    fault(ModelFault.CRASH, () -> worker.id() + " dies", world -> model.crash(world, w));
    fault(
        ModelFault.PARTITION,
        () -> worker.id() + " is cut off",
        world -> Outages.partition(model, world, w));
    fault(
        ModelFault.FREEZE,
        () -> worker.id() + " freezes",
        world -> world.workers[w] = world.workers[w].life(Life.FROZEN));
    if (!worker.wire().isEmpty()) {
      fault(
          ModelFault.CRASH,
          () -> worker.id() + " dies after " + worker.wire().get(0),
          world -> {
            model.loseAnswer(world, w);
            model.crash(world, w);
          });
      fault(
          ModelFault.CUT,
          () -> worker.id() + " does not hear of " + worker.wire().get(0),
          world -> model.loseAnswer(world, w));
    }
    for (int lane : worker.lanes().keySet()) {
      if (worker.unacked().keySet().stream().anyMatch(id -> id.lane() == lane)) {
        fault(
            ModelFault.REDELIVERY,
            () -> worker.id() + " loses lane " + lane,
            world -> {
              Broker.loseLane(world, w, lane);
              model.happen(world, w, new WorkerEvent.OfQueue(new QueueEvent.LaneLost(lane, "")));
            });
      }
    }
    for (Grant grant : worker.handlers().keySet()) {
      fault(
          ModelFault.FAILURE,
          () -> worker.id() + " handler fails " + grant,
          world -> model.endHandler(world, w, grant, AttemptOutcome.Kind.FAILED));
      fault(
          ModelFault.HOST_FAILURE,
          () -> worker.id() + " cannot prepare " + grant,
          world -> model.endHandler(world, w, grant, AttemptOutcome.Kind.HOST_FAILED));
      fault(
          ModelFault.REFUND,
          () -> worker.id() + " handler fails blamelessly " + grant,
          world -> model.endHandler(world, w, grant, AttemptOutcome.Kind.REFUNDED));
      fault(
          ModelFault.CHECKPOINT,
          () -> worker.id() + " handler saves and stops " + grant,
          world -> model.endHandler(world, w, grant, AttemptOutcome.Kind.CHECKPOINTED));
    }
    fault(
        ModelFault.EXCUSE,
        () -> "a coordinator excuses " + worker.id(),
        world -> model.ask(world, "u", new LedgerRequest.Excuse(0, worker.id(), "preempted")));
    int slots = model.slots(worker);
    for (int wanted : new TreeSet<>(List.of(0, Math.max(0, slots - 1), slots + 1))) {
      fault(
          ModelFault.SCALE,
          () -> worker.id() + " is resized to " + wanted,
          world -> model.happen(world, w, new WorkerEvent.Resized(wanted)));
    }
    if (worker.state().lifetime.stopAt() == MachineState.NEVER) {
      fault(
          ModelFault.STOP,
          () -> worker.id() + " is asked to stop",
          world -> model.happen(world, w, new WorkerEvent.StopAsked(Model.GRID)));
    }
  }
}
