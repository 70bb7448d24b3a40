package io.gleaner.worker.state;

import io.gleaner.item.AttemptId;
import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.LargeOutput;
import io.gleaner.item.OutputFile;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Checkpoint;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerRules;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.RedisInstance;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.QueueEvent;
import io.gleaner.retry.RetryPolicy;
import io.gleaner.worker.state.WorkerEvent.ItemOutcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/**
 * Connects the real worker state machines to the models of the ledger, the queue and the
 * coordinators. It delivers the workers' events and carries out their effects.
 */
final class Model {
  static final long LEASE = 15;
  static final long MAX_LEASE = 25;

  /** Time moves in steps of a heartbeat interval. */
  static final long GRID = LEASE / 3;

  /** Every handler of the model reports a success when it is told to stop. */
  private static final AttemptOutcome STOPPED = outcome(AttemptOutcome.Kind.DONE).discarded();

  final Setup setup;
  final LedgerSpec spec;
  final Coordinators coordinators = new Coordinators(this);
  private final LedgerRules ledgerRules;
  private final @Nullable WorkerRule removed;
  private final boolean handlersDieWithWorker;

  /** The number of items after which a worker exits. */
  final long maxItems;

  Model(
      Setup setup,
      LedgerRules ledgerRules,
      @Nullable WorkerRule removed,
      boolean handlersDieWithWorker) {
    this(setup, ledgerRules, removed, handlersDieWithWorker, WorkerSettings.UNLIMITED);
  }

  private Model(
      Setup setup,
      LedgerRules ledgerRules,
      @Nullable WorkerRule removed,
      boolean handlersDieWithWorker,
      long maxItems) {
    this.maxItems = maxItems;
    this.setup = setup;
    // The Job tolerates any number of dead letters, so that it can always complete.
    this.spec =
        new LedgerSpec(
            "",
            LEASE,
            new RetryPolicy(setup.maxAttempts(), 0, 0),
            LedgerSpec.UNSET,
            setup.all(),
            setup.deadline() == 0 ? LedgerSpec.UNSET : setup.deadline(),
            LedgerSpec.UNSET,
            setup.speculate(),
            setup.chunk(),
            1_000 * setup.step());
    this.ledgerRules = ledgerRules;
    this.removed = removed;
    this.handlersDieWithWorker = handlersDieWithWorker;
  }

  /** Returns a model that follows every rule. */
  static Model whole(Setup setup) {
    return new Model(setup, LedgerRules.whole(), null, true);
  }

  /** Returns a model that follows every rule, and whose workers exit after this many items. */
  static Model sharing(Setup setup, long maxItems) {
    return new Model(setup, LedgerRules.whole(), null, true, maxItems);
  }

  /** The state that the exploration starts from. */
  // The ordinals only index the array of remaining faults.
  @SuppressWarnings("EnumOrdinal")
  World start() {
    ModelWorker[] workers = new ModelWorker[setup.workers()];
    for (int w = 0; w < workers.length; w++) {
      workers[w] = ModelWorker.named(String.valueOf((char) ('a' + w)), setup);
    }
    ModelFiller[] fillers = new ModelFiller[setup.fillers()];
    for (int f = 0; f < fillers.length; f++) {
      fillers[f] = ModelFiller.named("f" + f);
    }
    int[] budget = new int[ModelFault.values().length];
    setup.faults().forEach((fault, times) -> budget[fault.ordinal()] = times);
    World world = new World(workers, fillers, budget);
    world.returnsFirst = setup.embedded();
    // The backlog ends a wait for another host by setting it to now, and 0 means no wait.
    world.now = setup.sizes() == null ? 0 : GRID;
    for (int w = 0; w < workers.length; w++) {
      launch(world, w);
    }
    while (setup.filled() && world.fillers[0].step() != ModelFiller.Step.FINISHED) {
      coordinators.fill(world, 0);
    }
    ModelHosts.begin(setup, world);
    return world;
  }

