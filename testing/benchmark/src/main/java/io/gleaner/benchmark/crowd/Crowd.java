package io.gleaner.benchmark.crowd;

import io.gleaner.benchmark.measure.SizedItem;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.Notices;
import io.gleaner.item.Needs;
import io.gleaner.item.Size;
import io.gleaner.item.WorkItem;
import io.gleaner.itemlog.FeedSink;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.ledger.redis.RedisOptions;
import io.gleaner.notation.JobName;
import io.gleaner.process.ProgramLogging;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.queue.amqp.AmqpItemConsumer;
import io.gleaner.reconnect.ServerWait;
import io.gleaner.worker.itemlog.LogShipper;
import io.gleaner.worker.runtime.Worker;
import io.gleaner.worker.state.LeaseTerms;
import io.gleaner.worker.state.WorkerSettings;
import io.gleaner.worker.state.WorkerSize;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Runs many workers in one JVM. Each has one slot, its own host name and its own connections. They
 * share one thread that sends the items' logs, and have no guard processes.
 */
public final class Crowd {
  private static final long GRACE_MILLIS = 2_000;
  private static final int CONNECTING_AT_ONCE = 4;
  private static final Duration SERVER_WAIT = Duration.ofMinutes(2);

  /**
   * A Redis client has one I/O thread, which would get too little CPU time beside hundreds of
   * workers.
   */
  private static final int WORKERS_PER_CLIENT = 10;

  private final JobName job;
  private final Endpoints servers;
  private final boolean sizes;
  private final Semaphore connecting = new Semaphore(CONNECTING_AT_ONCE);

  private Crowd(JobName job, Endpoints servers, boolean sizes) {
    this.job = job;
    this.servers = servers;
    this.sizes = sizes;
  }

  /**
   * Takes the Job's name, the number of workers, and whether they use the items' sizes. Exits with
   * 0 if all of them have seen the Job complete.
   */
  public static void main(String[] arguments) throws InterruptedException, ExecutionException {
    ProgramLogging.install();
    Endpoints servers =
        Endpoints.of(
            System.getenv().getOrDefault(Endpoints.BROKER_VARIABLE, ""),
            System.getenv().getOrDefault(Endpoints.LEDGER_VARIABLE, ""));
    Crowd crowd = new Crowd(new JobName(arguments[0]), servers, Boolean.parseBoolean(arguments[2]));
    System.exit(crowd.run(Integer.parseInt(arguments[1])) ? 0 : 1);
  }

  private boolean run(int count) throws InterruptedException, ExecutionException {
    CompletionService<ExitCode> ends =
        new ExecutorCompletionService<>(task -> DaemonThreads.start("worker", task));
    String name = "crowd-" + ProcessHandle.current().pid();
    RedisOptions options = RedisOptions.of(servers.ledger(), name);
    // The clients last until the JVM exits.
    List<RedisLedgers> clients =
        Stream.generate(() -> new RedisLedgers(options))
            .limit(1 + count / WORKERS_PER_CLIENT)
            .toList();
    try (LogShipper logs =
        LogShipper.start(name, new FeedSink(connect(clients.get(0)).streams()))) {
      for (int i = 0; i < count; i++) {
        String id = name + "-" + i;
        RedisLedgers ledgers = clients.get(i / WORKERS_PER_CLIENT);
        ends.submit(() -> work(id, connect(ledgers), logs));
      }
      for (int i = 0; i < count; i++) {
        if (ends.take().get() != ExitCode.COMPLETE) {
          return false;
        }
      }
      return true;
    }
  }

  private RedisLedger connect(RedisLedgers ledgers) throws InterruptedException {
    connecting.acquire();
    try {
      return new ServerWait(SERVER_WAIT, Notices.to(System.err::println))
          .connect(() -> ledgers.connect(job.value()));
    } finally {
      connecting.release();
    }
  }

  private ExitCode work(String id, RedisLedger ledger, LogShipper logs)
      throws InterruptedException {
    try (ledger;
        Sleeper handler = new Sleeper()) {
      handler.logTo(logs);
      Worker worker =
          new Worker(
              job.value(),
              settings(id),
              1,
              ledger,
              spec -> consumer(id, spec),
              handler,
              deadline -> {});
      if (sizes) {
        worker.size(
            new WorkerSize(size(SizedItem.MAX_CPUS, SizedItem.MAX_MIB), Size.NONE, Crowd::needs));
      }
      return worker.run().code();
    }
  }

  private static WorkerSettings settings(String id) {
    return new WorkerSettings(
        id,
        /* host= */ id,
        ProcessHandle.current().pid(),
        /* uid= */ "",
        /* slots= */ 1,
        GRACE_MILLIS,
        WorkerSettings.DEFAULT_MAX_PARKED,
        WorkerSettings.UNLIMITED,
        WorkerSettings.DEFAULT_POLL_MILLIS,
        WorkerSettings.DEFAULT_MAX_AHEAD,
        WorkerSettings.DEFAULT_BATCH_MILLIS,
        LeaseTerms.FIXED,
        /* keepsItems= */ false);
  }

  private AmqpItemConsumer consumer(String id, LedgerSpec spec) {
    Duration heartbeat = AmqpConnections.heartbeat(Duration.ofMillis(spec.shortLeaseMillis()));
    return new AmqpItemConsumer(
        AmqpConnections.to(servers.brokerUri(), heartbeat).of(servers.queueOf(job), id));
  }

  private static Needs needs(WorkItem work) {
    SizedItem item = SizedItem.parse(work.body().text());
    return new Needs(size(item.cpus(), item.mib()), 0);
  }

  private static Size size(long cpus, long mib) {
    return new Size(cpus * 1_000, mib << 20, 0);
  }
}
