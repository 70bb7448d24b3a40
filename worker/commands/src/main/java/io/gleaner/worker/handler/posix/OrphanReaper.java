package io.gleaner.worker.handler.posix;

import com.sun.jna.Pointer;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.process.ProcessStat;
import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;

/**
 * Reaps the orphans that a worker inherits as process 1 of a container. {@link Child} reaps a
 * command's own process group, but programs such as timeout(1) and setsid(1) leave it.
 */
final class OrphanReaper {
  private static final boolean IS_INIT = ProcessHandle.current().pid() == 1;
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The processes whose exit status a {@link Child} still needs. */
  private static final Set<Integer> exempted = ConcurrentHashMap.newKeySet();

  /** Prevents reaping between the start of a child and its exemption. */
  private static final ReadWriteLock starting = new ReentrantReadWriteLock();

  static {
    if (IS_INIT) {
      DaemonThreads.start("orphan-reaper", OrphanReaper::reapForever);
    }
  }

  private OrphanReaper() {}

  /** Starts a child, and leaves reaping it to the caller. */
  static Child exempt(Start start) throws SpawnException {
    if (!IS_INIT) {
      return start.run();
    }
    starting.readLock().lock();
    try {
      Child child = start.run();
      exempted.add(child.pid());
      return child;
    } finally {
      starting.readLock().unlock();
    }
  }

  /** Ends the exemption of a child that has been reaped, because its id may be used again. */
  static void forget(int pid) {
    exempted.remove(pid);
  }

  private static void reapForever() {
    while (true) {
      List<Integer> found = zombies();
      // The pause lets the JDK reap those of its own children that have left our process group.
      LockSupport.parkNanos(INTERVAL.toNanos());
      found.forEach(OrphanReaper::reap);
    }
  }

  private static List<Integer> zombies() {
    int ownGroup = Libc.getpgid(0);
    return Stream.ofNullable(new File("/proc").list())
        .flatMap(Stream::of)
        .filter(name -> Character.isDigit(name.charAt(0)))
        .map(Integer::valueOf)
        .filter(pid -> !exempted.contains(pid) && Libc.getpgid(pid) != ownGroup)
        .filter(pid -> ProcessStat.of(pid).filter(ProcessStat::ended).isPresent())
        .toList();
  }

  private static void reap(int pid) {
    starting.writeLock().lock();
    try {
      if (!exempted.contains(pid)) {
        // This has no effect on the child of another process.
        Libc.waitpid(pid, Pointer.NULL, Child.WNOHANG);
      }
    } finally {
      starting.writeLock().unlock();
    }
  }

  /** Starts one child process. */
  interface Start {
    Child run() throws SpawnException;
  }
}