  /** Gives a new worker its first events. */
  void launch(World world, int w) {
    ModelSizes sizes = setup.sizes();
    if (sizes != null) {
      happen(world, w, new WorkerEvent.Sized(sizes.ofWorker(w)));
    }
    happen(world, w, new WorkerEvent.OfQueue(new QueueEvent.Up()));
  }

  private WorkerMachine.Next next(int w, ModelWorker worker, List<WorkerEvent> events, long now) {
    // With a limit of 1, a single parked delivery keeps the worker from taking another.
    int parked = removed == WorkerRule.PARKING_TAKES_NO_SLOT ? 1 : 10;
    ModelSizes sizes = setup.sizes();
    WorkerSettings settings =
        new WorkerSettings(
            worker.id(),
            ModelHosts.nameOf(setup, w),
            0,
            "",
            setup.slots(),
            3,
            sizes == null ? parked : sizes.maxParked(),
            maxItems,
            GRID,
            setup.ahead(),
            GRID,
            setup.leases(),
            /* keepsItems= */ false);
    return removed == null
        ? new WorkerMachine(settings).next(worker.state(), events, now)
        : new WorkerWithout(removed, settings).next(worker.state(), events, now);
  }

  LedgerReply ask(World world, String uid, LedgerRequest request) {
    LedgerState before = world.ledger;
    RedisInstance server = new RedisInstance(world.runId(), world.now * 1_000 + ++world.asked);
    LedgerRules.Applied applied = ledgerRules.apply(before, uid, request, server);
    world.ledger = applied.state();
    if (applied.reply() instanceof LedgerReply.Exchanged exchanged
        && request instanceof LedgerRequest.Exchange exchange) {
      ProtocolInvariants.commits(world, before, exchange, exchanged);
      StreamInvariants.commits(world, exchange, exchanged);
      ProtocolInvariants.inTime(this, world, exchanged);
      ProtocolInvariants.startsNothingUnwanted(this, world, before, exchange, exchanged);
      Attempts.exchanged(this, world, exchange, exchanged);
      Backups.exchanged(world, before, exchange, exchanged);
    } else if (applied.reply() instanceof LedgerReply.Exchanged exchanged
        && request instanceof LedgerRequest.CommitChunk commit) {
      ProtocolInvariants.commits(this, world, before, commit, exchanged);
      StreamInvariants.commits(world, commit, exchanged);
      Attempts.exchanged(this, world, commit, exchanged);
    } else if (applied.reply() instanceof LedgerReply.Retrying retrying) {
      world.retried = world.retried.plusAll(retrying.indexes());
    } else if (applied.reply() instanceof LedgerReply.Released
        && request instanceof LedgerRequest.Release release) {
      Attempts.released(this, world, release);
    } else if (applied.reply() instanceof LedgerReply.Sought sought && sought.found()) {
      world.sought = world.sought.plus(sought.index());
      for (int w = 0; w < world.workers.length; w++) {
        happen(world, w, new WorkerEvent.Straggler(sought.index()));
      }
    }
    ProtocolInvariants.drained(this, world, before, request);
    Restarts.answered(this, world, request, applied.reply());
    Backups.supersede(this, world);
    ModelHosts.check(setup, world);
    world.offered |= applied.offered();
    return applied.reply();
  }

  /** Makes the current ledger durable, unless a replica has taken over without it. */
  void sync(World world) {
    if (world.deposed) {
      return;
    }
    if (setup.times(ModelFault.OLD_COPY) > 0 && !world.ledger.equals(world.durable)) {
      world.older = world.durable;
    }
    world.durable = world.ledger;
  }

  /** Returns true if barriers fail because a replica has been promoted. */
  boolean voidsBarriers(World world) {
    return world.deposed && setup.times(ModelFault.UNNOTICED_FAILOVER) == 0;
  }

