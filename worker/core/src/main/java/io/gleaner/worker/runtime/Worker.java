package io.gleaner.worker.runtime;

import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.JobGoneException;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.queue.ItemConsumer;
import io.gleaner.queue.Lanes;
import io.gleaner.worker.handler.AttemptLogs;
import io.gleaner.worker.handler.FailedItem;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.Turns;
import io.gleaner.worker.handler.output.ResultMemory;
import io.gleaner.worker.state.AllocationLimits;
import io.gleaner.worker.state.MachineState;
import io.gleaner.worker.state.WorkerEffect;
import io.gleaner.worker.state.WorkerEvent;
import io.gleaner.worker.state.WorkerMachine;
import io.gleaner.worker.state.WorkerSettings;
import io.gleaner.worker.state.WorkerSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A worker's event loop. One thread passes events to the {@link WorkerMachine} and performs the
 * resulting effects. The queue is connected only after the Job has been opened, because the
 * connection's heartbeat interval depends on the Job's lease.
 */
public final class Worker {
  private static final Logger LOG = LoggerFactory.getLogger(Worker.class);

  /**
   * The number of polls to wait before warning about uncollected results. A collector that is
   * merely slower than the workers frees space within that time.
   */
  private static final int POLLS_BEFORE_WARNING = 10;

  /** A step that is later than this shows that the worker was not running. */
  private static final long MAX_LATENESS_MILLIS = 3_000;

  private final WorkerMachine machine;
  private final List<WorkerEvent> arrived = new ArrayList<>();
  private final Mailbox mailbox = new Mailbox(arrived::add);
  private final Ledger ledger;
  private final LedgerSender sender;
  private final Function<LedgerSpec, ItemConsumer> queue;
  private final Slots slots;
  private final FinalFailures failedItems;
  private final Handler handler;
  private final AttemptLogs logs;
  private final Consumer<Duration> guard;
  private final long warningDelayMillis;

  /** Written only by the worker's thread; other threads may read it. */
  private volatile MachineState state = MachineState.START;

  private ResultMemory memory = new ResultMemory();
  private final List<JobListener> listeners = new ArrayList<>();
  private boolean hasStartedItem;
  private Level exitLevel = Level.INFO;
  private Consumer<WorkerEffect.Discarded> discards = attempt -> {};
  private long wakeAt = Mailbox.now();

  /**
   * The time at which to warn about uncollected results, or null if the ledger has not reported any
   * since the last item started.
   */
  private @Nullable Long warnAt;

  private @Nullable ItemConsumer consumer;
  private @Nullable IsolationGate gate;
  private WorkerEffect.@Nullable Exit exit;
  private IntUnaryOperator slotLimit = IntUnaryOperator.identity();

  /**
   * Creates a worker, which does nothing until {@link #run} is called.
   *
   * @param firstSlot the slot number that handlers see for the first slot; the other slots are
   *     numbered consecutively
   * @param queue creates the Job's queue consumer, without starting it, once the Job's spec is
   *     known
   * @param guard receives, after each step, the time from now within which all handlers must be
   *     killed or paused, unless another step follows
   */
  public Worker(
      String job,
      WorkerSettings settings,
      int firstSlot,
      Ledger ledger,
      Function<LedgerSpec, ItemConsumer> queue,
      Handler handler,
      Consumer<Duration> guard) {
    this.machine = new WorkerMachine(settings);
    this.ledger = ledger;
    this.queue = queue;
    this.sender = new LedgerSender(ledger, mailbox);
    this.failedItems = new FinalFailures(job, settings.names(), this::announceFailure);
    this.slots =
        new Slots(
            job,
            settings.names(),
            firstSlot,
            settings.slots(),
            settings.chunks().limitMillis(),
            handler,
            mailbox);
    this.handler = handler;
    this.logs = handler.logs();
    this.guard = guard;
    this.warningDelayMillis = POLLS_BEFORE_WARNING * settings.pollMillis();
  }

  /**
   * Sets the function that says how many of a wanted number of slots fit on this machine, for when
   * the run is scaled up. Call it before {@link #run}.
   */
  public void limitSlots(IntUnaryOperator limit) {
    slotLimit = limit;
  }

  /** Adds someone to tell when the worker joins and leaves its Job. Call it before {@link #run}. */
  public void tell(JobListener told) {
    listeners.add(told);
  }

  /** Sets who is told of attempts that end without an outcome. Call it before {@link #run}. */
  public void reportDiscardsTo(Consumer<WorkerEffect.Discarded> reporter) {
    discards = reporter;
  }

