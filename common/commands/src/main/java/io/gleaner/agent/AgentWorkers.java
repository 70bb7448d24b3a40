package io.gleaner.agent;

import io.gleaner.agent.WorkerProtocol.Launch;
import io.gleaner.agent.WorkerProtocol.Watch;
import io.gleaner.disk.DraftFile;
import io.gleaner.disk.OwnPath;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.prepare.Preparation;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** All workers that an agent has been asked about, on any connection. It is thread-safe. */
final class AgentWorkers {
  private final Map<String, SupervisedWorker> workers = new HashMap<>();
  private final Path folder;
  private final AtomicInteger shipments = new AtomicInteger();
  private String redis = "";
  private boolean ending;

  AgentWorkers(Path folder) {
    this.folder = folder;
  }

  /** Serves a channel that the coordinator has opened, until it ends. */
  void serve(Channel channel) {
    try (channel) {
      int first = channel.read();
      if (first == ShipmentProtocol.MARK) {
        receive(channel);
        return;
      }
      PushbackInputStream whole = new PushbackInputStream(channel);
      whole.unread(first);
      DataInputStream in = new DataInputStream(whole);
      Watch watch = Watch.read(in);
      publish(watch.redis());
      Launch launch = watch.from() == Watch.NEW_WORKER ? Launch.read(in) : null;
      SupervisedWorker worker = launch == null ? find(watch.id()) : start(watch.id(), launch);
      if (worker != null) {
        worker.serve(channel, watch.from());
      }
    } catch (IOException e) {
      // The connection has ended. The worker goes on, and the next connection asks for it.
    }
  }

  private void receive(Channel channel) throws IOException {
    shipments.incrementAndGet();
    try {
      new ShipmentReceiver(channel, folder.resolveSibling(Preparation.CACHE_NAME)).serve();
    } finally {
      shipments.decrementAndGet();
    }
  }

  /** Returns null for a launch that comes too late, from a connection that has ended. */
  private synchronized @Nullable SupervisedWorker start(String id, Launch launch) {
    if (ending || workers.containsKey(id)) {
      return null;
    }
    SupervisedWorker worker = new SupervisedWorker(id, folder);
    workers.put(id, worker);
    DaemonThreads.start("worker", () -> worker.run(launch));
    return worker;
  }

  private synchronized SupervisedWorker find(String id) {
    SupervisedWorker worker = workers.get(id);
    if (worker == null) {
      worker = new SupervisedWorker(id, folder);
      worker.neverStarted();
      workers.put(id, worker);
    }
    return worker;
  }

  /** Writes the URI to the file that the workers read before each connection to Redis. */
  private synchronized void publish(String uri) {
    if (uri.equals(redis)) {
      return;
    }
    // A temporary file gives access only to the owner.
    try (DraftFile draft =
        new DraftFile(
            OwnPath.createTempFile(folder, "redis", ".new"), folder.resolve(HostAgent.URI_FILE))) {
      draft.commit(uri);
      redis = uri;
    } catch (IOException e) {
      // New workers have the URI anyway. Earlier ones cannot reconnect, and end with their leases.
    }
  }

  /** Returns whether a worker runs, or a shipment has yet to be finished or removed. */
  synchronized boolean anyRunning() {
    return shipments.get() > 0 || workers.values().stream().anyMatch(SupervisedWorker::isRunning);
  }

  synchronized boolean anyUnreportedFailure() {
    return workers.values().stream().anyMatch(SupervisedWorker::hasUnreportedFailure);
  }

  /** Makes all workers stop without finishing their items, and starts no more. */
  synchronized void endAll() {
    ending = true;
    workers.values().forEach(SupervisedWorker::end);
  }
}
