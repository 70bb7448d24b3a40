package io.gleaner.coordinator.control.service;

import io.gleaner.config.Endpoints;
import io.gleaner.config.JobName;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.control.ProgramRunner.Program;
import io.gleaner.coordinator.control.client.KeptItems;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.coordinator.launch.process.ProcessLauncher;
import io.gleaner.coordinator.session.JobFiles;
import io.gleaner.coordinator.session.LedgerCalls;
import io.gleaner.coordinator.session.QueueAccess;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.process.RawArguments;
import io.gleaner.queue.amqp.QueueType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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

  /** Returns what the Job's workers run. They end with servers that are this coordinator's own. */
  WorkerPrograms programs(WorkQueueJob job) {
    return new WorkerPrograms(
        job.object(),
        graceSeconds(job),
        (worker, container) -> worker(job, container, worker.uid()));
  }

  private static long graceSeconds(WorkQueueJob job) {
    Duration grace = ProcessLauncher.grace(job.spec().handler().longestStop());
    return Math.max(job.container().graceSeconds(), grace.toSeconds() + 1);
  }

  /**
   * Returns the file with the command for each item. A command that refers to a ConfigMap, a Secret
   * or a field of the pod can differ between workers, so it gets a private file for each.
   */
  private Path commandFile(WorkQueueJob job, List<String> command, String workerId) {
    JobFiles files = files(job);
    if (command.equals(job.container().command())) {
      return files.command();
    }
    String name = "worker-%s.command".formatted(workerId);
    byte[] words = RawArguments.join(command.stream().map(Bytes::utf8).toList());
    files.folder().create().write(name, new String(words, StandardCharsets.UTF_8));
    return files.folder().file(name);
  }

  /** Returns the worker program that runs this container's command for each item. */
  Program worker(WorkQueueJob job, Program container, String workerId) {
    WorkerOrder order =
        new WorkerOrder(
            job.name(),
            job.uid(),
            endpoints,
            items.handler(job.name(), job.uid(), job.spec()).workerOptions(),
            container.command().isEmpty() ? null : commandFile(job, container.command(), workerId));
    Map<String, String> env = new LinkedHashMap<>(container.env());
    env.putAll(order.environment());
    CallerEnvironment.prepareForWorker(env, job.spec().handler().classpath() != null);
    return new Program(
        container.container(),
        order.command(program, workerId, ownSince != null),
        env,
        container.workingDir(),
        graceSeconds(job),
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