  /** Makes the worker keep the limits of its allocation. Call it before {@link #run}. */
  public void limit(AllocationLimits limits) {
    mailbox.post(new WorkerEvent.Limited(limits));
  }

  /** Makes the worker take only items that it has room for. Call it before {@link #run}. */
  public void size(WorkerSize size) {
    mailbox.post(new WorkerEvent.Sized(size));
  }

  /**
   * Asks the worker to stop gracefully, giving running items {@code drainMillis} to finish. May be
   * called from any thread.
   */
  public void stop(long drainMillis) {
    mailbox.post(new WorkerEvent.StopAsked(drainMillis));
  }

  /**
   * Stops the worker like {@link #stop}, after another program has sent SIGTERM to its commands.
   * Items that fail from now on lose no attempt. May be called from any thread.
   */
  public void stopAfterSignal(long drainMillis) {
    mailbox.post(new WorkerEvent.CommandsSignalled(drainMillis));
  }

  /** Makes the worker take no new items while its run is away. May be called from any thread. */
  public void setOrphaned(boolean orphaned) {
    mailbox.post(new WorkerEvent.Orphaned(orphaned));
  }

  /**
   * Changes the number of slots. No running item is stopped for that, and a worker without slots
   * leaves once they have ended. May be called from any thread.
   */
  public void resize(int count) {
    mailbox.post(new WorkerEvent.Resized(count));
  }

  /** Returns how the slots have been used since the last call. May be called from any thread. */
  public SlotUse slotUse() {
    return slots.use();
  }

  /** Says that the items of other Jobs run in the same process. Call it before {@link #run}. */
  public IsolationGate shareProcess() {
    gate = new IsolationGate(mailbox);
    return gate;
  }

  /** Returns the handler, which the caller closes. */
  public Handler handler() {
    return handler;
  }

  /** Returns whether the worker is connected to its queue. May be called from any thread. */
  public boolean isConsuming() {
    return state.isQueueUp();
  }

  /**
   * Logs the worker's exit and the loss of its ledger only for debugging. The first is routine for
   * a turn, and its host reports the second once for all Jobs. Call it before {@link #run}.
   */
  public void logAsTurn() {
    mailbox.logDisconnectsAt(Level.DEBUG);
    exitLevel = Level.DEBUG;
  }

  /** Moves the end of the worker's allocation. May be called from any thread. */
  public void setTimeLeft(Duration left) {
    mailbox.post(new WorkerEvent.TimeLeft(left.toMillis()));
  }

  /** Begins or ends a planned absence of the worker's run. May be called from any thread. */
  public void setHandover(boolean underWay) {
    mailbox.post(new WorkerEvent.Handover(underWay));
  }

  /** Returns the time until the worker's last lease ends. May be called from any thread. */
  public Duration leaseLeft() {
    return Duration.ofMillis(state.leaseLeftMillis(Mailbox.now()));
  }

  /**
   * Processes items until the Job has ended, the worker is asked to stop, or a fatal error occurs.
   * Closes the queue connection; the caller must close the handler and the ledger.
   *
   * @throws GleanerException if the worker cannot continue
   */
  public WorkerEffect.Exit run() throws InterruptedException {
    ledger.subscribe(mailbox);
    WorkerSettings settings = machine.settings();
    ledger.subscribe(new ResizeListener(settings.id(), settings.slots(), slotLimit, mailbox));
    try {
      while (exit == null) {
        step();
      }
      return exit;
    } finally {
      disconnect();
      listeners.forEach(JobListener::leaving);
    }
  }

  /**
   * Starts no further handler, and closes the queue connection. {@link #run} does that, and its
   * thread may repeat it if an error has cut it short.
   */
  public void disconnect() {
    slots.close();
    if (consumer != null) {
      consumer.close();
    }
  }

  /**
   * Returns how many items this worker has committed as done. Call it after {@link #run} has
   * returned.
   */
  public long itemsDone() {
    return machine.describe(state).done();
  }

  /** Describes the worker as it is now. May be called from any thread. */
  public WorkerInfo info() {
    return machine.describe(state);
  }

  /**
   * Returns the number of items that have failed permanently here. May be called from any thread.
   */
  public long failedItems() {
    return state.dead();
  }

  /**
   * Prevents any further handler from starting, because the process is about to halt. May be called
   * from any thread.
   */
  public void stopStartingHandlers() {
    slots.close();
  }

  /**
   * Names the budget under which the handler's results wait, which this worker replenishes as it
   * commits them. Call it before {@link #run}.
   */
  public void replenish(ResultMemory budget) {
    memory = budget;
  }

