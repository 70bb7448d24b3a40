package io.gleaner.worker.cli;

import io.gleaner.config.Endpoints;
import io.gleaner.config.JobName;
import io.gleaner.config.ServerWait;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.options.HandlerSettings;
import io.gleaner.process.LogLevels;
import io.gleaner.process.ThisHost;
import io.gleaner.queue.ItemConsumer;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.queue.amqp.AmqpItemConsumer;
import io.gleaner.queue.redis.RedisItemConsumer;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.posix.HandlerGuard;
import io.gleaner.worker.handler.posix.SystemLimits;
import io.gleaner.worker.runtime.Worker;
import io.gleaner.worker.state.WorkerSettings;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;

/**
 * A worker from its first connection to its end, in a process of its own or on a thread of another
 * program's.
 *
 * @param firstSlot the number that handlers see for the first slot of this worker
 * @param launched whether somebody else tells of lost servers, once for all workers
 * @see WorkerSettings what the other parameters are
 */
public record WorkerRun(
    JobName job,
    String uid,
    String id,
    Endpoints endpoints,
    HandlerSettings handling,
    HandlerChoice handler,
    long maxItems,
    long batchMillis,
    int firstSlot,
    boolean launched) {

  /** What is done with a worker that is ready. */
  @FunctionalInterface
  public interface Work {
    /** Lets it work until its end. */
    ExitCode with(Worker worker, Handler handler, RedisLedger ledger) throws InterruptedException;
  }

  /** One with the usual limits, for a Job that the caller looks after. */
  public static WorkerRun launched(
      JobName job,
      String uid,
      String id,
      Endpoints endpoints,
      HandlerSettings handling,
      List<Bytes> command) {
    HandlerChoice choice = HandlerChoice.of(handling, command);
    long all = WorkerSettings.UNLIMITED;
    long batch = WorkerSettings.DEFAULT_BATCH_MILLIS;
    return new WorkerRun(job, uid, id, endpoints, handling, choice, all, batch, 1, true);
  }

  /** Connects, has the work done, and closes all; fails if the worker cannot begin, or gives up. */
  public ExitCode run(ServerWait wait, PrintStream err, Work work) throws InterruptedException {
    if (launched) {
      LogLevels.set(Ledger.class.getName(), "ERROR");
    }
    if (!launched) {
      // Who launches workers has just connected to the same broker.
      AmqpConnections.await(endpoints, wait);
    }
    int slots =
        handling.classpath() == null
            ? SystemLimits.fit(handling.concurrency(), err::println)
            : handling.concurrency();
    try (HandlerGuard guard = HandlerGuard.start(id);
        Handler opened = handler.open(id, guard, err);
        RedisLedger ledger =
            wait.connect(
                () ->
                    RedisLedgers.connect(
                        endpoints.ledger(), job.value(), "gleaner-worker-" + id))) {
      Worker worker =
          new Worker(
              job.value(),
              settings(slots),
              firstSlot,
              ledger,
              this::consumer,
              opened,
              guard::deadlineIn);
      try {
        return work.with(worker, opened, ledger);
      } catch (GleanerException e) {
        // Where others get items done it is this machine or this moment: exit 2 would end the Job.
        boolean own =
            opened.defect() != null && ledger.summary().filter(it -> it.done() > 0).isPresent();
        throw own ? GleanerException.permanent(String.valueOf(e.getMessage()), e) : e;
      }
    }
  }

  /** What a worker says of the error that ended it. */
  public static String sentence(Exception error) {
    return error instanceof GleanerException
        ? String.valueOf(error.getMessage())
        : "an error of its own: " + error + " (--verbose shows where)";
  }

  private WorkerSettings settings(int slots) {
    return new WorkerSettings(
        id,
        ThisHost.name(),
        ProcessHandle.current().pid(),
        uid,
        slots,
        handling.grace().toMillis(),
        WorkerSettings.DEFAULT_MAX_PARKED,
        maxItems,
        WorkerSettings.DEFAULT_POLL_MILLIS,
        WorkerSettings.DEFAULT_MAX_AHEAD,
        batchMillis);
  }

  private ItemConsumer consumer(LedgerSpec spec) {
    Duration heartbeat = AmqpConnections.heartbeat(Duration.ofMillis(spec.leaseMillis()));
    if (endpoints.brokerIsRedis()) {
      Duration silence = heartbeat.multipliedBy(2);
      return new RedisItemConsumer(endpoints.broker(), job.value(), id, silence);
    }
    return new AmqpItemConsumer(
        AmqpConnections.to(endpoints.broker(), heartbeat).of(endpoints.queueOf(job), id));
  }
}