  /** Lets the ledger answer a worker's oldest pending request or barrier. */
  void answer(World world, int w) {
    ModelWorker worker = world.workers[w];
    ModelWorker.Op op = worker.wire().get(0);
    worker = worker.wire(worker.wire().minus(0));
    WorkerEvent event;
    if (op.request() == null) {
      event = barrier(world, worker, op.barrier());
      worker = worker.fresh(false);
    } else {
      LedgerReply reply = ask(world, worker.state().session.uid(), op.request());
      if (reply instanceof LedgerReply.Left) {
        worker = worker.verdict(ProtocolInvariants.verdict(this, world));
      } else if (reply instanceof LedgerReply.Absent) {
        worker = worker.verdict(world.deleted);
      }
      event = new WorkerEvent.Answered(op.request(), reply, op.sentAt());
    }
    world.workers[w] = worker;
    happen(world, w, event);
    if (world.offered) {
      world.offered = false;
      for (int each = 0; each < world.workers.length; each++) {
        if (!world.workers[each].inbox().contains(new WorkerEvent.Offered())) {
          happen(world, each, new WorkerEvent.Offered());
        }
      }
    }
  }

  private WorkerEvent barrier(World world, ModelWorker worker, long number) {
    if (worker.fresh() || voidsBarriers(world)) {
      return new WorkerEvent.BarrierBroken(number);
    }
    sync(world);
    return new WorkerEvent.BarrierPassed(number);
  }

  /**
   * Applies a worker's oldest pending request, but breaks the connection before the reply arrives.
   * The worker will send the request again, unless it is a heartbeat.
   */
  void loseAnswer(World world, int w) {
    ModelWorker worker = world.workers[w];
    ModelWorker.Op op = worker.wire().get(0);
    if (op.request() != null) {
      ask(world, worker.state().session.uid(), op.request());
    }
    world.workers[w] = worker.fresh(true);
    if (op.request() instanceof LedgerRequest.Renew renew) {
      world.workers[w] = world.workers[w].wire(worker.wire().minus(0));
      happen(world, w, new WorkerEvent.Unanswered(renew));
    }
  }

  /** An event reaches a worker, or waits for it while it is frozen. */
  void happen(World world, int w, WorkerEvent event) {
    ModelWorker worker = world.workers[w];
    if (worker.life() == ModelWorker.Life.FROZEN) {
      world.workers[w] = worker.inbox(worker.inbox().plus(event));
    } else if (worker.life() == ModelWorker.Life.ALIVE) {
      step(world, w, List.of(event));
    }
  }

  private void step(World world, int w, List<WorkerEvent> events) {
    ModelWorker worker = world.workers[w];
    WorkerMachine.Next next = next(w, worker, events, world.now);
    world.workers[w] = worker.step(next.state(), next.wakeAt());
    next.effects().stream().filter(e -> !stops(e)).forEach(e -> carryOut(world, w, e));
    // Stopping a handler causes another step, so all other effects must be carried out first.
    next.effects().stream().filter(Model::stops).forEach(e -> carryOut(world, w, e));
  }

  private static boolean stops(WorkerEffect effect) {
    return effect instanceof WorkerEffect.StopHandler
        || effect instanceof WorkerEffect.SplitChunk
        || effect instanceof WorkerEffect.WithdrawHandlers;
  }

