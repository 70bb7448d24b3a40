package io.gleaner.coordinator.backend;

import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.ReconciledPool;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.launch.WorkerLauncher;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.failure.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A backend whose workers exist only in memory. It is all that a backend has to be. */
public final class FakeBackend implements WorkerBackend {
  private final SlotPlan plan;
  private final Map<String, PoolListener> running = new ConcurrentHashMap<>();
  private final AtomicInteger launched = new AtomicInteger();

  public FakeBackend(int workers) {
    plan = new SlotPlan(workers, workers, false);
  }

  @Override
  public WorkerPool start(OpenJob job, PoolListener listener) {
    WorkerLauncher launcher =
        new WorkerLauncher() {
          @Override
          public String launch(WorkerOrder order) {
            String id = "fake-" + launched.incrementAndGet();
            running.put(id, listener);
            return id;
          }

          @Override
          public void stop(String workerId) {
            exit(workerId, ExitCode.STOPPED.code());
          }

          @Override
          public void killAll() {
            running().forEach(id -> exit(id, 137));
          }

          @Override
          public void close() {
            running().forEach(this::stop);
          }
        };
    WorkerOrder order = new WorkerOrder(job.name(), job.uid(), job.endpoints(), List.of(), null);
    return new ReconciledPool(
        launcher, slots -> order, plan, JobSpec.DEFAULT_BACKOFF_LIMIT, listener.notices());
  }

  public Set<String> running() {
    return Set.copyOf(running.keySet());
  }

  public void exit(String worker, int exitCode) {
    Optional.ofNullable(running.remove(worker)).ifPresent(it -> it.exited(worker, exitCode));
  }

  public void cutOff(String worker) {
    Optional.ofNullable(running.remove(worker))
        .ifPresent(it -> it.contactLost(worker, "its host does not answer"));
  }
}
