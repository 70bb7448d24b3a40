package io.gleaner.worker.hosted;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.redis.SharedLedgers;
import io.gleaner.notation.JobName;
import io.gleaner.platform.ThisHost;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.worker.runtime.JobListener;
import io.gleaner.worker.setup.WorkerIdentity;
import io.gleaner.worker.setup.WorkerPlace;
import io.gleaner.worker.setup.WorkerRun;
import io.gleaner.worker.state.WorkerSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a program gives to a worker that runs in its JVM.
 *
 * @param ledgers the Redis client of the program, or null if each worker is to have its own
 * @param broker lends the program's connections to RabbitMQ, or is null if each worker opens its
 *     own
 * @param handling settings that include those of {@link HostedHandler#addTo}
 * @param listeners creates the program's listener for the Job of a name
 */
public record Hosting(
    Endpoints servers,
    @Nullable SharedLedgers ledgers,
    @Nullable AmqpConnections broker,
    HandlerSettings handling,
    HostedHandler handler,
    Notices notices,
    Function<JobName, JobListener> listeners) {
  /** The time for returning items to the ledger, after the last handler has ended. */
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration INTERRUPT_TIMEOUT = Duration.ofSeconds(15);

  /** Returns the identity of a new worker. An empty uid stands for any Job of the name. */
  WorkerIdentity identity(JobName job, String uid) {
    return new WorkerIdentity(job, uid, WorkerIdentity.randomId(), servers, ledgers, broker);
  }

  /** Describes a worker that begins with this many slots. */
  WorkerRun run(WorkerIdentity who, int slots) {
    HandlerSettings own = handling.withConcurrency(slots);
    return new WorkerRun(
        who,
        new WorkerPlace(
            ThisHost.name(), 1, /* launched= */ false, null, null, /* suspendable= */ false),
        own,
        List.of(),
        handler.choice(own),
        WorkerSettings.UNLIMITED,
        WorkerSettings.DEFAULT_BATCH_MILLIS);
  }

  /**
   * Waits for workers that were asked to stop at the given {@link System#nanoTime}, and interrupts
   * them if they take too long.
   */
  void awaitStop(long askedAt, CompletableFuture<?> ended, Runnable interrupt) {
    if (!endsWithin(
        ended,
        handling.maxStopTime().plus(RELEASE_TIMEOUT).minusNanos(System.nanoTime() - askedAt))) {
      interrupt.run();
      endsWithin(ended, INTERRUPT_TIMEOUT);
    }
  }

  private static boolean endsWithin(CompletableFuture<?> ended, Duration limit) {
    return ended
        .handle((value, error) -> true)
        .completeOnTimeout(false, limit.toNanos(), TimeUnit.NANOSECONDS)
        .join();
  }
}
