package io.gleaner.worker.handler.exec;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.container.Container;
import io.gleaner.worker.handler.posix.Child;
import io.gleaner.worker.handler.posix.ExitStatus;
import io.gleaner.worker.handler.posix.Pipes;
import io.gleaner.worker.handler.posix.ProcessGuard;
import io.gleaner.worker.handler.posix.SpawnException;
import io.gleaner.worker.handler.posix.Spawner;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;

/**
 * A child process that handles items, with pipes to its standard streams. It is registered with the
 * guard process while it runs. Only one thread at a time may use an instance, but any thread may
 * signal the process.
 */
final class PipedProgram implements AutoCloseable {
  // Indexes into Pipes: the three standard streams, and the descriptor that signals the process's
  // exit.
  static final int STDIN = 0;
  static final int STDOUT = 1;
  static final int STDERR = 2;
  private static final int END = 3;

  /**
   * Limits the bytes read after the program has exited. The two output pipes cannot hold more, and
   * a process that left the group could otherwise keep the worker reading forever.
   */
  private static final int MAX_BYTES_AFTER_EXIT = 2 << 20;

  /** The longest interval between polls for the process's exit, on systems that have no pidfd. */
  private static final int MAX_POLL_MILLIS = 20;

  /**
   * The longest interval between polls for the background processes of a program that has exited.
   * Each poll reads /proc.
   */
  private static final int MAX_SURVIVOR_POLL_MILLIS = 100;

  final Pipes pipes;

  /** The program's process, which leads its own process group. */
  final Child process;

  /** The time in nanoseconds, which stands still while the guard has paused the program. */
  final LongSupplier clock;

  private final ProcessGuard guard;
  private final int[] childEnds;
  private int pause = 1;

  private PipedProgram(ProcessGuard guard, Pipes pipes, int[] childEnds, Child process) {
    this.guard = guard;
    this.clock = () -> System.nanoTime() - guard.pausedNanos();
    this.pipes = pipes;
    this.childEnds = childEnds;
    this.process = process;
  }

  /** Returns an empty set of pipes, which can be reused for one program after another. */
  static Pipes newPipes() {
    return new Pipes(END + 1);
  }

  /**
   * Starts a program. If the system has pidfds, only the pidfd signals the program's exit, and the
   * worker keeps the write ends of the output pipes open until {@link #close}. Otherwise the end of
   * each pipe would wake this thread, which costs two more wake-ups per item.
   */
  static PipedProgram start(
      Spawner spawner,
      ProcessGuard guard,
      Pipes pipes,
      Bytes file,
      List<Bytes> words,
      List<Bytes> variables,
      boolean withInput)
      throws SpawnException {
    return start(
        guard,
        pipes,
        withInput,
        streams -> {
          Child process = spawner.spawn(file, words, variables, streams);
          guard.add(process.pid());
          return process;
        });
  }

  /** Starts a program in a container, which the guard finds without being told. */
  static PipedProgram start(Container container, ProcessGuard guard, Pipes pipes, boolean withInput)
      throws SpawnException {
    return start(guard, pipes, withInput, container::start);
  }

  private interface Launch {
    Child with(int[] streams) throws SpawnException;
  }

  private static PipedProgram start(
      ProcessGuard guard, Pipes pipes, boolean withInput, Launch launch) throws SpawnException {
    int[] childEnds = {Spawner.DEV_NULL, Pipes.NONE, Pipes.NONE};
    try {
      if (withInput) {
        childEnds[STDIN] = pipes.openToWrite(STDIN);
      }
      childEnds[STDOUT] = pipes.openToRead(STDOUT);
      childEnds[STDERR] = pipes.openToRead(STDERR);
      Child process = launch.with(childEnds);
      pipes.toRead(END, process.descriptor());
      PipedProgram program = new PipedProgram(guard, pipes, childEnds, process);
      if (process.descriptor() == Pipes.NONE) {
        program.closeChildOutputEnds();
      }
      return program;
    } catch (SpawnException | RuntimeException e) {
      close(pipes, childEnds);
      throw e;
    }
  }

  /**
   * Closes the worker's copies of the child's ends of the output pipes, so that the worker sees end
   * of file when the child closes them.
   */
  void closeChildOutputEnds() {
    closeChildEnd(STDOUT);
    closeChildEnd(STDERR);
  }

  /**
   * Closes the worker's copy of the child's end of the input pipe, so that writing fails once the
   * child has closed it.
   */
  void closeChildInputEnd() {
    closeChildEnd(STDIN);
  }

