package io.gleaner.worker.cli;

import io.gleaner.config.Endpoints;
import io.gleaner.config.JobName;
import io.gleaner.config.LocalWorkers;
import io.gleaner.config.SizeLimits;
import io.gleaner.disk.AttemptFolder;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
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
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.platform.OperatingSystem;
import io.gleaner.process.LogLevels;
import io.gleaner.process.ThisHost;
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
import io.gleaner.worker.handler.AttemptStreams;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.handler.output.ResultMemory;
import io.gleaner.worker.handler.posix.HandlerGuard;
import io.gleaner.worker.handler.posix.SystemLimits;
import io.gleaner.worker.itemlog.LogShipper;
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
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sets up and runs one worker, from connecting to the servers to closing everything. The worker may
 * have its own process or run on a thread of another program.
 *
 * @param firstSlot the slot number that handlers see for this worker's first slot
 * @param launched true if a coordinator started this worker, and reports lost servers once for all
 *     its workers
 * @param attempts see {@link AttemptStreams#folder}
 * @param local where the worker records itself if it runs beside its run and dies with it, or else
 *     null
 * @param suspendable whether a batch system may suspend the worker together with its commands
 * @see WorkerSettings the other parameters
 */
public record WorkerRun(
    JobName job,
    String uid,
    String id,
    Endpoints endpoints,
    HandlerSettings handling,
    List<Bytes> command,
    HandlerChoice handler,
    long maxItems,
    long batchMillis,
    int firstSlot,
    boolean launched,
    @Nullable AttemptFolder attempts,
    String host,
    @Nullable LocalWorkers local,
    boolean suspendable) {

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
      AttemptFolder attempts,
      LocalWorkers local) {
    HandlerChoice choice = HandlerChoice.of(handling, command);
    long all = WorkerSettings.UNLIMITED;
    long batch = WorkerSettings.DEFAULT_BATCH_MILLIS;
    return new WorkerRun(
        job,
        uid,
        id,
        endpoints,
        handling,
        command,
        choice,
        all,
        batch,
        1,
        true,
        attempts,
        ThisHost.name(),
        local,
        /* suspendable= */ false);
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
    if (launched) {
      LogLevels.set(Ledger.class.getName(), "ERROR");
    }
    if (!launched) {
      // Only a standalone worker waits for the broker: a launcher has just connected to it.
      AmqpConnections.await(endpoints, wait);
    }
    IntUnaryOperator limit = wanted -> slotsThatFit(wanted, err);
    int slots = limit.applyAsInt(handling.concurrency());
    CompletableFuture<ByteStreams> connected = new CompletableFuture<>();
    AttemptStreams streams = new AttemptStreams(attempts, connected::join);
    ResultMemory memory = new ResultMemory();
    // A commit cannot be split, so a large one delays heartbeats. A stream can, but it needs a
    // collector, which only a launched worker can count on.
    int inlineFileBytes = launched ? SizeLimits.DEFAULT : handling.inlineBytes();
    Outputs outputs =
        new Outputs(
            handling.maxResult(),
            handling.inlineBytes(),
            inlineFileBytes,
            streams,
            memory,
            err::println);
    try (LocalWorkers.Presence presence = local == null ? null : local.enter(id);
        OperatingSystem.WakeLock awake = OperatingSystem.CURRENT.keepAwake();
        HandlerGuard guard = HandlerGuard.start(id);
        Handler opened = open(() -> handler.open(id, guard, err, streams, outputs), preparation);
        RedisLedger ledger =
            wait.connect(
                () ->
                    RedisLedgers.connect(
                        endpoints.ledgerUri(), job.value(), "gleaner-worker-" + id),
                launched ? OVERLOAD_WAIT : Duration.ZERO);
        LogShipper logs = LogShipper.start(id, logSink(ledger))) {
      opened.logTo(logs);
      ItemNeeds needs = handling.needs();
      opened.limitBy(needs);
      if (handling.get(JobSettings.PLANNED)) {
        opened.refuseFoundItems();
      }
      connected.complete(ledger.streams());
      Worker worker =
          new Worker(
              job.value(),
              settings(slots),
              firstSlot,
              ledger,
              spec -> begin(spec, guard),
              opened,
              guard::deadlineIn);
      worker.limitSlots(limit);
      worker.replenish(memory);
      AttemptReporter reporter = new AttemptReporter(id, itemNames(), ledger.streams(), err);
      ledger.subscribe(reporter);
      opened.whenDoneAfterWarning(reporter::doneAfterWarning);
      ScratchFolders scratch = local != null ? ScratchFolders.NONE : ScratchFolders.ofThisProcess();
      if (LeftFiles.arePossible(handling, scratch)) {
        worker.tell(new LeftFilesWatch(this, scratch, opened, reporter, err));
      }
      if (!launched) {
        // A launcher shows this worker's standard error, and reports discarded work itself.
        worker.reportDiscardsTo(reporter::discarded);
      }
      if (handling.usesBacklog()) {
        Size capacity = Capacity.of(handling.resources(), System.getenv()).size();
        // A worker with a uid was started by a run, which reports items that are too large itself.
        Function<WorkItem, Needs> each =
            uid.isEmpty() ? warningOnce(needs, capacity, err) : needs::of;
        worker.size(new WorkerSize(capacity, handling.get(JobSettings.LEAST_SIZE), each));
      }
      if (handling.get(JobSettings.CHECKPOINTS)) {
        worker.tell(new CheckpointSetup(this, opened, streams.ledger(), err::println));
      }
      if (handling.warnSignal() != null) {
        worker.limit(AllocationLimits.UNLIMITED.warning(handling.warnSignal().lead()));
      }
      try {
        return work.with(worker, opened, ledger);
      } catch (GleanerException e) {
        // If items have succeeded before, the handler's problem is local or temporary. Exit with 1
        // then, because exit code 2 would end the whole Job.
        boolean localProblem =
            !leavesHostOut
                && opened.defect() != null
                && ledger.summary().filter(this::provesHandler).isPresent();
        throw localProblem ? GleanerException.permanent(String.valueOf(e.getMessage()), e) : e;
      }
    } catch (PreparationWatch.Abandoned e) {
      return e.code;
    }
  }

  private Handler open(Supplier<Handler> opener, PreparationWatch preparation)
      throws PreparationWatch.Abandoned {
    return handling.needsPreparation()
        ? preparation.open(
            opener,
            uid,
            () -> RedisLedgers.connect(endpoints.ledgerUri(), job.value(), "gleaner-prepare-" + id))
        : opener.get();
  }

  /**
   * Returns whether a Job shows that its handler can work. A Python function may have been edited
   * since an earlier run, so only the workers that are alive count for it.
   */
  private boolean provesHandler(JobSummary summary) {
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
    return handling.classpath() == null ? SystemLimits.fit(slots, warning) : slots;
  }

  /** Returns the message to show the user for the error that ended a worker. */
  public static String sentence(Exception error) {
    return error instanceof GleanerException
        ? String.valueOf(error.getMessage())
        : "internal error: " + error + " (run with --verbose for the stack trace)";
  }

  private LogSink logSink(RedisLedger ledger) {
    return attempts == null
        ? new FeedSink(ledger.streams())
        : LogWriter.ofWorker(new LogFolder(attempts), Stopwatch.start().startedAt());
  }

  private WorkerSettings settings(int slots) {
    return new WorkerSettings(
        id,
        host,
        ProcessHandle.current().pid(),
        uid,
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

  private ItemNames itemNames() {
    return new ItemNames(handling.values().get(JobSettings.KEY_COLUMNS));
  }

  private LeaseTerms leaseTerms() {
    Duration max = handling.values().getOrNull(JobSettings.MAX_LEASE);
    return new LeaseTerms(max == null ? 0 : max.toMillis(), expiry());
  }

  private LeaseTerms.Expiry expiry() {
    if (local == null && !suspendable) {
      return LeaseTerms.Expiry.STOP;
    }
    if (handling.classpath() != null) {
      return LeaseTerms.Expiry.ASK_AFTER_PAUSE;
    }
    return suspendable ? LeaseTerms.Expiry.PAUSE_AFTER_SUSPENSION : LeaseTerms.Expiry.PAUSE;
  }

  /** Prepares the guard and returns the queue's consumer, once the Job's spec is known. */
  private ItemConsumer begin(LedgerSpec spec, HandlerGuard guard) {
    // The guard has one deadline for all commands, and must not kill those whose leases last
    // longer.
    if (!leaseTerms().equals(LeaseTerms.FIXED) || spec.leaseMillis() > spec.shortLeaseMillis()) {
      guard.pauseAtDeadlines();
    }
    return consumer(spec);
  }

  private ItemConsumer consumer(LedgerSpec spec) {
    Duration heartbeat = AmqpConnections.heartbeat(Duration.ofMillis(spec.shortLeaseMillis()));
    if (endpoints.brokerIsRedis()) {
      Duration silence = heartbeat.multipliedBy(2);
      return new RedisItemConsumer(endpoints.brokerUri(), job.value(), id, silence);
    }
    return new AmqpItemConsumer(
        AmqpConnections.to(endpoints.brokerUri(), heartbeat).of(endpoints.queueOf(job), id));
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
