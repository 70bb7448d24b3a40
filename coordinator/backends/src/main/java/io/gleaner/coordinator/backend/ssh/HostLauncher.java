package io.gleaner.coordinator.backend.ssh;

import static io.gleaner.settings.JobSettings.CHECKPOINTS;
import static io.gleaner.settings.JobSettings.LOCAL_CHECKPOINTS;

import io.gleaner.agent.HostCapacity;
import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.ProcessLauncher;
import io.gleaner.coordinator.launch.SlotRange;
import io.gleaner.coordinator.launch.StartedWorker;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.failure.ExitCause;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.Remedy;
import io.gleaner.report.WorkerLine;
import io.gleaner.resources.ItemResources.Resource;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.statefolder.StateEntry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops single workers on any host, each with a log on this machine. It passes their
 * reports on to the run, and adds the host's name to their own messages.
 */
final class HostLauncher implements AutoCloseable {

  /**
   * How long a worker's own message is held back. If it is the worker's reason for a configuration
   * error, it is reported as the reason why the host is left out instead.
   */
  private static final long MESSAGE_DELAY_MILLIS = 2_000;

  /** A worker without a run ends after this time, or with its last lease if that is later. */
  private static final String ORPHAN_TIMEOUT = "--orphan-timeout=20s";

  private final HandlerSettings handler;
  private final OpenJob job;
  private final @Nullable Path commandFile;
  private final int slotsPerWorker;
  private final PoolListener listener;
  private final ProcessLauncher launcher;
  private final Map<SshHost, Supplier<String>> ids = new HashMap<>();
  private final Map<String, SshHost> hosts = new ConcurrentHashMap<>();
  private final Map<String, Message> lastMessages = new ConcurrentHashMap<>();
  private final Map<String, ExitCause> causes = new ConcurrentHashMap<>();
  private final Map<String, FatalError> fatalErrors = new ConcurrentHashMap<>();
  private final Set<String> adopted = ConcurrentHashMap.newKeySet();

  HostLauncher(
      JobDescription description,
      boolean fixedConcurrency,
      OpenJob job,
      StartedWorker.Starter local,
      PoolListener listener) {
    this.handler = description.handler();
    this.job = job;
    this.commandFile = job.files().keepCommand(description.command());
    this.slotsPerWorker = fixedConcurrency ? handler.concurrency() : mostSlots(handler);
    this.listener = listener;
    this.launcher =
        new ProcessLauncher(
            local,
            job.files().folder().createFolder(StateEntry.WORKER_LOGS.fileName()),
            ProcessLauncher.grace(handler.maxStopTime()),
            new Reports());
  }

  private static int mostSlots(HandlerSettings handler) {
    int slots = HostCapacity.MAX_SLOTS;
    while (slots > 1 && !handler.fitsInOneWorker(slots)) {
      slots--;
    }
    return slots;
  }

  /**
   * Returns the slots of a host for which the user has given no number. Items with their own sizes
   * get a single worker if possible, because each worker takes items for the whole host.
   */
  int defaultSlots(HostCapacity capacity) {
    if (!handler.hasItemSizes() || slotsPerWorker == 1) {
      return capacity.usual();
    }
    return handler.resources().varies(Resource.CPUS)
        ? slotsPerWorker
        : Math.min(capacity.usual(), slotsPerWorker);
  }

  /** Returns whether commands have only the programs that are installed on their host. */
  boolean usesInstalledPrograms() {
    return !handler.needsPreparation();
  }

  int slotsPerWorker() {
    return slotsPerWorker;
  }

  /**
   * Starts a worker and returns its id. Throws a configuration error if the Job cannot run on a
   * host that does not share the run's folder.
   */
  String launch(SshHost host, HostConnection connection, SlotRange slots) {
    long pid = ProcessHandle.current().pid();
    String id = ids.computeIfAbsent(host, it -> ProcessLauncher.ids(it.label(), pid)).get();
    watch(id, host, connection, slots);

    return id;
  }

