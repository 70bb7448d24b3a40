package io.gleaner.coordinator.applied.loop;

import io.gleaner.coordinator.applied.client.AppliedItems;
import io.gleaner.coordinator.applied.objects.Mount;
import io.gleaner.coordinator.applied.objects.ProgramRunner.Program;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.launch.ProcessLauncher;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.notation.JobName;
import io.gleaner.platform.RawArguments;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.resources.ResourceLockFile;
import io.gleaner.statefolder.StateEntry;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The servers, files and identity that the local coordinator uses to run WorkQueueJobs.
 *
 * @param embeddedSince when the embedded servers started, which stop with this coordinator; null if
 *     the servers are external
 * @param holder a name for this process that is unique and is shown to other coordinators
 */
public record WorkQueueContext(
    QueueServers servers,
    Endpoints endpoints,
    @Nullable Instant embeddedSince,
    AppliedItems items,
    List<String> program,
    String holder,
    String node) {
  /** Returns the paths of a Job's files. Their folder may not exist. */
  JobFiles files(WorkQueueJob job) {
    return new JobFiles(items.folderOf(job.name(), job.uid()), job.uid());
  }

  /**
   * Returns true if a worker created at this time used the embedded servers of an earlier
   * coordinator. Those servers are gone, so its exit is not its own fault.
   */
  boolean isCutOff(Instant workerCreatedAt) {
    return embeddedSince != null && workerCreatedAt.isBefore(embeddedSince);
  }

  /**
   * Returns the programs of the Job's workers. With embedded servers, the workers exit when this
   * coordinator does.
   */
  WorkerPrograms programs(WorkQueueJob job) {
    return new WorkerPrograms(
        job.object(),
        graceSeconds(job),
        (worker, container) -> worker(job, container, worker.uid()));
  }

  private static long graceSeconds(WorkQueueJob job) {
    Duration grace = ProcessLauncher.grace(job.spec().handler().maxStopTime());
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
    String name = StateEntry.WORKER_COMMAND.fileName(workerId, "");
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
            items
                .handler(job.name(), job.uid(), job.spec())
                .workingFor(files(job).attempts().path().toString())
                .keepingCheckpointsIn(files(job).attempts().path().toString())
                .workerOptions(),
            container.command().isEmpty() ? null : commandFile(job, container.command(), workerId));
    Map<String, String> env = new LinkedHashMap<>(container.env());
    List<Mount> mounts = mounts(job, container);
    // An isolated worker cannot see the files that hold the servers' URIs.
    boolean isolated = mounts.stream().anyMatch(Mount::needsIsolation);
    env.putAll(isolated ? order.environment() : endpoints.localVariables());
    env.putAll(order.assignments());
    CallerEnvironment.prepareForWorker(env, job.spec().handler().classpath() != null);
    return new Program(
        container.container(),
        order.writingTo(files(job).attempts()).command(program, workerId, embeddedSince != null),
        env,
        container.workingDir(),
        mounts,
        graceSeconds(job),
        embeddedSince != null);
  }

  /**
   * Returns the container's mounts, plus the paths that must stay accessible to the worker itself.
   */
  private List<Mount> mounts(WorkQueueJob job, Program container) {
    List<Mount> mounts = new ArrayList<>(container.mounts());
    if (mounts.stream().noneMatch(Mount::needsIsolation)) {
      return mounts;
    }
    mounts.add(new Mount(files(job).folder().create().path().toString(), Mount.Type.WRITABLE));
    String classpath = job.spec().handler().classpath();
    for (String entry :
        classpath == null ? new String[0] : classpath.split(File.pathSeparator, -1)) {
      Path path = Path.of(entry.replaceFirst("\\*$", ""));
      if (Files.exists(path)) {
        mounts.add(new Mount(path.toString(), Mount.Type.VISIBLE));
      }
    }
    try {
      // Share the lock file. If each worker had its own in a private /tmp, all would hand out the
      // same GPU.
      ResourceLockFile.open().close();
      mounts.add(new Mount(ResourceLockFile.path().toString(), Mount.Type.WRITABLE));
    } catch (IOException e) {
      GleanerException.refuseIf(
          job.spec().handler().resources().isStated(),
          "The workers of %s cannot share this machine's resources through %s (%s). Delete that file."
              .formatted(job.name(), ResourceLockFile.path(), e.getMessage()));
    }
    return mounts;
  }

  /** Opens connections to the ledgers and queues of WorkQueueJobs. */
  public interface QueueServers {
    /** Returns access to a Job's queue. The connection is made on first use. */
    QueueAccess queue(JobName job, Notices notices);

    /** Connects to a Job's ledger. */
    LedgerCalls ledger(JobName job, StopToken stopToken, Notices notices);

    /**
     * Returns the servers at these endpoints. {@code alone} is true if this coordinator has just
     * started them, so that no other process can reach them.
     */
    static QueueServers at(Endpoints endpoints, boolean alone) {
      return new QueueServers() {
        @Override
        public QueueAccess queue(JobName job, Notices notices) {
          return QueueAccess.to(endpoints, job, QueueType.QUORUM, "coordinator", notices);
        }

        @Override
        public LedgerCalls ledger(JobName job, StopToken stopToken, Notices notices) {
          String client = "gleaner-coordinator-" + job.value();
          RedisLedger ledger = RedisLedgers.connect(endpoints.ledgerUri(), job.value(), client);
          return new LedgerCalls(ledger, alone, stopToken, notices);
        }
      };
    }
  }
}
