package io.gleaner.worker.handler.posix;

import io.gleaner.config.PackagedFile;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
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

  final Child child;
  private final Pipes pipes;
  private long deadlines;

  private GuardProcess(Child child, Pipes pipes) {
    this.child = child;
    this.pipes = pipes;
  }

  static GuardProcess start(String workerId) {
    String pid = Long.toString(ProcessHandle.current().pid());
    String folder = HandlerGuard.folder(workerId).toString();
    List<Bytes> arguments =
        Stream.of(SHELL, "-c", SCRIPT, "gleaner-guard", workerId, pid, folder)
            .map(Bytes::utf8)
            .toList();
    // Pass only PATH. The guard must not see secrets, nor have GLEANER_WORKER, by which it finds
    // the processes to kill.
    Environment environment = Environment.ofThisProcess().filter("PATH"::equals);
    Spawner spawner = Spawner.forOwnPrograms(environment);
    Pipes pipes = new Pipes(2);
    int timers = Pipes.NONE;
    int groups = Pipes.NONE;
    try {
      timers = pipes.openToWrite(TIMERS);
      groups = pipes.openToWrite(GROUPS);
      // Only descriptors 0 to 2 can be passed to a child, so the guard reads deadlines from 0 and
      // groups from 2. Descriptor 1 lets its timers write to the groups pipe.
      int echo = pipes.descriptor(GROUPS);
      Bytes file = arguments.get(0);
      return new GuardProcess(
          spawner.spawn(file, arguments, List.of(), timers, echo, groups), pipes);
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
    }
  }

  /**
   * Sends a line that adds or removes a process group, without blocking. If the guard does not
   * accept the line, it is killed, and {@link HandlerGuard} starts a new one.
   */
  void send(String line) {
    write(GROUPS, line);
  }

  /** Replaces the guard's deadline with one that is {@code seconds} from now, without blocking. */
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
    ExitStatus unused = child.finish(() -> {});
  }

  private void write(int pipe, String line) {
    byte[] bytes = (line + "\n").getBytes(StandardCharsets.US_ASCII);
    pipes.await(0);
    if (pipes.write(pipe, bytes, 0) < bytes.length) {
      // The guard is dead, or stuck with a full pipe. Kill it, so that a new one is started and
      // sent the full state.
      child.signalGroup(Child.KILL);
    }
  }
}