  private void carryOut(World world, int w, WorkerEffect effect) {
    ModelWorker worker = world.workers[w];
    if (effect instanceof WorkerEffect.Send send) {
      ProtocolInvariants.sent(world, send.request());
      world.workers[w] = worker.sending(new ModelWorker.Op(send.request(), 0, world.now));
    } else if (effect instanceof WorkerEffect.Barrier barrier) {
      world.workers[w] = worker.sending(new ModelWorker.Op(null, barrier.number(), world.now));
    } else if (effect instanceof WorkerEffect.OpenLane open) {
      Broker.open(world, w, open);
    } else if (effect instanceof WorkerEffect.CancelLane cancel) {
      Broker.cancel(world, w, cancel.lane());
    } else if (effect instanceof WorkerEffect.CloseLane close) {
      Broker.loseLane(world, w, close.lane());
    } else if (effect instanceof WorkerEffect.Acknowledge acknowledge) {
      Broker.acknowledge(this, world, w, acknowledge.delivery());
    } else if (effect instanceof WorkerEffect.GiveBack giveBack) {
      Broker.giveBack(world, w, giveBack.delivery());
    } else if (effect instanceof WorkerEffect.StartHandler start) {
      ModelWorker.Queued last = new ModelWorker.Queued(start.grant(), start.startBy());
      world.workers[w] = worker.queued(worker.queued().plus(last));
      startNext(world, w);
    } else if (effect instanceof WorkerEffect.Resize) {
      startNext(world, w);
    } else if (effect instanceof WorkerEffect.WithdrawHandlers) {
      world.workers[w] = worker.queued(TreePVector.empty());
      worker.queued().forEach(each -> notStarted(world, w, each.grant()));
    } else if (effect instanceof WorkerEffect.Unpack unpack) {
      Broker.unpack(world, w, unpack);
    } else if (effect instanceof WorkerEffect.SplitChunk split) {
      splitChunk(world, w, split.chunk(), 1);
    } else if (effect instanceof WorkerEffect.StopHandler stop) {
      Restarts.handlerStopped(this, world, stop.grant());
      stopHandler(world, w, stop.grant());
    } else if (effect instanceof WorkerEffect.Exit exit) {
      world.workers[w] = worker.life(ModelWorker.Life.LEFT);
      Broker.loseQueue(world, w);
      ProtocolInvariants.exited(world, w, exit);
    }
  }

  private void stopHandler(World world, int w, Grant grant) {
    ModelWorker worker = world.workers[w];
    for (ModelWorker.Queued each : worker.queued()) {
      if (each.grant().equals(grant)) {
        world.workers[w] = worker.queued(worker.queued().minus(each));
        notStarted(world, w, grant);
        return;
      }
    }
    endHandler(world, w, grant, STOPPED);
  }

  /** Returns true for the outcome of a handler that was stopped before it had finished. */
  static boolean wasStopped(AttemptOutcome outcome) {
    return outcome.error().equals(STOPPED.error());
  }

  private static AttemptOutcome outcome(AttemptOutcome.Kind kind) {
    return new AttemptOutcome(kind, 0, Bytes.EMPTY, "", "", 0, 0, List.of(), OutputFile.NONE);
  }

  /** Splits a chunk: this many of its next items keep running, and the others never start. */
  void splitChunk(World world, int w, Grant chunk, int running) {
    ModelWorker worker = world.workers[w];
    Long generation = worker.handlers().get(chunk);
    if (generation == null) {
      stopHandler(world, w, chunk);
      return;
    }
    List<Long> kept = unreported(worker, chunk).subList(0, running);
    worker = worker.handlers(worker.handlers().minus(chunk));
    for (long index : kept) {
      worker = worker.handlers(worker.handlers().plus(new Grant(index, chunk.token()), generation));
    }
    world.workers[w] = worker;
    happen(world, w, new WorkerEvent.ChunkEnded(chunk, List.of(), kept, 0));
  }

  /** The next item of a chunk succeeds, and is reported while the chunk goes on. */
  void advanceChunk(World world, int w, Grant chunk) {
    long index = unreported(world.workers[w], chunk).get(0);
    ItemOutcome done = success(new Grant(index, chunk.token()), Checkpoint.NONE);
    happen(world, w, new WorkerEvent.ChunkAdvanced(chunk, List.of(done), 0));
  }

  /** Returns the items of a grant, without those that the worker has committed in parts. */
  List<Long> unreported(ModelWorker worker, Grant grant) {
    InFlightItem held = worker.state().items.get(grant, InFlightItem.Step.RUNNING);
    List<Long> reported = held == null ? List.of() : held.doneInParts;
    return items(grant.index()).stream().filter(index -> !reported.contains(index)).toList();
  }

  private void notStarted(World world, int w, Grant grant) {
    happen(world, w, new WorkerEvent.HandlerNotStarted(grant));
  }

