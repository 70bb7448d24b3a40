package io.gleaner.coordinator.backend.ssh;

import io.gleaner.agent.HostCapacity;
import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.launch.StartedWorker;
import io.gleaner.coordinator.launch.WorkerOrder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The host {@code :}, whose workers are child processes, as in a run without SSH. */
final class ThisMachine implements HostConnection {
  private final HostCapacity capacity;
  private final OpenJob job;
  private final StartedWorker.Starter starter;
  private final CompletableFuture<String> closed = new CompletableFuture<>();

  ThisMachine(HostCapacity capacity, OpenJob job, StartedWorker.Starter starter) {
    this.capacity = capacity;
    this.job = job;
    this.starter = starter;
  }

  @Override
  public HostCapacity capacity() {
    return capacity;
  }

  @Override
  public boolean sharesFolder() {
    return true;
  }

  @Override
  public StartedWorker.Starter starter(int position) {
    return starter;
  }

  @Override
  public WorkerOrder adapt(WorkerOrder order) {
    return order.besideRun(job.files().attempts(), job.files().folder().localWorkers());
  }

  @Override
  public boolean isOpen() {
    return !closed.isDone();
  }

  @Override
  public Duration silence() {
    return Duration.ZERO;
  }

  @Override
  public String awaitEnd() {
    return closed.join();
  }

  @Override
  public void close() {
    closed.complete("the run is over");
  }
}