  /** Takes over a worker that an earlier connection has left, and that may have exited since. */
  void adopt(String id, SshHost host, HostConnection connection, SlotRange slots) {
    adopted.add(id);
    watch(id, host, connection, slots);
  }

  private void watch(String id, SshHost host, HostConnection connection, SlotRange slots) {
    // Even a host that shares the run's folder cannot count on all others to do so.
    HandlerSettings settings =
        connection.adapt(handler).with(LOCAL_CHECKPOINTS, handler.get(CHECKPOINTS));
    List<String> options = new ArrayList<>(slots.workerOptions(settings));
    options.addAll(List.of("--check-script", "--host=" + host.workerHost()));
    hosts.put(id, host);
    if (!host.isThisMachine()) {
      options.add(ORPHAN_TIMEOUT);
      listener.mayVanish(id, lossOf(host));
    }
    WorkerOrder order =
        new WorkerOrder(job.name(), job.uid(), job.endpoints(), options, commandFile);
    launcher.launch(id, connection.adapt(order), connection.starter(slots.position()));
  }

  private static String lossOf(SshHost host) {
    return "the connection to %s was lost".formatted(host.name());
  }

  /** Returns the host on which a worker runs or has run. */
  SshHost hostOf(String id) {
    return Objects.requireNonNull(hosts.get(id), id);
  }

  /**
   * Returns the command that logs in to a worker's host, or an empty list if this run did not start
   * it.
   */
  List<String> loginTo(String id) {
    SshHost host = hosts.get(id);
    return host == null ? List.of() : host.command();
  }

  /** The last message of a worker that has exited with a configuration error, and its kind. */
  record FatalError(String text, ExitCause cause) {}

  /** Returns why a worker has exited with a configuration error. */
  FatalError takeFatalError(String id) {
    return Objects.requireNonNullElse(
        fatalErrors.remove(id), new FatalError("its worker cannot start", ExitCause.OTHER));
  }

  /** Returns a remedy as the run's user should read it. */
  String word(Remedy remedy) {
    return listener.frontEnd().word(remedy);
  }

  void stop(String id) {
    launcher.stop(id);
  }

  void killAll() {
    launcher.killAll();
  }

  @Override
  public void close() {
    launcher.close();
  }

  /** Prints a worker's message, unless that has been done. */
  private void print(String id, Message message) {
    if (message.printed().compareAndSet(false, true)) {
      listener.line(id, hostOf(id).name() + ": " + message.text());
    }
  }

  private record Message(String text, AtomicBoolean printed) {}

  private final class Reports implements PoolListener {
    @Override
    public void exited(String id, int exitCode) {
      Message last = lastMessages.remove(id);
      ExitCause cause = causes.remove(id);
      if (last != null && exitCode == ExitCode.USAGE.code()) {
        last.printed().set(true);
        fatalErrors.put(
            id, new FatalError(last.text(), Objects.requireNonNullElse(cause, ExitCause.OTHER)));
      } else if (last != null) {
        print(id, last);
      }
      if (adopted.remove(id)
          && (exitCode == ExitCode.STOPPED.code() || exitCode == ExitCode.TERMINATED.code())) {
        // The worker may have stopped while it could not reach the ledger to return its items.
        listener.gone(id, lossOf(hostOf(id)));
      }
      listener.exited(id, exitCode);
    }

    @Override
    public void contactLost(String id, String reason) {
      lastMessages.remove(id);
      listener.contactLost(id, reason);
    }

    @Override
    public void line(String id, String line) {
      WorkerLine parsed = WorkerLine.parse(line);
      if (parsed instanceof WorkerLine.Message said) {
        holdBack(id, new Message(said.text(), new AtomicBoolean()));
      } else if (parsed instanceof WorkerLine.Exit exit) {
        causes.put(id, exit.cause());
      } else {
        listener.line(id, line);
      }
    }

    private void holdBack(String id, Message message) {
      Message previous = lastMessages.put(id, message);
      if (previous != null) {
        print(id, previous);
      }
      CompletableFuture.delayedExecutor(MESSAGE_DELAY_MILLIS, TimeUnit.MILLISECONDS)
          .execute(() -> print(id, message));
    }
  }
}