  /**
   * Waits for an event or for the next scheduled time, and then runs one step of the state machine
   * with all events that have arrived.
   */
  private void step() throws InterruptedException {
    Runnable task = mailbox.next(wakeAt);
    long linger = task == null ? 0 : state.lingerMillis(machine.settings());
    if (linger > 0) {
      mailbox.linger(linger);
    }
    for (; task != null; task = mailbox.poll()) {
      task.run();
    }

    LeaseClock.SYSTEM.catchUp();
    long stepAt = Mailbox.now();
    if (stepAt - MAX_LATENESS_MILLIS > wakeAt) {
      arrived.add(0, new WorkerEvent.Overslept(stepAt - wakeAt));
    }
    List<WorkerEvent> events =
        arrived.isEmpty() ? List.of(new WorkerEvent.Tick()) : List.copyOf(arrived);
    arrived.clear();
    WorkerMachine.Next next = machine.next(state, events, stepAt);
    state = next.state();
    if (gate != null) {
      gate.follow(state);
    }
    wakeAt = Math.max(stepAt, next.wakeAt());
    LedgerSpec spec = state.spec();
    if (spec != null) {
      if (consumer == null) {
        join(spec);
      }
      // Set a deadline even if no item is running: idle stream handlers may live only while the
      // worker keeps taking steps.
      long now = Mailbox.now();
      long left = Math.max(0, state.guardDeadline(machine.settings().leases()) - now);
      guard.accept(Duration.ofMillis(Math.min(left, spec.shortLeaseMillis())));
      wakeAt = Math.min(wakeAt, now + spec.shortLeaseMillis() / 3);
    } else if (events.stream().anyMatch(Worker::showsNoJob)) {
      listeners.forEach(JobListener::waiting);
    }
    events.forEach(this::announceCommits);
    events.forEach(failedItems::announce);
    next.effects().forEach(this::carryOut);
    memory.recount(state::uncommittedBytes);
  }

  private void join(LedgerSpec spec) {
    handler.joined(state.uid());
    try {
      listeners.forEach(listener -> listener.joined(state.uid(), spec));
      if (state.jobHasEnded()) {
        listeners.forEach(JobListener::foundEnded);
      }
    } catch (GleanerException refusal) {
      // A registered worker would keep the user from deleting or updating the Job.
      ledger
          .send(new LedgerRequest.Leave(machine.settings().id()))
          .handle((reply, error) -> true)
          .toCompletableFuture()
          .join();
      throw refusal;
    }
    consumer = queue.apply(spec);
    consumer.start(mailbox);
  }

  private static boolean showsNoJob(WorkerEvent event) {
    return event instanceof WorkerEvent.Answered answered
        && answered.reply() instanceof LedgerReply.Absent;
  }

  private void carryOut(WorkerEffect effect) {
    LOG.trace("{}", effect);
    if (effect instanceof WorkerEffect.StartHandler) {
      noteStart();
    } else if (effect instanceof WorkerEffect.ApplySettings settings) {
      LedgerSpec spec = settings.spec();
      handler.acceptExitCodes(spec.retry().failures());
      handler.paceBy(spec.paced() ? new LedgerTurns(ledger, spec) : Turns.UNLIMITED);
    }
    if (slots.carryOut(effect)) {
      return;
    }
    switch (effect) {
      case WorkerEffect.Send send -> {
        if (mayEndAttempts(send.request())) {
          logs.flush();
        }
        if (commitsSuccess(send.request())) {
          listeners.forEach(JobListener::succeeding);
        }
        sender.send(withError(send.request()));
      }
      case WorkerEffect.Barrier barrier -> sender.barrier(barrier.number());
      case WorkerEffect.Discarded attempt -> discards.accept(attempt);
      case WorkerEffect.ResultsWait waiting -> warnOfUncollectedResults(waiting.bytes());
      case WorkerEffect.HostLeftOut _ ->
          LOG.warn(
              "Taking no more items for now, because they fail on this host and succeed elsewhere. If items may be retried, the host is tried again after growing pauses. To end a pause, stop all its workers and start them again.");
      case WorkerEffect.Exit leave -> leave(leave);
      default ->
          Objects.requireNonNull(consumer, "no queue yet")
              .withLanes(lanes -> carryOut(effect, lanes));
    }
  }

  private void noteStart() {
    warnAt = null;
    if (!hasStartedItem) {
      hasStartedItem = true;
      listeners.forEach(JobListener::working);
    }
  }