  /**
   * Returns how many bytes the program left unread in its standard input. Call it after {@link
   * #finish}. Returns 0 if {@link #closeChildInputEnd} was called.
   */
  int unread() {
    pipes.close(STDIN);
    pipes.toRead(STDIN, childEnds[STDIN]);
    childEnds[STDIN] = Pipes.NONE;
    int all = 0;
    for (int count = 1; count > 0; all += count) {
      pipes.await(0);
      count = pipes.read(STDIN);
    }
    return all;
  }

  /**
   * Waits until a pipe is ready, the program has exited, or {@code millis} have passed. A negative
   * value means no timeout. May return early.
   */
  void await(int millis) {
    int wait = millis;
    if (process.descriptor() == Pipes.NONE && millis != 0) {
      wait = millis < 0 ? pause : Math.min(millis, pause);
      pause = Math.min(2 * pause, MAX_POLL_MILLIS);
    }
    pipes.await(wait);
  }

  /**
   * Reads the available standard output and standard error without blocking, and returns the number
   * of bytes read.
   */
  int read(ObjIntConsumer<byte[]> output, ItemStderr errors) {
    int count = pipes.read(STDOUT);
    output.accept(pipes.bytes(), count);
    int errorCount = pipes.read(STDERR);
    errors.accept(pipes.bytes(), errorCount);
    return count + errorCount;
  }

  /** Reads the output that is still in the pipes after the program has exited. */
  void readRest(ObjIntConsumer<byte[]> output, ItemStderr errors) {
    int left = MAX_BYTES_AFTER_EXIT;
    int count;
    do {
      pipes.await(0);
      count = read(output, errors);
      left -= count;
    } while (count > 0 && left > 0);
  }

  /** Returns true if the program had exited when the last {@link #await} returned. */
  boolean ended() {
    return (process.descriptor() == Pipes.NONE || pipes.ready(END)) && process.ended();
  }

  /**
   * Waits, after the program has ended, for the processes that it left in its group, and reads what
   * they write. bash, for one, does not wait for {@code >(gzip >file)}. When the time is up they
   * are asked to stop; {@link #finish} kills those that are left after the grace period.
   *
   * <p>Call this only if {@link Child#hasSurvivors} has returned true.
   *
   * @param abandon ends the wait at once when it returns true
   * @param beforeStopping runs when the time is up, before any process is signalled
   * @return true if all processes ended without being signalled
   */
  boolean awaitSurvivors(
      Duration linger,
      Duration grace,
      ObjIntConsumer<byte[]> output,
      ItemStderr errors,
      BooleanSupplier abandon,
      Runnable beforeStopping) {
    pipes.toRead(END, Pipes.NONE);
    ItemTimeout alarm = new ItemTimeout(linger, grace, clock);
    boolean signalled = false;
    int millis = 1;
    do {
      int due = alarm.dueSignal();
      if (due != 0 && !signalled) {
        beforeStopping.run();
      }
      if (due == Child.KILL || abandon.getAsBoolean()) {
        return false;
      }
      if (due == Child.TERM) {
        signalled = true;
        process.signalGroup(due);
      }
      readFor(millis, output, errors);
      millis = Math.min(2 * millis, MAX_SURVIVOR_POLL_MILLIS);
    } while (process.hasSurvivors());
    return !signalled;
  }

  /**
   * Returns the warning that background processes were killed because the time limit set by {@code
   * option} expired.
   */
  static String killedSurvivors(String option) {
    return ("the command left processes running in the background, and they were killed when the %1$s time limit expired. Files that they were writing may be incomplete. Make the"
            + " command wait for them, or change %1$s.")
        .formatted(option);
  }

  private void readFor(int millis, ObjIntConsumer<byte[]> output, ItemStderr errors) {
    ItemTimeout time = new ItemTimeout(Duration.ofMillis(millis), Duration.ZERO, System::nanoTime);
    for (int left = millis; left > 0; left = time.millisLeft()) {
      pipes.await(left);
      read(output, errors);
    }
  }

  /**
   * Kills the remaining processes of the program's group, waits for them, and returns the program's
   * exit status. The output can still be read afterwards. Call only once.
   */
  ExitStatus finish() {
    pipes.toRead(END, Pipes.NONE);
    return process.finish(() -> guard.remove(process.pid()));
  }

  @Override
  public void close() {
    close(pipes, childEnds);
  }

  private void closeChildEnd(int stream) {
    Pipes.closeDescriptor(childEnds[stream]);
    childEnds[stream] = Pipes.NONE;
  }

  private static void close(Pipes pipes, int[] childEnds) {
    for (int stream = STDIN; stream <= STDERR; stream++) {
      pipes.close(stream);
      Pipes.closeDescriptor(childEnds[stream]);
      childEnds[stream] = Pipes.NONE;
    }
  }
}
