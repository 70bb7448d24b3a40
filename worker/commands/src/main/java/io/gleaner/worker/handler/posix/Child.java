package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import io.gleaner.ledger.ResourceUsage;
import io.gleaner.process.ProcessStat;
import io.gleaner.settings.WarnSignal;
import java.io.File;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A child process that leads its own process group. The system cannot reuse the group's id while
 * the leader is unreaped or any member is alive. Once the group has been found empty, no more
 * signals are sent to it.
 */
public final class Child implements SignalTarget {
  // Signal numbers.
  public static final int KILL = 9;
  public static final int TERM = 15;

  private static final int P_PID = 1;
  static final int WNOHANG = 1;
  private static final int WEXITED = 4;
  private static final int SIGINFO_SIZE = 256;
  private static final int PIDFD_OPEN = 434;
  private static final int MAX_POLL_MILLIS = 16;
  private static final int CLIENT_EXIT_SECONDS = 10;
  private static final int SI_CODE = 8;
  private static final int CLD_EXITED = 1;
  private static final int CLD_DUMPED = 3;

  /**
   * The signals that terminals and supervisors send to a whole process group: HUP, INT, QUIT and
   * TERM.
   */
  private static final Set<Integer> GROUP_SIGNALS = Set.of(1, 2, 3, TERM);

  private final int pid;
  private final int pidfd;
  private volatile @Nullable ExitStatus status;
  private volatile ResourceUsage usage = ResourceUsage.UNKNOWN;
  private volatile @Nullable Enclosure enclosure;
  private boolean gone;
  private boolean unexecuted;

  Child(int pid, boolean withDescriptor) {
    this.pid = pid;
    this.pidfd = withDescriptor ? (int) Libc.Linux.syscall(PIDFD_OPEN, pid, 0) : Pipes.NONE;
  }

  /** Returns the number that a signal has on this system. */
  public static int number(WarnSignal.Name signal) {
    return switch (signal) {
      case HUP -> 1;
      case INT -> 2;
      case QUIT -> 3;
      case USR1 -> Platform.isLinux() ? 10 : 30;
      case USR2 -> Platform.isLinux() ? 12 : 31;
      case ALRM -> 14;
      case TERM -> TERM;
      case URG -> Platform.isLinux() ? 23 : 16;
      case XCPU -> 24;
    };
  }

  /** Returns the process id, which is also the id of its process group. */
  public int pid() {
    return pid;
  }

  /**
   * Returns a pidfd that becomes readable when the process exits. Returns {@link Pipes#NONE} if the
   * system has no pidfds (before Linux 5.3, or not Linux); the caller must then poll {@link
   * #ended}.
   */
  public int descriptor() {
    return pidfd;
  }

  /** Declares that the child is a client, so that signals and measurements concern its command. */
  public void standFor(Enclosure command) {
    enclosure = command;
  }

  /** Returns where the command runs, or null if the child is the command itself. */
  public @Nullable Enclosure enclosure() {
    return enclosure;
  }

  /** Sends a signal to one process. */
  public static void signal(int pid, int signal) {
    Libc.kill(pid, signal);
  }

  /**
   * Sends a signal to every process in the child's group or enclosure, unless that is known to be
   * empty.
   */
  @Override
  public void signalGroup(int signal) {
    Enclosure command = enclosure;
    if (command == null) {
      signalOwnGroup(signal);
      return;
    }
    command.signal(signal);
    if (signal == KILL) {
      // A client cleans up after its command, so it is killed only if it hangs.
      CompletableFuture.delayedExecutor(CLIENT_EXIT_SECONDS, TimeUnit.SECONDS)
          .execute(() -> signalOwnGroup(KILL));
    }
  }

  @Override
  public boolean hasFinished() {
    Enclosure command = enclosure;
    return command == null ? ended() && !hasSurvivors() : command.hasFinished();
  }

  private synchronized void signalOwnGroup(int signal) {
    if (!gone) {
      Libc.kill(-pid, signal);
    }
  }

  /**
   * Kills the child's group, and those of the given processes that are in its session. Programs
   * such as timeout(1) move to a group of their own.
   */
  public synchronized void killSession(List<Integer> members) {
    signalGroup(KILL);
    for (int member : members) {
      if (!gone && Sessions.leaderOf(member) == pid) {
        Libc.kill(member, KILL);
      }
    }
  }

  /** Returns what the kernel reports about the child. Nothing is known until it has been reaped. */
  public ResourceUsage usage() {
    Enclosure command = enclosure;
    return command == null ? usage : new ResourceUsage(-1, command.cpuMillis());
  }

  /** Returns true if the process has exited, without reaping it. */
  public boolean ended() {
    return waitUnreaped(WNOHANG);
  }

