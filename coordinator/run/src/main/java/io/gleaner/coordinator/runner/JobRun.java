package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.collect.LogCollector;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.description.CommandSources;
import io.gleaner.coordinator.description.JobDescription;
import io.gleaner.coordinator.fill.Filler;
import io.gleaner.coordinator.fill.Republisher;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.launch.OpenJob;
import io.gleaner.coordinator.launch.WorkerBackend;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.output.Results;
import io.gleaner.coordinator.send.FileSender;
import io.gleaner.coordinator.session.JobFiles;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.session.QueueAccess;
import io.gleaner.coordinator.session.ResultSources;
import io.gleaner.ledger.JobSummary;
import io.gleaner.options.SendSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One run of an open Job. It wires the filler, the workers and the collector together, for the
 * command line, the manifest service and the Java API alike.
 *
 * <p>One thread calls {@link #execute}. Any thread may use the session, ask for progress and kill
 * the workers.
 */
public final class JobRun implements AutoCloseable {
  private static final Duration JOINED_WORKERS_TIMEOUT = Duration.ofSeconds(3);

  private final QueueAccess queue;
  private final OpenJob job;
  private final boolean ownsServers;
  private final StopSignal stop;
  private final LiveScaling scaling = new LiveScaling();
  private SendSettings send = SendSettings.NONE;
  private volatile JobSession session;
  private volatile @Nullable Filler filler;
  private volatile @Nullable PollingLoop runner;
  private volatile @Nullable WorkerPool pool;

  private JobRun(
      QueueAccess queue, JobSession session, OpenJob job, boolean ownsServers, StopSignal stop) {
    this.queue = queue;
    this.session = session;
    this.job = job;
    this.ownsServers = ownsServers;
    this.stop = stop;
    session.calls().subscribe(scaling);
  }

  /**
   * Opens a Job. The run closes the queue and the session, also if opening fails.
   *
   * @param opener creates the Job in the ledger, or finds it there
   * @param locator says where the opened Job's servers and files are
   * @param ownsServers whether the servers end with this process
   * @param stop ends the run before the Job has ended
   */
  public static JobRun open(
      QueueAccess queue,
      Function<QueueAccess, JobSession> opener,
      Function<JobSession, OpenJob> locator,
      boolean ownsServers,
      StopSignal stop) {
    JobSession session = null;
    try {
      session = opener.apply(queue);
      return new JobRun(queue, session, locator.apply(session), ownsServers, stop);
    } catch (RuntimeException e) {
      try (queue;
          JobSession opened = session) {
        throw e;
      }
    }
  }

  /** Returns the connection to the Job's ledger. */
  public JobSession session() {
    return session;
  }

  /** Returns the Job's files on this machine. */
  public JobFiles files() {
    return job.files();
  }

  /**
   * Makes sure that the results of earlier runs are not taken for those of this one. Throws a
   * configuration error if they were made in another folder, and returns a notice if they were made
   * with other scripts or variables.
   *
   * @param newCommand whether the user accepts such changes
   */
  public Optional<String> compareWithEarlierRuns(
      JobDescription description,
      WorkerBackend backend,
      Map<String, String> env,
      boolean newCommand) {
    backend.workingFolder().ifPresent(here -> files().runIn(here.toString(), newCommand));
    return ResultSources.compare(
        files(), session.summary(), CommandSources.of(description, env), newCommand);
  }

  /** Makes {@link #execute} send these files to the workers that ask for them. */
  public void send(SendSettings files) {
    send = files;
  }

  /** Returns a filler for a caller that only publishes the items, or only compares them. */
  public Filler filler(ItemSource input, Consumer<String> notices) {
    return new Filler(session, queue, input, job.files(), stop, notices);
  }

  /**
   * Fills the Job, keeps its workers running and collects its results, until the Job has ended or
   * the run is stopped. An error is thrown only after all workers have ended.
   */
  public PollingLoop.End execute(
      ItemSource input, Results results, WorkerBackend backend, RunOwner listener) {
    StopSignal over = new StopSignal();
    StopToken whileRunning = time -> !over.requested() && stop.pause(time) && !over.requested();
    FileSender sender =
        send.isEmpty() ? null : new FileSender(send, Path.of(""), session.calls(), input);
    Filler items =
        new Filler(
            session,
            queue,
            sender == null ? input : sender.input(),
            job.files(),
            whileRunning,
            listener::notice);
    filler = items;
    try (sender) {
      return withWorkers(
          backend,
          listener,
          (running, workers) -> {
            if (sender != null) {
              Thread unused = Background.run("file-sender", sender::serve, running::failed);
            }
            return running.run(items, results, workers);
          });
    } finally {
      over.request();
    }
  }

  /** Waits for the workers of a Job that has ended, without filling or collecting anything. */
  public JobSummary awaitWorkers(WorkerBackend backend, RunOwner listener) {
    return withWorkers(backend, listener, PollingLoop::watch);
  }

  private <T> T withWorkers(
      WorkerBackend backend, RunOwner listener, BiFunction<PollingLoop, WorkerPool, T> work) {
    PollingLoop running =
        new PollingLoop(session, stop, listener::progress, listener::workerNotice)
            .scaledBy(scaling);
    runner = running;
    try (LogCollector logs = LogCollector.start(session, job.files());
        WorkerPool workers = backend.start(job, running)) {
      pool = workers;
      scaling.restore(workers);
      try {
        T end = work.apply(running, workers);
        if (ownsServers) {
          awaitJoinedWorkers();
        }
        return end;
      } catch (StoppedException e) {
        if (ownsServers) {
          // The ledger is gone, so the workers could not commit what they are still running.
          workers.killAll();
        }
        throw e;
      }
    }
  }

  /**
   * Gives workers that joined the run by themselves a moment to learn that the Job has ended. They
   * cannot once the servers have stopped, and would exit with an error.
   */
  private void awaitJoinedWorkers() {
    long deadline = System.nanoTime() + JOINED_WORKERS_TIMEOUT.toNanos();
    JobSummary seen = session.summary();
    while (seen.ended()
        && seen.workers().stream().anyMatch(seen::isLive)
        && System.nanoTime() - deadline < 0
        && stop.pause(Duration.ofMillis(20))) {
      seen = session.summary();
    }
  }

  /**
   * Ends the filler's thread after {@link #execute}. A program that is about to exit need not call
   * this, and should not if its input is a terminal or a pipe, whose reads cannot be interrupted.
   *
   * @param timeout how long to wait for the thread, or zero for no limit
   */
  public void endFiller(Duration timeout) {
    PollingLoop running = runner;
    if (running != null) {
      running.endFiller(timeout);
    }
  }

  /** Prepares another call of {@link #execute}, after the Job was reopened by a retry. */
  public void refresh() {
    PollingLoop running = runner;
    if (running != null) {
      // Two fillers must not read new items from one input.
      running.awaitFiller();
    }
    session = session.refreshed();
  }

  /** Puts all failed items of a Job that has ended back, and prepares another {@link #execute}. */
  public void reopen() {
    String unused = new Republisher(session, queue, session.calls().retry()).retry(List.of());
    refresh();
  }

  /** Returns the Job's state as of a moment ago, or an empty list before the workers start. */
  public List<JobSummary> seen() {
    PollingLoop running = runner;
    return running == null ? List.of() : running.seen();
  }

  /** Returns how many items were compared with an earlier run's input, while that is under way. */
  public OptionalLong checked() {
    Filler items = filler;
    return items == null ? OptionalLong.empty() : items.checked();
  }

  /** Kills the workers without waiting for them. */
  public void killWorkers() {
    WorkerPool workers = pool;
    if (workers != null) {
      workers.killAll();
    }
  }

  /** Deletes the Job's queue and its ledger entries. Its files are left to the caller. */
  public void delete() {
    queue.admin().delete();
    session.delete();
  }

  @Override
  public void close() {
    try (queue) {
      session.close();
    }
  }
}
