package io.gleaner.coordinator.backend.ssh;

import io.gleaner.agent.HostCapacity;
import io.gleaner.agent.WorkerProtocol;
import io.gleaner.coordinator.backend.ssh.HostConnector.LeftOut;
import io.gleaner.coordinator.backend.ssh.HostConnector.State;
import io.gleaner.coordinator.backend.ssh.HostConnector.Up;
import io.gleaner.coordinator.launch.ReportedSize;
import io.gleaner.coordinator.launch.SlotRange;
import io.gleaner.coordinator.launch.WorkerEnd;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.ExitCause;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.failure.Remedy;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.reconnect.ExponentialBackoff;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The workers of one host. It keeps as many running as the host's slots need, and leaves the host
 * out of the run if they cannot work there. Only the run's main thread uses it.
 */
final class HostWorkers {
  private static final ExponentialBackoff RESTART_DELAYS =
      new ExponentialBackoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

  /** The failure of a worker that was adopted this recently is put down to the outage. */
  private static final Duration AFTER_OUTAGE = Duration.ofSeconds(15);

  private static final int UNKNOWN_SIZE = -1;

  final SshHost host;
  final HostConnector connector;
  final HostAgents agents;
  final ReportedSize size = new ReportedSize();

  private final int index;
  private final HostLauncher launcher;
  private final int backoffLimit;
  private final Notices notices;
  private final Map<String, Worker> workers = new HashMap<>();
  private int slots;
  private int failures;
  private boolean announced;

  /** Whether items wait that differ in their needs, and none of them fits on this host. */
  private boolean tooSmall;

  private Instant nextStart = Instant.MIN;

  /** Why the host's workers cannot work, or null. */
  private @Nullable String unfit;

  /** Why the host is left out until it is tried again, or null. Its connection stays open. */
  private @Nullable String retired;

  /** The latest connection, once its earlier workers have been adopted. */
  private @Nullable HostConnection current;

  private static final class Worker {
    final int position;
    final HostConnection connection;
    int slots;
    boolean resized;
    boolean stopping;
    Instant excusedUntil = Instant.MIN;

    Worker(int position, HostConnection connection, int slots) {
      this.position = position;
      this.connection = connection;
      this.slots = slots;
    }
  }

  /** Creates the workers of a host, whose index selects its range of slot numbers. */
  HostWorkers(
      SshHost host,
      int index,
      HostConnector connector,
      HostAgents agents,
      HostLauncher launcher,
      int backoffLimit,
      Notices notices) {
    this.host = host;
    this.index = index;
    this.connector = connector;
    this.agents = agents;
    this.launcher = launcher;
    this.backoffLimit = backoffLimit;
    this.notices = notices;
  }

  State state() {
    String reason = unfit == null ? retired : unfit;
    return reason == null ? connector.state() : new LeftOut(reason);
  }

  /** Tells the user, once, if the host is left out. */
  void announceIfLeftOut() {
    if (!announced && retired == null && state() instanceof LeftOut out) {
      announced = true;
      notices.say("%s is left out of this run: %s.".formatted(host.name(), out.reason()));
    }
  }

  /** Returns whether the host has answered, but has yet to receive what its workers need. */
  boolean isReceiving() {
    return current == null && connector.hasAnswered() && state() instanceof HostConnector.Starting;
  }

  /** Returns whether commands run here, in a scratch folder instead of the run's own. */
  boolean usesScratchFolder() {
    return current != null && !current.sharesFolder() && unfit == null;
  }

  /** Returns how many slots the host should have. */
  int slots() {
    return slots;
  }

  void observe(Backlog backlog) {
    size.observe(backlog, workers.keySet());
    tooSmall =
        size.get()
                .filter(
                    room -> backlog.next().stream().noneMatch(it -> it.needs().size().fitsIn(room)))
                .isPresent()
            && !backlog.classes().isEmpty();
  }

  /** Returns how strongly this host claims a slot that another could have as well. */
  int rank() {
    return tooSmall ? -1 : slots;
  }

  /** Returns how many workers have neither ended nor been lost. */
  int count() {
    return workers.size();
  }

  boolean exceededBackoffLimit() {
    return failures > backoffLimit;
  }

  /** Returns how many items may be running here, according to the workers' last heartbeats. */
  int slotsInUse(Map<String, WorkerInfo> heartbeats) {
    Set<String> all = new HashSet<>(agents.workers());
    all.addAll(workers.keySet());
    int inUse = 0;
    for (String id : all) {
      WorkerInfo info = heartbeats.get(id);
      inUse += info == null ? 0 : Math.max(info.slots(), info.running());
    }
    return inUse;
  }

  /** Returns whether a worker is on its way that is not among those that have registered. */
  boolean expectsWorker(Set<String> registered) {
    State state = state();
    return state instanceof HostConnector.Starting
        || (state instanceof Up up
            && (!up.connection().equals(current) || !registered.containsAll(workers.keySet())));
  }

