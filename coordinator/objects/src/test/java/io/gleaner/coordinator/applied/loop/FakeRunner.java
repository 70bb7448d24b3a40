package io.gleaner.coordinator.applied.loop;

import io.gleaner.coordinator.applied.objects.ProgramRunner;
import io.gleaner.coordinator.applied.objects.ProgramRunner.Program;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerRecord.ProgramRun;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A runner that starts no processes. Its programs end when the test ends them. */
@NullMarked
final class FakeRunner implements ProgramRunner {
  final Map<String, ProgramRun> runs = new ConcurrentHashMap<>();
  final List<Program> started = new CopyOnWriteArrayList<>();
  final List<String> stopped = new CopyOnWriteArrayList<>();
  final List<String> killed = new CopyOnWriteArrayList<>();
  final List<String> unmounted = new CopyOnWriteArrayList<>();
  final List<String> forgotten = new CopyOnWriteArrayList<>();
  private final Supplier<Instant> now;
  private int pids;
  volatile boolean hearsStop = true;
  volatile @Nullable String warning;

  FakeRunner(Supplier<Instant> now) {
    this.now = now;
  }

  @Override
  public Optional<String> start(WorkerRecord worker, Program program) {
    started.add(program);
    runs.computeIfAbsent(run(worker), run -> new ProgramRun(++pids, "t", now.get(), null, null));
    return Optional.ofNullable(warning);
  }

  @Override
  public Optional<ProgramRun> look(WorkerRecord worker) {
    return Optional.ofNullable(runs.get(run(worker)));
  }

  @Override
  public boolean stop(WorkerRecord worker) {
    stopped.add(worker.uid());
    runs.putIfAbsent(run(worker), new ProgramRun(0, "0", now.get(), now.get(), 143));
    return hearsStop;
  }

  @Override
  public void kill(WorkerRecord worker) {
    killed.add(worker.uid());
    end(worker, null);
  }

  @Override
  public void unmount(WorkerRecord worker) {
    unmounted.add(worker.uid());
  }

  @Override
  public void forget(WorkerRecord worker) {
    forgotten.add(worker.uid());
  }

  @Override
  public String logFile(String workerUid) {
    return workerUid + "/log";
  }

  /** Ends the worker's program if it is still running. */
  void end(WorkerRecord worker, @Nullable Integer exitCode) {
    runs.computeIfPresent(
        run(worker), (id, run) -> run.finishedAt() == null ? run.ended(now.get(), exitCode) : run);
  }

  private static String run(WorkerRecord worker) {
    return worker.uid() + "/" + worker.restarts();
  }
}
