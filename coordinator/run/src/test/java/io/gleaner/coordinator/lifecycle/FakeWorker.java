package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.coordinator.launch.SlotRange;
import io.gleaner.coordinator.launch.StartedWorker;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.endpoint.Endpoints;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A worker process that does nothing. It ends when it is killed or a test completes its end. */
final class FakeWorker implements StartedWorker {
  static final int KILLED = 137;

  final String id;
  final String position;
  final CompletableFuture<Integer> end = new CompletableFuture<>();
  final CompletableFuture<Boolean> stopRequest = new CompletableFuture<>();

  FakeWorker(String id, WorkerOrder order) {
    this.id = id;
    this.position = order.options().get(0);
  }

  /** Returns the order for the worker at a position in the pool. */
  static WorkerOrder order(SlotRange slots) {
    Endpoints nowhere = new Endpoints(URI.create("amqp://h"), URI.create("redis://h"));
    return new WorkerOrder(MemoryServers.JOB, "uid", nowhere, List.of("" + slots.position()), null);
  }

  @Override
  public InputStream output() {
    return InputStream.nullInputStream();
  }

  @Override
  public int waitFor() {
    return end.join();
  }

  @Override
  public void stop() {
    stopRequest.complete(true);
  }

  @Override
  public void kill() {
    end.complete(KILLED);
  }
}
