package io.gleaner.worker.handler.posix;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.process.ContainerControl;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * One running guard process (guard.sh, in its own session) and the two pipes to it: one for process
 * groups and one for deadlines. Only the guard holds the read ends, and no other child of the
 * worker inherits the write ends. Only one thread at a time may use an instance.
 */
final class GuardProcess {
  private static final String SHELL = "/bin/sh";
  private static final String SCRIPT = PackagedFile.text(GuardProcess.class, "guard.sh");

  private static final int GROUPS = 0;
  private static final int TIMERS = 1;

  /** The pipe through which the guard's timers wake it. The worker keeps neither end. */
  private static final int WAKE_UPS = 2;

  /** The guard is woken at most this often for new lines, which bounds how many are unread. */
  private static final long WAKE_INTERVAL_NANOS = 50_000_000;

  /** How long the guard may take to make room in a full pipe. */
  private static final int FULL_PIPE_MILLIS = 100;

  final Child child;
  private final Pipes pipes;
  private long deadlines;
  private long wokenAt = System.nanoTime();

  private GuardProcess(Child child, Pipes pipes) {
    this.child = child;
    this.pipes = pipes;
  }

  static GuardProcess start(String workerId) {
    String pid = Long.toString(ProcessHandle.current().pid());
    ContainerControl control = new ContainerControl(workerId);
    String folder = control.workerFolder().toString();
    String fixed = control.fixed().workerFolder().toString();
    List<Bytes> arguments =
        Stream.of(SHELL, "-c", SCRIPT, "gleaner-guard", workerId, pid, folder, fixed)
            .map(Bytes::utf8)
            .toList();
    // Pass only PATH. The guard must not see secrets, nor have GLEANER_WORKER, by which it finds
    // the processes to kill.
    Environment environment = Environment.ofThisProcess().filter("PATH"::equals);
    Spawner spawner = Spawner.forHelper(environment, List.of(3, 4));
    Pipes pipes = new Pipes(3);
    int timers = Pipes.NONE;
    int groups = Pipes.NONE;
    int wakeUps = Pipes.NONE;
    try {
      timers = pipes.openToWrite(TIMERS);
      groups = pipes.openToWrite(GROUPS);
      wakeUps = pipes.openToWrite(WAKE_UPS);
      int[] streams = {
        timers, pipes.descriptor(GROUPS), groups, wakeUps, pipes.descriptor(WAKE_UPS)
      };
      return new GuardProcess(
          spawner.spawn(arguments.get(0), arguments, List.of(), streams), pipes);
    } catch (SpawnException e) {
      pipes.close(TIMERS);
      pipes.close(GROUPS);
      throw GleanerException.unreachable(
          "cannot start /bin/sh for the guard process, which kills handlers if their worker dies: "
              + e.getMessage(),
          e);
    } finally {
      Pipes.closeDescriptor(timers);
      Pipes.closeDescriptor(groups);
      Pipes.closeDescriptor(wakeUps);
      pipes.close(WAKE_UPS);
    }
  }

  /**
   * Sends a line that adds or removes a process group. The guard may leave it in the pipe, but
   * reads it before it acts on a deadline or on the worker's end. If the guard does not accept the
   * line, it is killed, and {@link HandlerGuard} starts a new one.
   */
  void send(String line) {
    write(GROUPS, line);
    if (System.nanoTime() - wokenAt >= WAKE_INTERVAL_NANOS) {
      wake();
    }
  }

  /** Makes the guard read the lines that it has been sent. */
  void wake() {
    wokenAt = System.nanoTime();
    write(TIMERS, "");
  }

  /** Replaces the guard's deadline with one that is {@code seconds} from now. */
  void deadlineIn(double seconds) {
    deadlines++;
    // Announce the deadline on the groups pipe first, so that the guard sees it before any group
    // that is added later.
    write(GROUPS, "d " + deadlines);
    write(TIMERS, String.format(Locale.US, "%s %.3f", deadlines, seconds));
  }

  /**
   * Closes the pipes, which makes the guard kill all remaining handlers and then itself. Nothing
   * can be sent afterwards.
   */
  void closeInput() {
    pipes.close(GROUPS);
    pipes.close(TIMERS);
  }

  /** Waits until the guard has exited, and kills any of its timers that remain. Call only once. */
  void awaitEnd() {
    child.awaitEnd();
    child.finish(() -> {});
  }

  private void write(int pipe, String line) {
    byte[] bytes = (line + "\n").getBytes(StandardCharsets.US_ASCII);
    pipes.await(0);
    if (pipe == GROUPS && !pipes.ready(GROUPS) && pipes.descriptor(GROUPS) != Pipes.NONE) {
      // A user who has many pipes gets small ones, which can fill up between two wake-ups.
      wake();
      pipes.watch(TIMERS, false);
      pipes.await(FULL_PIPE_MILLIS);
      pipes.watch(TIMERS, true);
    }
    if (pipes.write(pipe, bytes, 0) < bytes.length) {
      // The guard is dead, or stuck with a full pipe. Kill it, so that a new one is started and
      // sent the full state.
      child.signalGroup(Child.KILL);
    }
  }
}
