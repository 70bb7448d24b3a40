package io.gleaner.worker.setup;

import io.gleaner.config.LocalWorkers;
import io.gleaner.config.SizeLimits;
import io.gleaner.disk.AttemptFolder;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.Needs;
import io.gleaner.item.Size;
import io.gleaner.item.WorkItem;
import io.gleaner.itemlog.FeedSink;
import io.gleaner.itemlog.LogFolder;
import io.gleaner.itemlog.LogSink;
import io.gleaner.itemlog.LogWriter;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerParameters;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.notation.JobName;
import io.gleaner.platform.ExpectedVariables;
import io.gleaner.platform.OperatingSystem;
import io.gleaner.platform.ThisHost;
import io.gleaner.queue.ItemConsumer;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.queue.amqp.AmqpItemConsumer;
import io.gleaner.queue.redis.RedisItemConsumer;
import io.gleaner.reconnect.ServerWait;
import io.gleaner.resources.Capacity;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.ItemResources.Resource;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemNeeds;
import io.gleaner.settings.JobSettings;
import io.gleaner.worker.checkpoint.InputVersions;
import io.gleaner.worker.handler.AttemptStreams;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.handler.output.ResultMemory;
import io.gleaner.worker.itemlog.LogShipper;
import io.gleaner.worker.runtime.JobListener;
import io.gleaner.worker.runtime.Worker;
import io.gleaner.worker.scratch.LeftFiles;
import io.gleaner.worker.scratch.ScratchFolders;
import io.gleaner.worker.state.AllocationLimits;
import io.gleaner.worker.state.LeaseTerms;
import io.gleaner.worker.state.WorkerSettings;
import io.gleaner.worker.state.WorkerSize;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sets up and runs one worker, from connecting to the servers to closing everything. The worker may
 * have its own process or run on a thread of another program.
 *
 * @param maxItems see {@link WorkerSettings}
 * @param batchMillis see {@link WorkerSettings}
 */