  /** Returns how many handlers a worker may run now. */
  int slots(ModelWorker worker) {
    return worker.state().workload.slots(setup.slots());
  }

  /**
   * Starts waiting handlers in free slots. As in the runtime, this takes no step of the machine.
   */
  private void startNext(World world, int w) {
    while (!world.workers[w].queued().isEmpty()
        && world.workers[w].handlers().size() < slots(world.workers[w])) {
      ModelWorker worker = world.workers[w];
      ModelWorker.Queued first = worker.queued().get(0);
      worker = worker.queued(worker.queued().minus(0));
      if (world.now < first.startBy()) {
        ProtocolInvariants.started(world, first.grant());
        long generation = world.ledger.generation;
        world.workers[w] = worker.handlers(worker.handlers().plus(first.grant(), generation));
      } else {
        world.workers[w] = worker;
        notStarted(world, w, first.grant());
      }
    }
  }

  void endHandler(World world, int w, Grant grant, AttemptOutcome.Kind kind) {
    endHandler(world, w, grant, outcome(kind));
  }

  private void endHandler(World world, int w, Grant grant, AttemptOutcome bare) {
    AttemptOutcome.Kind kind = bare.kind();
    ModelWorker worker = world.workers[w];
    if (worker.handlers().containsKey(grant)) {
      world.workers[w] = worker.handlers(worker.handlers().minus(grant));
      List<Long> items = unreported(worker, grant);
      boolean finds = kind == AttemptOutcome.Kind.DONE && items.get(0) == 0;
      List<Bytes> found = Collections.nCopies(finds ? setup.finds() : 0, Bytes.EMPTY);
      AttemptOutcome outcome =
          bare.finding(found)
              .leaving(
                  kind == AttemptOutcome.Kind.CHECKPOINTED ? Checkpoint.CHANGED : Checkpoint.NONE)
              .withOutput(Bytes.EMPTY, output(new Grant(items.get(0), grant.token())));
      if (worker.running()) {
        startNext(world, w);
      }
      happen(
          world,
          w,
          Chunk.is(grant.index())
              ? new WorkerEvent.ChunkEnded(grant, outcomes(grant, items, outcome), List.of(), 0)
              : new WorkerEvent.HandlerEnded(grant, outcome, 0));
    }
  }

  /** Returns the outcomes of a chunk. In the model, only its first item can fail. */
  private static List<ItemOutcome> outcomes(Grant chunk, List<Long> items, AttemptOutcome first) {
    List<ItemOutcome> outcomes = new ArrayList<>();
    outcomes.add(new ItemOutcome(new WorkItem(items.get(0), Bytes.EMPTY), first));
    for (long index : items.subList(1, items.size())) {
      outcomes.add(success(new Grant(index, chunk.token()), first.checkpoint()));
    }
    return outcomes;
  }

  private static ItemOutcome success(Grant own, Checkpoint checkpoint) {
    return new ItemOutcome(
        new WorkItem(own.index(), Bytes.EMPTY),
        outcome(AttemptOutcome.Kind.DONE).leaving(checkpoint).withOutput(Bytes.EMPTY, output(own)));
  }

  /** Returns the stream that an attempt has stored when its handler ends. */
  static LargeOutput output(Grant grant) {
    AttemptId attempt = new AttemptId(grant.index(), grant.token());
    return new LargeOutput(attempt.name(LargeOutput.KIND, "stdout"), 1);
  }

  void deliver(World world, int w, int lane) {
    Delivery delivery = Broker.deliver(world, w, lane, setup.chunk());
    happen(world, w, new WorkerEvent.OfQueue(new QueueEvent.Delivered(delivery)));
  }

  /** A worker publishes one more item of a chunk that it unpacks. */
  void publishNext(World world, World.Unpacked next) {
    if (Broker.publishNext(this, world, next)) {
      happen(
          world,
          next.worker(),
          new WorkerEvent.OfQueue(new QueueEvent.Settled(next.delivery(), "")));
    }
  }