  /** Waits until the process has exited, without reaping it. */
  public void awaitEnd() {
    while (!waitUnreaped(0)) {
      // On macOS, the wait returns at once for as long as the child is paused.
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(MAX_POLL_MILLIS));
    }
  }

  /**
   * Reaps the process, which must have exited, and returns true if other processes in its group are
   * still running.
   */
  public synchronized boolean hasSurvivors() {
    if (enclosure != null) {
      return false;
    }
    reap();
    gone = gone || !groupExists() || reapIfAllEnded();
    return !gone;
  }

  /**
   * Kills the remaining processes of the group, reaps the child, and waits until the group is
   * empty. Call only once.
   *
   * @param afterKilling runs as soon as the group needs no more signals
   */
  public ExitStatus finish(Runnable afterKilling) {
    Enclosure command = enclosure;
    if (command != null && !ended()) {
      signalGroup(KILL);
      awaitEnd();
    }
    boolean wasGone;
    synchronized (this) {
      signalOwnGroup(KILL);
      wasGone = gone;
      gone = true;
    }
    afterKilling.run();
    ExitStatus exit = reap();
    if (!wasGone) {
      awaitEmptyGroup();
    }
    if (command != null) {
      command.remove();
    }
    Pipes.closeDescriptor(pidfd);
    return exit;
  }

  /**
   * Returns true if the child was killed before it executed its program. A new child is briefly in
   * the worker's process group, where a signal to that group, such as Ctrl-C, can reach it.
   */
  public boolean killedBeforeExec(ExitStatus exit) {
    return unexecuted && GROUP_SIGNALS.contains(exit.signal());
  }

  private synchronized ExitStatus reap() {
    ExitStatus known = status;
    if (known != null) {
      return known;
    }
    // One allocation holds the usage, followed by the status word.
    try (Memory used = new Memory(Rusage.SIZE + Integer.BYTES)) {
      Pointer word = used.share(Rusage.SIZE);
      word.setInt(0, 0);
      int result;
      do {
        result = Libc.wait4(pid, word, 0, used);
      } while (result < 0 && Native.getLastError() == Libc.EINTR);
      OrphanReaper.forget(pid);
      known = ExitStatus.of(word.getInt(0));
      usage = result < 0 ? ResourceUsage.UNKNOWN : Rusage.ofChild(used);
      status = known;
      return known;
    }
  }

  /**
   * Returns whether the si_code from waitid means that the child has exited or was killed. It is 0
   * while the child runs. macOS also reports a paused child, although it is not asked to.
   */
  static boolean isEnd(int code) {
    return code >= CLD_EXITED && code <= CLD_DUMPED;
  }

  private boolean waitUnreaped(int options) {
    if (status != null) {
      return true;
    }
    try (Memory info = new Memory(SIGINFO_SIZE)) {
      info.clear();
      int result = Libc.waitid(P_PID, pid, info, WEXITED | Libc.WNOWAIT | options);
      if (result != 0) {
        // After EINTR the caller must try again. Any other error means that the child no longer
        // exists.
        return Native.getLastError() != Libc.EINTR;
      }
      boolean ended = isEnd(info.getInt(SI_CODE));
      unexecuted =
          ended
              && info.getInt(SI_CODE) != CLD_EXITED
              && ProcessStat.of(pid).filter(stat -> !stat.executed()).isPresent();
      return ended;
    }
  }

  /**
   * Waits until the killed group has no live process. This takes microseconds, unless a process is
   * stuck in an uninterruptible system call.
   */
  private void awaitEmptyGroup() {
    int pause = 1;
    while (groupExists()) {
      // The remaining processes may be zombies, which stay forever in a container whose init
      // process does not reap them. Only /proc shows that.
      if (pause > 1 && reapIfAllEnded()) {
        return;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
      pause = Math.min(2 * pause, MAX_POLL_MILLIS);
    }
  }

  private boolean groupExists() {
    if (Libc.kill(-pid, 0) != 0) {
      return Native.getLastError() != Libc.ESRCH;
    }
    reapGroup();
    return Libc.kill(-pid, 0) == 0 || Native.getLastError() != Libc.ESRCH;
  }

  /** Returns true if the group has no live process, and then reaps those that it can. */
  private boolean reapIfAllEnded() {
    if (!onlyZombies()) {
      return false;
    }
    // A process may have ended since groupExists reaped the group.
    reapGroup();
    return true;
  }

  /** As process 1 of a container, the worker inherits the group's orphans and must reap them. */
  private void reapGroup() {
    while (Libc.waitpid(-pid, Pointer.NULL, WNOHANG) > 0) {
      // Each call reaps one process.
    }
  }

  private boolean onlyZombies() {
    // ProcessHandle.allProcesses() is not used: it reads every process's stat file but does not
    // expose the process group.
    String[] names = new File("/proc").list();
    return names != null
        && ProcessStat.of(ProcessHandle.current().pid()).isPresent()
        && Stream.of(names)
            .filter(name -> Character.isDigit(name.charAt(0)))
            .filter(name -> Libc.getpgid(Integer.parseInt(name)) == pid)
            .flatMap(name -> ProcessStat.of(Long.parseLong(name)).stream())
            .noneMatch(stat -> stat.group() == pid && !stat.ended());
  }
}
