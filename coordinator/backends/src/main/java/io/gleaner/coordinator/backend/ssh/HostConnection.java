package io.gleaner.coordinator.backend.ssh;

import io.gleaner.agent.HostCapacity;
import io.gleaner.coordinator.launch.StartedWorker;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.settings.HandlerSettings;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A host on which workers can be started now. It is thread-safe. */
interface HostConnection {
  HostCapacity capacity();

  /** Returns whether commands on the host run in the run's own folder. */
  boolean sharesFolder();

  /**
   * Returns what starts a worker without blocking, or takes over one of {@link #earlierWorkers}.
   *
   * @param position tells the workers of this host apart; a replacement has the same
   */
  StartedWorker.Starter starter(int position);

  /** Returns the positions, by id, of the workers that earlier connections have left here. */
  default Map<String, Integer> earlierWorkers() {
    return Map.of();
  }

  /** Makes the workers end with this connection. The result completes when that has been sent. */
  default CompletableFuture<Boolean> tieWorkers() {
    return CompletableFuture.completedFuture(true);
  }

  /** Returns the order with the paths and addresses that are right on this host. */
  WorkerOrder adapt(WorkerOrder order);

  /** Returns the settings that suit this host's working folder. */
  default HandlerSettings adapt(HandlerSettings handler) {
    return sharesFolder() ? handler : handler.sendingOutput();
  }

  /** Returns false as soon as the connection has ended. */
  boolean isOpen();

  /** Returns for how long the host has not answered. */
  Duration silence();

  /** Waits until the connection has ended and is cleaned up, and returns the reason. */
  String awaitEnd();

  /** Ends the connection without waiting. Another machine that learns of it ends its workers. */
  void close();
}