  /** Returns the indexes of a chunk's items, or the given index if it is that of a single item. */
  List<Long> items(long index) {
    if (!Chunk.is(index)) {
      return List.of(index);
    }
    long first = Chunk.first(index, setup.chunk());
    return LongStream.range(first, first + setup.chunk()).boxed().toList();
  }

  void crash(World world, int w) {
    world.workers[w] =
        world
            .workers[w]
            .life(ModelWorker.Life.CRASHED)
            .wire(TreePVector.empty())
            .inbox(TreePVector.empty())
            .queued(TreePVector.empty());
    Broker.loseQueue(world, w);
    if (handlersDieWithWorker) {
      world.workers[w] = world.workers[w].handlers(TreePMap.empty());
    }
  }

  void thaw(World world, int w) {
    boolean dropped =
        world.workers[w].inbox().contains(new WorkerEvent.OfQueue(new QueueEvent.Down("")));
    // A slot that has become free may start its next handler before the machine takes a step.
    startNext(world, w);
    if (setup.ahead() > 0) {
      // The worker handles all events that arrived during the freeze in one step.
      List<WorkerEvent> events = List.copyOf(world.workers[w].inbox());
      world.workers[w] = world.workers[w].inbox(TreePVector.empty()).life(ModelWorker.Life.ALIVE);
      step(world, w, events);
    }
    while (!world.workers[w].inbox().isEmpty()
        && world.workers[w].life() != ModelWorker.Life.LEFT) {
      ModelWorker worker = world.workers[w];
      WorkerEvent event = worker.inbox().get(0);
      world.workers[w] = worker.inbox(worker.inbox().minus(0)).life(ModelWorker.Life.ALIVE);
      happen(world, w, event);
    }
    if (world.workers[w].life() == ModelWorker.Life.FROZEN) {
      world.workers[w] = world.workers[w].life(ModelWorker.Life.ALIVE);
    }
    happen(
        world, w, dropped ? new WorkerEvent.OfQueue(new QueueEvent.Up()) : new WorkerEvent.Tick());
  }

  /** Restarts Redis with the given ledger, which breaks every connection. */
  void restart(World world, LedgerState with) {
    world.ledger = with;
    world.run++;
    for (int w = 0; w < world.workers.length; w++) {
      world.workers[w] = world.workers[w].fresh(true);
    }
    for (int f = 0; f < world.fillers.length; f++) {
      world.fillers[f] = world.fillers[f].fresh(true);
    }
    world.retrier = world.retrier.fresh(true);
  }

  void passTime(World world) {
    world.now = (world.now / GRID + 1) * GRID;
    world.asked = 0;
    for (int w = 0; w < world.workers.length; w++) {
      ModelWorker worker = world.workers[w];
      if (worker.running() && worker.wakeAt() <= world.now) {
        happen(world, w, new WorkerEvent.Tick());
      }
    }
  }

  /**
   * Returns true if time may pass: no coordinator can act, and no running, connected worker awaits
   * a reply, a delivery or a publish.
   */
  boolean idle(World world) {
    if (world.unpacking.stream().anyMatch(each -> world.workers[each.worker()].running())) {
      return false;
    }
    for (int w = 0; w < world.workers.length; w++) {
      ModelWorker worker = world.workers[w];
      boolean deliverable = !world.ready.isEmpty() && worker.laneWithCredit() != 0;
      if (worker.running() && w != world.partitioned && (!worker.wire().isEmpty() || deliverable)) {
        return false;
      }
    }
    return coordinators.idle(world);
  }

  /** Returns true if every item is terminal and the Job is complete. */
  boolean complete(LedgerState ledger) {
    // An item that has failed for good finds nothing.
    long total = ledger.done.contains(0L) ? setup.all() : setup.items();
    boolean every = ledger.total == total;
    for (long index = 0; index < total; index++) {
      every &= ledger.terminal(index);
    }
    return every && ledger.phase == Phase.COMPLETE;
  }
}