public record WorkerRun(
    WorkerIdentity who,
    WorkerPlace place,
    HandlerSettings handling,
    List<Bytes> command,
    HandlerChoice handler,
    long maxItems,
    long batchMillis) {

  /**
   * How long a launched worker tries to connect to an overloaded ledger. Its failure would count
   * towards the Job's back-off limit.
   */
  private static final Duration OVERLOAD_WAIT = Duration.ofMinutes(5);

  /** The caller's code that runs a worker once it has been set up. */
  @FunctionalInterface
  public interface Work {
    /** Runs the worker until it ends, and returns the exit code. */
    ExitCode with(Worker worker, Handler handler, RedisLedger ledger) throws InterruptedException;
  }

  /** Returns a worker run with the default limits, for a Job that the caller coordinates. */
  public static WorkerRun launched(
      JobName job,
      String uid,
      String id,
      Endpoints endpoints,
      HandlerSettings handling,
      List<Bytes> command,
      HandlerChoice handler,
      AttemptFolder attempts,
      LocalWorkers local) {
    return new WorkerRun(
        new WorkerIdentity(job, uid, id, endpoints),
        new WorkerPlace(
            ThisHost.name(), 1, /* launched= */ true, attempts, local, /* suspendable= */ false),
        handling,
        command,
        handler,
        WorkerSettings.UNLIMITED,
        WorkerSettings.DEFAULT_BATCH_MILLIS);
  }

  /**
   * Connects to the servers, passes the worker to {@code work}, and closes everything afterwards.
   * Throws if the worker cannot start or cannot continue.
   */
  public ExitCode run(ServerWait wait, PrintStream err, Work work) throws InterruptedException {
    return run(wait, err, new PreparationWatch(), /* leavesHostOut= */ false, work);
  }

  /**
   * Runs a worker that the caller can also stop while it prepares its host.
   *
   * @param leavesHostOut whether a handler that cannot work is always a configuration error,
   *     because the run then gives up only this host
   */
  public ExitCode run(
      ServerWait wait,
      PrintStream err,
      PreparationWatch preparation,
      boolean leavesHostOut,
      Work work)
      throws InterruptedException {
    ExpectedVariables.requireIn(System.getenv());
    if (!place.launched() && who.ledgers() == null) {
      // Only a standalone worker waits for the broker: a launcher or a client has just checked it.
      new BrokerWait(who, place.host()).await(wait);
    }
    int slots = slotsThatFit(handling.concurrency(), err);
    CompletableFuture<ByteStreams> connected = new CompletableFuture<>();
    AttemptStreams streams = new AttemptStreams(place.attempts(), connected::join);
    ResultMemory memory = new ResultMemory();
    Outputs outputs = outputs(streams, memory, err);
    try (LocalWorkers.Presence presence =
            place.local() == null ? null : place.local().enter(who.id());
        OperatingSystem.WakeLock awake = OperatingSystem.CURRENT.keepAwake();
        HandlerSetup setup = handler.begin(this);
        Handler opened = open(() -> setup.open(err, streams, outputs), preparation);
        RedisLedger ledger =
            wait.connect(
                () -> who.connect("worker"), place.launched() ? OVERLOAD_WAIT : Duration.ZERO);
        LogShipper logs = LogShipper.start(who.id(), logSink(ledger))) {
      opened.logTo(logs);
      connected.complete(ledger.streams());
      Worker worker =
          new Worker(
              who.job().value(),
              settings(slots),
              place.firstSlot(),
              ledger,
              spec -> begin(spec, ledger, setup, opened),
              opened,
              setup::deadlineIn);
      worker.replenish(memory);
      worker.tell(new ResultDiscarding(handling, outputs));
      applyLimits(worker, opened, err);
      AttemptReporter reporter =
          new AttemptReporter(who.id(), itemNames(), ledger.streams(), err, handler.isHosted());
      addListeners(worker, setup, opened, ledger, reporter, err);
      try (HandlerSetup.Watch watch = setup.watch(worker, opened, reporter)) {
        return work.with(worker, opened, ledger);
      } catch (GleanerException e) {
        throw leavesHostOut ? e : localIfProven(e, opened, ledger);
      }
    } catch (PreparationWatch.Abandoned e) {
      return e.code;
    }
  }

  private Outputs outputs(AttemptStreams streams, ResultMemory memory, PrintStream err) {
    // A commit cannot be split, so a large one delays heartbeats. A stream can, but it needs a
    // collector, which only a launched worker can count on.
    int inlineFileBytes = place.launched() ? SizeLimits.DEFAULT : handling.inlineBytes();
    return new Outputs(
        handling.maxResult(),
        handling.inlineBytes(),
        inlineFileBytes,
        streams,
        memory,
        Notices.to(err::println));
  }

  private void applyLimits(Worker worker, Handler opened, PrintStream err) {
    ItemNeeds needs = handling.needs();
    opened.limitBy(needs);
    if (handling.get(JobSettings.PLANNED)) {
      opened.refuseFoundItems();
    }
    worker.limitSlots(wanted -> slotsThatFit(wanted, err));
    if (handling.usesBacklog()) {
      Size capacity = Capacity.of(handling.resources(), System.getenv()).size();
      // A worker with a uid was started by a run, which reports items that are too large itself.
      Function<WorkItem, Needs> each =
          who.uid().isEmpty() ? warningOnce(needs, capacity, err) : needs::of;
      worker.size(new WorkerSize(capacity, handling.get(JobSettings.LEAST_SIZE), each));
    }
    if (handling.warnSignal() != null) {
      worker.limit(AllocationLimits.UNLIMITED.warning(handling.warnSignal().lead()));
    }
  }

  private void addListeners(
      Worker worker,
      HandlerSetup setup,
      Handler opened,
      RedisLedger ledger,
      AttemptReporter reporter,
      PrintStream err) {
    ledger.subscribe(reporter);
    worker.tell(reporter);
    worker.tell(
        new JobListener() {
          @Override
          public void joined(String uid, LedgerSpec spec) {
            if (!LedgerParameters.of(spec).input().strict()) {
              opened.keepShell();
            }
            if (spec.isSubmitted()) {
              opened.keepPauses();
            }
          }
        });
    opened.whenDoneAfterWarning(reporter::doneAfterWarning);
    opened.whenSuccessDiscarded(reporter::successDiscarded);

    ScratchFolders scratch =
        place.local() != null ? ScratchFolders.NONE : ScratchFolders.ofThisProcess();
    if (LeftFiles.arePossible(handling, scratch)) {
      worker.tell(new LeftFilesWatch(this, scratch, opened, reporter, err));
    }
    if (!place.launched()) {
      // A launcher shows this worker's standard error, and reports discarded work itself.
      worker.reportDiscardsTo(reporter::discarded);
    }
    worker.tell(new CellCheckSetup(this, opened));
    if (handling.get(JobSettings.CHECKPOINTS)) {
      InputVersions sent = setup.sentVersions(ledger::streams);
      worker.tell(new CheckpointSetup(this, opened, sent, Notices.to(err::println)));
    }
  }

  /**
   * If items have succeeded before, a handler's defect is local or temporary. The worker then exits
   * with 1, because exit code 2 would end the whole Job.
   */
  private GleanerException localIfProven(
      GleanerException error, Handler opened, RedisLedger ledger) {
    return opened.defect() != null && ledger.summary().filter(this::provesHandler).isPresent()
        ? GleanerException.permanent(String.valueOf(error.getMessage()), error)
        : error;
  }

  private Handler open(Supplier<Handler> opener, PreparationWatch preparation)
      throws PreparationWatch.Abandoned {
    return handling.needsPreparation()
        ? preparation.open(opener, who.uid(), () -> who.connect("prepare"))
        : opener.get();
  }

  /**
   * Returns whether a Job shows that its handler can work. A Python function may have been edited
   * since an earlier run, so only the workers that are alive count for it.
   */
  private boolean provesHandler(JobSnapshot summary) {
    return handling.isPython()
        ? summary.workers().stream().anyMatch(it -> summary.isLive(it) && it.info().done() > 0)
        : summary.done() > 0;
  }

  private int slotsThatFit(int wanted, PrintStream err) {
    int slots =
        handling
            .withConcurrency(wanted)
            .fittedToThisMachine(System.getenv(), err::println)
            .concurrency();
    // Items with their own CPUs get as many slots as are possible, not a number that the user
    // expects.
    Consumer<String> warning =
        handling.resources().varies(Resource.CPUS) ? fewer -> {} : err::println;
    return handler.slotsWithinLimits(handling, slots, warning);
  }

  /** Returns the message to show the user for the error that ended a worker. */
  public static String sentence(Exception error) {
    return error instanceof GleanerException
        ? String.valueOf(error.getMessage())
        : "internal error: " + error + " (run with --verbose for the stack trace)";
  }

  private LogSink logSink(RedisLedger ledger) {
    return place.attempts() == null
        ? new FeedSink(ledger.streams())
        : LogWriter.ofWorker(new LogFolder(place.attempts()), Stopwatch.start().startedAt());
  }

  private WorkerSettings settings(int slots) {
    return new WorkerSettings(
        who.id(),
        place.host(),
        ProcessHandle.current().pid(),
        who.uid(),
        slots,
        handling.grace().toMillis(),
        WorkerSettings.DEFAULT_MAX_PARKED,
        maxItems,
        WorkerSettings.DEFAULT_POLL_MILLIS,
        WorkerSettings.DEFAULT_MAX_AHEAD,
        batchMillis,
        leaseTerms(),
        handling.values().get(JobSettings.LOCAL_CHECKPOINTS),
        itemNames(),
        memoryShares());
  }

  /** The backlog reserves doubled memory itself, and that of a Java handler never doubles. */
  private int memoryShares() {
    if (handling.resources().memoryBytes() == 0
        || handling.usesBacklog()
        || handling.classpath() != null) {
      return 0;
    }
    long items = Capacity.of(handling.resources(), System.getenv()).itemsByMemory();
    return (int) Math.min(items, Integer.MAX_VALUE);
  }

  /** Returns how messages name the items of this worker. */
  public ItemNames itemNames() {
    return new ItemNames(handling.values().get(JobSettings.KEY_COLUMNS));
  }

  private LeaseTerms leaseTerms() {
    Duration max = handling.values().getOrNull(JobSettings.MAX_LEASE);
    boolean belongsToRun = place.launched() || !(who.uid().isEmpty() || handler.isHosted());
    if (max == null && !belongsToRun) {
      return new LeaseTerms(
          JobSettings.WORKER_MAX_LEASE.toMillis(), expiry(), /* yieldsToJob= */ true);
    }
    return new LeaseTerms(max == null ? 0 : max.toMillis(), expiry());
  }

  private LeaseTerms.Expiry expiry() {
    if (place.local() == null && !place.suspendable()) {
      return LeaseTerms.Expiry.STOP;
    }
    if (handling.classpath() != null) {
      return LeaseTerms.Expiry.ASK_AFTER_PAUSE;
    }
    return place.suspendable() ? LeaseTerms.Expiry.PAUSE_AFTER_SUSPENSION : LeaseTerms.Expiry.PAUSE;
  }

  /** Prepares the guard and returns the queue's consumer, once the Job's spec is known. */
  private ItemConsumer begin(
      LedgerSpec spec, RedisLedger ledger, HandlerSetup setup, Handler opened) {
    // The guard has one deadline for all commands, and must not kill those whose leases last
    // longer.
    if (!leaseTerms().in(spec).equals(LeaseTerms.FIXED)
        || spec.leaseMillis() > spec.shortLeaseMillis()) {
      setup.pauseAtDeadlines();
    }
    return spec.isSubmitted()
        ? new SubmittedQueue(ledger, opened::serve, suffix -> consumer(spec, suffix))
        : consumer(spec, "");
  }

  private ItemConsumer consumer(LedgerSpec spec, String queueSuffix) {
    Duration heartbeat = AmqpConnections.heartbeat(Duration.ofMillis(spec.shortLeaseMillis()));
    if (who.endpoints().brokerIsRedis()) {
      Duration silence = heartbeat.multipliedBy(2);
      return new RedisItemConsumer(() -> who.redisQueue(queueSuffix), who.id(), silence);
    }
    return new AmqpItemConsumer(
        who.broker()
            .withHeartbeat(heartbeat)
            .of(who.endpoints().queueOf(who.job()), queueSuffix, who.id()));
  }

  private Function<WorkItem, Needs> warningOnce(ItemNeeds needs, Size capacity, PrintStream err) {
    AtomicBoolean warned = new AtomicBoolean();
    return item -> {
      Needs own = needs.of(item);
      if (!own.size().fitsIn(capacity) && !warned.getAndSet(true)) {
        err.printf(
            "gleaner: %s needs %s, which is more than this worker has. Such items wait for a larger worker.%n",
            itemNames().describe(item.index(), item.body()), ItemResources.describe(own.size()));
      }
      return own;
    };
  }
}