  /** Takes over the workers that a new connection finds, once the loss of the last is settled. */
  void adopt(Instant now) {
    if (!workers.isEmpty()
        || !(connector.state() instanceof Up up)
        || up.connection().equals(current)) {
      return;
    }
    HostConnection connection = up.connection();
    if (current == null && !connection.earlierWorkers().isEmpty()) {
      notices.say("%s: continuing with the workers of the previous run.".formatted(host.name()));
    }
    current = connection;
    connection
        .earlierWorkers()
        .forEach((id, position) -> {
          Worker worker = new Worker(position, connection, UNKNOWN_SIZE);
          worker.excusedUntil = now.plus(AFTER_OUTAGE);
          launcher.adopt(id, host, connection, range(position));
          workers.put(id, worker);
        });
  }

  /** Adds the slots of each worker that has other slots than it started with. */
  void addResized(Map<String, Integer> resized) {
    workers.forEach((id, worker) -> {
      if (worker.resized) {
        resized.put(id, worker.slots);
      }
    });
  }

  /** Gives the host this many slots, by resizing workers and starting those that are missing. */
  void provide(int wanted, Instant now) {
    slots = wanted;
    for (Worker worker : workers.values()) {
      int size = sizeAt(worker.position);
      worker.resized |= size != worker.slots;
      worker.slots = size;
    }
    Set<Integer> taken =
        workers.values().stream().map(it -> it.position).collect(Collectors.toSet());
    for (int position = 0; sizeAt(position) > 0 && !now.isBefore(nextStart); position++) {
      if (!taken.contains(position) && unfit == null && current != null && current.isOpen()) {
        start(current, position);
      }
    }
  }

  private int sizeAt(int position) {
    int perWorker = launcher.slotsPerWorker();
    return Math.max(0, Math.min(perWorker, slots - position * perWorker));
  }

  private SlotRange range(int position) {
    // Each host has its own thousand of slot numbers, so it can grow whatever the others do.
    int first = 1 + index * HostCapacity.MAX_SLOTS + position * launcher.slotsPerWorker();
    return new SlotRange(position, first, sizeAt(position));
  }

  private void start(HostConnection connection, int position) {
    SlotRange range = range(position);
    try {
      workers.put(
          launcher.launch(host, connection, range), new Worker(position, connection, range.size()));
    } catch (GleanerException e) {
      if (e.kind() != ErrorKind.CONFIGURATION) {
        throw e;
      }
      leaveOut("it does not share this folder. " + e.getMessage());
    }
  }

  /** Asks all workers to stop. */
  void stopAll() {
    workers.forEach((id, worker) -> {
      if (!worker.stopping) {
        worker.stopping = true;
        launcher.stop(id);
      }
    });
  }

  /** Takes note of a worker's end. */
  void settle(String id, WorkerEnd end, Instant now) {
    Worker worker = Objects.requireNonNull(workers.remove(id), id);
    HostLauncher.FatalError error = launcher.takeFatalError(id);
    if (!(end instanceof WorkerEnd.ContactLost)) {
      agents.forget(id);
    }
    if (!worker.stopping
        && now.isAfter(worker.excusedUntil)
        && end instanceof WorkerEnd.Exited exit) {
      if (exit.exitCode() == ExitCode.USAGE.code()) {
        leaveOut(explain(error, worker.connection));
      } else if (!WorkerProtocol.isOrderly(exit.exitCode())) {
        countFailure(now);
      }
    }
    disconnectIfUnfit();
  }

  private String explain(HostLauncher.FatalError error, HostConnection connection) {
    String reason = error.text().replaceFirst("\\.$", "");
    if (error.cause() == ExitCause.MISSING_PROGRAM && launcher.usesInstalledPrograms()) {
      return "%s. To bring a conda or virtual environment along, %s"
          .formatted(reason, launcher.word(Remedy.BRING_SOFTWARE));
    }
    if (error.cause() == ExitCause.MISSING_FILE && !connection.sharesFolder()) {
      return "%s. The host does not share this folder. To copy a file there, %s"
          .formatted(reason, launcher.word(Remedy.SEND_FILE));
    }
    return reason;
  }

  /** Counts a failed worker towards this host's back-off limit, and delays the next start. */
  void countFailure(Instant now) {
    failures++;
    nextStart = now.plus(RESTART_DELAYS.after(failures, /* random= */ 0));
    if (exceededBackoffLimit()) {
      leaveOut(
          "its workers have failed %s".formatted(failures == 1 ? "once" : failures + " times"));
    }
  }

  /** Leaves the host out without a notice. Its workers get no slots, and so finish their items. */
  void retire(String reason) {
    retired = reason.replaceFirst("\\.$", "");
  }

  void readmit() {
    retired = null;
  }

  private void leaveOut(String reason) {
    if (unfit == null) {
      unfit = reason.replaceFirst("\\.$", "");
      stopAll();
      disconnectIfUnfit();
    }
  }

  private void disconnectIfUnfit() {
    if (unfit != null && workers.isEmpty() && agents.workers().isEmpty()) {
      connector.close();
    }
  }
}
