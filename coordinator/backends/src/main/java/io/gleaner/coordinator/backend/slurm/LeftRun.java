package io.gleaner.coordinator.backend.slurm;

import io.gleaner.coordinator.backend.slurm.command.BatchQueue;
import io.gleaner.coordinator.backend.slurm.command.DeathCheck;
import io.gleaner.coordinator.backend.slurm.folder.RunFolder;
import io.gleaner.coordinator.backend.slurm.folder.ScriptReport;
import io.gleaner.coordinator.batch.SlurmCommands;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.launch.Leftover;
import io.gleaner.failure.GleanerException;
import io.gleaner.statefolder.StateFolder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The allocations and steps that an earlier run has left. They are stopped together, to spare
 * Slurm's controller, but each worker is a {@link Leftover} of its own, so that one failed node
 * does not hold back the items of the others.
 */
public final class LeftRun {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** A script that has not reported Slurm's signal within this time is out of reach. */
  private static final Duration SIGNAL_TIMEOUT = Duration.ofSeconds(5);

  /** By default, Slurm kills a job 30 seconds after it has signalled it. */
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(40);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);

  private final RunFolder folder;
  private final BatchQueue queue;
  private final DeathCheck deaths;
  private final Set<String> remaining;
  private String problem = "";
  private long retryAtNanos = System.nanoTime();

  /** One of the workers, with its node, which is empty if it has not started. */
  record Worker(LeftRun run, String id, String node) implements Leftover {
    @Override
    public String place() {
      return node.isEmpty() ? "in Slurm's queue" : "on " + node;
    }

    @Override
    public List<String> workers() {
      return List.of(id);
    }

    @Override
    public void stop() {
      run.stop(id);
    }

    @Override
    public void forget() {
      run.forget(id);
    }
  }

  private LeftRun(RunFolder folder, SlurmCommands slurm) {
    this.folder = folder;
    this.queue = new BatchQueue(slurm);
    this.deaths = new DeathCheck(slurm);
    this.remaining = new TreeSet<>(folder.workers());
  }

  /** Returns the workers on Slurm that a Job's state folder has notes of. */
  public static List<Leftover> workersIn(StateFolder state, Map<String, String> env) {
    List<Leftover> workers = new ArrayList<>();
    for (RunFolder folder : RunFolder.notedIn(state)) {
      LeftRun run = new LeftRun(folder, new SlurmCommands(env));
      run.remaining.forEach(id -> workers.add(new Worker(run, id, folder.report(id).node())));
    }
    return workers;
  }

  RunFolder folder() {
    return folder;
  }

  private synchronized void stop(String worker) {
    if (remaining.contains(worker) && System.nanoTime() - retryAtNanos >= 0) {
      try {
        stopAll();
        problem = "Slurm has not confirmed that their commands are gone";
      } catch (GleanerException e) {
        problem = String.valueOf(e.getMessage());
      }
      retryAtNanos = System.nanoTime() + RETRY_INTERVAL.toNanos();
    }
    if (remaining.contains(worker)) {
      throw GleanerException.unreachable(problem, null);
    }
  }

  private void stopAll() {
    boolean stoppedBefore = remaining.stream().noneMatch(folder::isWanted);
    folder.retire();
    remaining.forEach(folder::withdraw);
    cancelAll();
    StopSignal signalTimeout = new StopSignal(SIGNAL_TIMEOUT);
    StopSignal exitTimeout = new StopSignal(EXIT_TIMEOUT);
    do {
      forgetDead();
    } while (!stoppedBefore
        && remaining.stream()
            .anyMatch(it -> !signalTimeout.requested() || folder.report(it).signalled())
        && exitTimeout.pause(POLL_INTERVAL));
  }

  private void cancelAll() {
    Map<String, String> steps = deaths.steps();
    List<String> ids =
        Stream.concat(
                jobs().stream().filter(job -> !job.hasEnded()).map(SlurmJob::id),
                remaining.stream()
                    .flatMap(it -> Stream.ofNullable(steps.get(DeathCheck.stepName(it)))))
            .toList();
    if (!ids.isEmpty()) {
      queue.cancel(ids);
    }
  }

  private void forgetDead() {
    List<SlurmJob> jobs = jobs();
    Map<String, DeathCheck.Trace> traces = new HashMap<>();
    for (String worker : List.copyOf(remaining)) {
      String id = folder.jobOf(worker).orElse("");
      SlurmJob job = jobs.stream().filter(it -> it.id().equals(id)).findAny().orElse(null);
      if (job != null && !job.hasEnded()) {
        continue;
      }
      ScriptReport report = folder.report(worker);
      boolean nodeFailed = job != null && job.hasLostItsNode();
      if (!nodeFailed && (!report.hasStarted() || report.exitCode().isPresent())) {
        forget(worker);
      } else if (report.hasStarted()) {
        traces.put(worker, folder.traceOf(worker, job));
      }
    }
    deaths.confirm(traces).forEach(this::forget);
  }

  private List<SlurmJob> jobs() {
    return queue.list().stream().filter(folder::holdsScriptOf).toList();
  }

  private synchronized void forget(String worker) {
    folder.removeWorker(worker);
    if (remaining.remove(worker) && remaining.isEmpty()) {
      folder.close(/* clean= */ true);
    }
  }
}
