package io.gleaner.worker.handler.container;

import io.gleaner.disk.OwnPath;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.platform.KernelFiles;
import io.gleaner.process.ContainerControl;
import io.gleaner.settings.WarnSignal;
import io.gleaner.worker.handler.posix.Child;
import io.gleaner.worker.handler.posix.Enclosure;
import io.gleaner.worker.handler.posix.SpawnException;
import io.gleaner.worker.handler.posix.Spawner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One container, from before its start until its removal. It shares a folder with its start.sh,
 * which creates {@code started} and then runs the command only if {@code allowed} exists. A stop
 * deletes {@code allowed} and then looks for {@code started}, so it cannot miss a container that
 * the engine is still creating.
 */
public final class Container implements Enclosure {
  static final String ALLOWED = "allowed";
  private static final Logger LOG = LoggerFactory.getLogger(Container.class);
  private static final Pattern CPU_TIME = Pattern.compile("(\\d{1,9})m *(\\d+)[.,](\\d+)s");

  final Path folder;
  final Mounts mounts;
  final List<String> line;
  private final String name;
  private final Host host;
  private final ContainerFiles files;
  private final boolean limitsMemory;
  private @Nullable ProcessHandle first;
  private boolean started;
  private boolean signalled;
  private boolean killed;
  private volatile long cpuMillis = -1;

  /**
   * What all containers of a worker have in common.
   *
   * @param visible whether their processes are in this system's /proc
   */
  record Host(Spawner spawner, ContainerControl control, boolean visible) {}

  Container(
      Host host,
      String name,
      ContainerFiles files,
      Mounts mounts,
      List<String> line,
      boolean limitsMemory) {
    this.host = host;
    this.name = name;
    this.files = files;
    this.folder = files.folder();
    this.mounts = mounts;
    this.line = line;
    this.limitsMemory = limitsMemory;
  }

  /** Starts the engine's client with these standard streams. */
  public Child start(int[] streams) throws SpawnException {
    List<Bytes> words = line.stream().map(Bytes::utf8).toList();
    Child client = host.spawner().spawn(words.get(0), words, List.of(), streams);
    client.standFor(this);
    return client;
  }

  /** Returns whether the engine has ended by itself without starting the command. */
  public synchronized boolean failedToStart() {
    return !hasStarted() && !signalled;
  }

  /** Reports files that a stream handler has left so far. Call it between two of its items. */
  public void lookForLeftFiles() {
    files.look(() -> host.visible() ? firstProcess() : Optional.empty());
  }

  synchronized boolean hasStarted() {
    started = started || Files.exists(folder.resolve("started"));
    return started;
  }

  synchronized Optional<ProcessHandle> firstProcess() {
    if (first == null && hasStarted() && !hasFinished()) {
      first = ContainerProcesses.first(name).orElse(null);
    }
    return Optional.ofNullable(first);
  }

  @Override
  public synchronized void signal(int signal) {
    signalled = true;
    forbidStart();
    if (killed || !hasStarted()) {
      return;
    }
    killed = signal == Child.KILL;
    Optional<ProcessHandle> found =
        host.visible() ? firstProcess().filter(ProcessHandle::isAlive) : Optional.empty();
    if (found.isEmpty()) {
      if (killed) {
        folder.resolve("killed").toFile().mkdir();
      }
      // The container runs Linux, whose signals may have other numbers than this system's.
      String action =
          Stream.of(WarnSignal.Name.values())
              .filter(it -> Child.number(it) == signal)
              .map(Enum::name)
              .findFirst()
              .orElse("KILL");
      DaemonThreads.start("container-signal", () -> control(action));
      return;
    }
    Child.signal((int) found.get().pid(), signal);
    ContainerProcesses.below(found.get()).forEach(pid -> Child.signal(pid, signal));
  }

  @Override
  public boolean hasFinished() {
    return Files.exists(folder.resolve("times"));
  }

  @Override
  public List<Integer> processes() {
    return host.visible()
        ? firstProcess().map(ContainerProcesses::below).orElse(List.of())
        : List.of();
  }

  @Override
  public void remove() {
    forbidStart();
    String times = hasStarted() ? KernelFiles.read(folder.resolve("times")) : "";
    if (times.isEmpty()) {
      // The script has not reached its end, so the container may have outlived its client.
      while (!control("REMOVE")) {
        LOG.warn("the container {} cannot be removed; trying again", name);
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
      }
    } else {
      cpuMillis =
          CPU_TIME
              .matcher(times)
              .results()
              .mapToLong(it ->
                  TimeUnit.MINUTES.toMillis(Long.parseLong(it.group(1)))
                      + Math.round(1000 * Double.parseDouble(it.group(2) + "." + it.group(3))))
              .sum();
    }
    files.count();
    try {
      own().delete();
    } catch (IOException e) {
      LOG.debug("{} stays until the worker's folder is removed", folder, e);
    }
  }

  @Override
  public long cpuMillis() {
    return cpuMillis;
  }

  @Override
  public boolean limitsMemory() {
    return limitsMemory;
  }

  private void forbidStart() {
    own().child(ALLOWED).deleteQuietly();
  }

  /** Returns the container's folder, which lies in that of its worker. */
  OwnPath own() {
    return host.control().ownFolder().below(folder);
  }

  private boolean control(String action) {
    return host.control().run(action, String.valueOf(folder.getFileName()));
  }
}
