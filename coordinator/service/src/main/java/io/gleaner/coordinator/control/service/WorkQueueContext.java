package io.gleaner.coordinator.control.service;

import io.gleaner.config.Endpoints;
import io.gleaner.config.JobName;
import io.gleaner.coordinator.control.ProgramRunner.Program;
import io.gleaner.coordinator.control.client.KeptItems;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.coordinator.launch.process.ProcessLauncher;
import io.gleaner.coordinator.runtime.JobFiles;
import io.gleaner.coordinator.runtime.LedgerCalls;
import io.gleaner.coordinator.runtime.QueueAccess;
import io.gleaner.coordinator.runtime.StopToken;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.process.LentLocale;
import io.gleaner.queue.amqp.QueueType;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Where the coordinator of this machine works on WorkQueueJobs.
 *
 * @param ownSince since when these run, if they end with this coordinator; null if they do not
 * @param holder who this is, for other coordinators to read; unique to this process
 */
public record WorkQueueContext(
    QueueServers servers,
    Endpoints endpoints,
    @Nullable Instant ownSince,
    KeptItems items,
    List<String> program,
    String holder,
    String node) {
  /** What is kept of a Job; its folder need not be there. */
  JobFiles files(WorkQueueJob job) {
    return new JobFiles(items.folderOf(job.name(), job.uid()), job.uid());
  }

  /** Whether such a worker lost its servers, and so ends without a fault of its own. */
  boolean isCutOff(Instant workerCreatedAt) {
    return ownSince != null && workerCreatedAt.isBefore(ownSince);
  }

  /** What a worker of a Job runs. It ends with servers that are this coordinator's own. */
  Program worker(WorkQueueJob job, String workerId) {
    Program container = job.container();
    WorkerOrder order =
        new WorkerOrder(
            job.name(),
            job.uid(),
            endpoints,
            job.spec().handler().workerOptions(),
            container.command().isEmpty() ? null : files(job).command());
    Map<String, String> env = new LinkedHashMap<>(container.env());
    env.putAll(order.environment());
    LentLocale.lendOn(env);
    Duration grace = ProcessLauncher.grace(job.spec().handler().longestStop());
    return new Program(
        container.container(),
        order.command(program, workerId, ownSince != null),
        env,
        container.workingDir(),
        Math.max(container.graceSeconds(), grace.toSeconds() + 1),
        ownSince != null);
  }

  /** The ways to the ledgers and queues of WorkQueueJobs. */
  public interface QueueServers {
    /** To a Job's queue; connects when first used. */
    QueueAccess queue(JobName job, Consumer<String> notices);

    /** To a Job's ledger. */
    LedgerCalls ledger(JobName job, StopToken stopToken, Consumer<String> notices);

    /** The coordinator's; alone if it has just started them, so that nobody else can reach them. */
    static QueueServers at(Endpoints endpoints, boolean alone) {
      return new QueueServers() {
        @Override
        public QueueAccess queue(JobName job, Consumer<String> notices) {
          return QueueAccess.to(endpoints, job, QueueType.QUORUM, "coordinator", notices);
        }

        @Override
        public LedgerCalls ledger(JobName job, StopToken stopToken, Consumer<String> notices) {
          String client = "gleaner-coordinator-" + job.value();
          RedisLedger ledger = RedisLedgers.connect(endpoints.ledger(), job.value(), client);
          return new LedgerCalls(ledger, alone, stopToken, notices);
        }
      };
    }
  }
}