  /**
   * Adds the worker's error to a heartbeat, in which stuck attempts do not count as running. No
   * decision of the state machine depends on that.
   */
  private LedgerRequest withError(LedgerRequest request) {
    if (!(request instanceof LedgerRequest.Renew renew)) {
      return request;
    }
    List<String> stuck = handler.stuckAttempts();
    WorkerInfo worker = renew.worker().withFewerRunning(stuck.size());
    return Stream.concat(
            stuck.stream(),
            Stream.of(consumer == null ? "" : consumer.error(), DiskSpace.error(), sender.error()))
        .filter(error -> !error.isEmpty())
        .findFirst()
        .map(worker::withError)
        .map(info -> new LedgerRequest.Renew(info, renew.held(), renew.complete(), renew.epoch()))
        .orElse(renew);
  }

  private void announceCommits(WorkerEvent event) {
    if (!(event instanceof WorkerEvent.Answered answered
        && answered.reply() instanceof LedgerReply.Exchanged reply)) {
      return;
    }
    if (answered.request() instanceof LedgerRequest.Exchange exchange) {
      for (int i = 0; i < exchange.commits().size(); i++) {
        Commit commit = exchange.commits().get(i);
        CommitOutcome answer = reply.commits().get(i);
        if (commit.pauseMillis() > 0 && !(answer instanceof CommitOutcome.Refused)) {
          listeners.forEach(listener -> listener.pausing(commit, answer));
        }
        announceIfAccepted(List.of(commit), answer);
      }
    } else if (answered.request() instanceof LedgerRequest.CommitChunk chunk) {
      announceIfAccepted(chunk.done(), reply.commits().get(0));
    }
  }

  private void announceIfAccepted(List<Commit> commits, CommitOutcome answer) {
    if (!(answer instanceof CommitOutcome.Refused
        || answer instanceof CommitOutcome.NotSealed
        || answer instanceof CommitOutcome.PartMissing)) {
      listeners.forEach(listener -> listener.committed(commits));
    }
  }

  private void announceFailure(FailedItem item) {
    handler.itemFailed(item);
    listeners.forEach(JobListener::itemFailed);
  }

  private static boolean commitsSuccess(LedgerRequest request) {
    if (request instanceof LedgerRequest.Exchange exchange) {
      return exchange.commits().stream()
          .anyMatch(it -> it.outcome().kind() == AttemptOutcome.Kind.DONE);
    }
    return request instanceof LedgerRequest.CommitChunk chunk && !chunk.done().isEmpty();
  }

  /** Returns false for heartbeats and for claims alone, which need not wait for any log. */
  private static boolean mayEndAttempts(LedgerRequest request) {
    return request instanceof LedgerRequest.Exchange exchange
        ? !exchange.commits().isEmpty()
        : !(request instanceof LedgerRequest.Renew);
  }

  private void warnOfUncollectedResults(long waitingBytes) {
    if (warnAt == null) {
      warnAt = Mailbox.now() + warningDelayMillis;
    } else if (Mailbox.now() >= warnAt) {
      warnAt = Long.MAX_VALUE;
      LOG.warn(
          "Taking no more items: results of {} bytes wait to be collected, which is the Job's limit. Run 'gleaner results' to collect them.",
          waitingBytes);
    }
  }

  static void carryOut(WorkerEffect effect, Lanes to) {
    if (effect instanceof WorkerEffect.OpenLane open) {
      to.open(open.lane(), open.credit());
    } else if (effect instanceof WorkerEffect.CancelLane cancel) {
      to.cancel(cancel.lane());
    } else if (effect instanceof WorkerEffect.CloseLane close) {
      to.close(close.lane());
    } else if (effect instanceof WorkerEffect.Acknowledge acknowledge) {
      to.acknowledge(acknowledge.delivery());
    } else if (effect instanceof WorkerEffect.GiveBack giveBack) {
      to.giveBack(giveBack.delivery());
    } else if (effect instanceof WorkerEffect.Unpack unpack) {
      to.unpack(unpack.delivery(), unpack.items());
    } else if (effect instanceof WorkerEffect.SetAside setAside) {
      to.setAside(setAside.delivery(), setAside.why());
    }
  }

  private void leave(WorkerEffect.Exit leave) {
    LOG.atLevel(exitLevel).log("{}", leave.sentence());
    boolean deleted = leave.equals(WorkerEffect.Exit.JOB_DELETED);
    if (deleted || leave.equals(WorkerEffect.Exit.JOB_GONE)) {
      throw new JobGoneException(leave.sentence(), deleted);
    }
    if (leave.code() == ExitCode.ERROR) {
      throw GleanerException.permanent(leave.sentence());
    }
    if (leave.code() == ExitCode.USAGE) {
      throw GleanerException.configuration(leave.sentence());
    }
    exit = leave;
  }
}
