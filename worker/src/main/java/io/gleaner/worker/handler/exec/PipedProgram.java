package io.gleaner.worker.handler.exec;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.posix.Child;
import io.gleaner.worker.handler.posix.ExitStatus;
import io.gleaner.worker.handler.posix.Pipes;
import io.gleaner.worker.handler.posix.ProcessGuard;
import io.gleaner.worker.handler.posix.SpawnException;
import io.gleaner.worker.handler.posix.Spawner;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.ObjIntConsumer;

/**
 * A program that was started for items, with pipes to its standard streams. The guard knows of it
 * as long as it runs. Used by one thread at a time; signals may come from any.
 */
final class PipedProgram implements AutoCloseable {
  // Places among the pipes: its standard streams, and the descriptor that tells its end.
  static final int STDIN = 0;
  static final int STDOUT = 1;
  static final int STDERR = 2;
  private static final int END = 3;

  /** Both pipes hold no more; a process that escaped from the group may write on for ever. */
  private static final int MOST_LEFT = 2 << 20;

  /** Between two looks where the system cannot wake us when a process ends. */
  private static final int LONGEST_PAUSE_MILLIS = 20;

  /** Between two looks at the processes that an ended program has left; each look reads /proc. */
  private static final int LONGEST_SURVIVOR_PAUSE_MILLIS = 100;

  final Pipes pipes;

  /** Leads a group of its own. */
  final Child process;

  private final ProcessGuard guard;
  private final int[] theirs;
  private int pause = 1;

  private PipedProgram(ProcessGuard guard, Pipes pipes, int[] theirs, Child process) {
    this.guard = guard;
    this.pipes = pipes;
    this.theirs = theirs;
    this.process = process;
  }

  /** Room for the pipes of one program after another. */
  static Pipes newPipes() {
    return new Pipes(END + 1);
  }

  /**
   * Starts a program. Its end is seen by a descriptor alone, if the system has such a thing: its
   * outputs stay open here until this is closed, since a pipe that ends before the program would
   * wake this thread twice more for each item.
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
    int[] theirs = {Spawner.DEV_NULL, Pipes.NONE, Pipes.NONE};
    try {
      if (withInput) {
        theirs[STDIN] = pipes.openToWrite(STDIN);
      }
      theirs[STDOUT] = pipes.openToRead(STDOUT);
      theirs[STDERR] = pipes.openToRead(STDERR);
      Child process =
          spawner.spawn(file, words, variables, theirs[STDIN], theirs[STDOUT], theirs[STDERR]);
      guard.add(process.pid());
      pipes.toRead(END, process.descriptor());
      PipedProgram program = new PipedProgram(guard, pipes, theirs, process);
      if (process.descriptor() == Pipes.NONE) {
        program.letGoOutputs();
      }
      return program;
    } catch (SpawnException | RuntimeException e) {
      close(pipes, theirs);
      throw e;
    }
  }

  /** From now on the worker sees when nobody has the outputs open any more. */
  void letGoOutputs() {
    letGo(STDOUT);
    letGo(STDERR);
  }

  /** From now on the worker sees when nobody has the input open any more. */
  void letGoInput() {
    letGo(STDIN);
  }

  /** How much it has left in its input; after {@link #finish}, unless that was let go. */
  int unread() {
    pipes.close(STDIN);
    pipes.toRead(STDIN, theirs[STDIN]);
    theirs[STDIN] = Pipes.NONE;
    int all = 0;
    for (int count = 1; count > 0; all += count) {
      pipes.await(0);
      count = pipes.read(STDIN);
    }
    return all;
  }

  /** Waits until a pipe is ready, the program has ended, or so long; below 0: for ever. */
  void await(int millis) {
    int wait = millis;
    if (process.descriptor() == Pipes.NONE && millis != 0) {
      wait = millis < 0 ? pause : Math.min(millis, pause);
      pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS);
    }
    pipes.await(wait);
  }

  /** Reads what is ready of its outputs, and returns how much that was. */
  int read(ObjIntConsumer<byte[]> output, ItemStderr errors) {
    int count = pipes.read(STDOUT);
    output.accept(pipes.bytes(), count);
    int errorCount = pipes.read(STDERR);
    errors.accept(pipes.bytes(), errorCount);
    return count + errorCount;
  }

  /** Of a program that has ended, reads what it wrote after the last look. */
  void readRest(ObjIntConsumer<byte[]> output, ItemStderr errors) {
    int left = MOST_LEFT;
    int count;
    do {
      pipes.await(0);
      count = read(output, errors);
      left -= count;
    } while (count > 0 && left > 0);
  }

  /** Whether it had ended when the last wait was over. */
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
   * @return true if they all ended by themselves
   */
  boolean awaitSurvivors(
      Duration linger,
      Duration grace,
      ObjIntConsumer<byte[]> output,
      ItemStderr errors,
      BooleanSupplier abandon) {
    pipes.toRead(END, Pipes.NONE);
    ItemTimeout alarm = new ItemTimeout(linger, grace);
    boolean signalled = false;
    int millis = 1;
    do {
      int due = alarm.dueSignal();
      if (due == Child.KILL || abandon.getAsBoolean()) {
        return false;
      }
      if (due == Child.TERM) {
        signalled = true;
        process.signalGroup(due);
      }
      readFor(millis, output, errors);
      millis = Math.min(2 * millis, LONGEST_SURVIVOR_PAUSE_MILLIS);
    } while (process.hasSurvivors());
    return !signalled;
  }

  /** Returns the warning that survivors were killed when the time of an option was up. */
  static String killedSurvivors(String option) {
    return ("the command left processes running in the background, and they were killed when the"
            + " time of %1$s was up. Files that they were writing may be incomplete. Make the"
            + " command wait for them, or change %1$s.")
        .formatted(option);
  }

  private void readFor(int millis, ObjIntConsumer<byte[]> output, ItemStderr errors) {
    ItemTimeout time = new ItemTimeout(Duration.ofMillis(millis), Duration.ZERO);
    for (int left = millis; left > 0; left = time.millisLeft()) {
      pipes.await(left);
      read(output, errors);
    }
  }

  /** Kills what is left of its group, and waits for that. Its output stays readable. Call once. */
  ExitStatus finish() {
    pipes.toRead(END, Pipes.NONE);
    return process.finish(() -> guard.remove(process.pid()));
  }

  @Override
  public void close() {
    close(pipes, theirs);
  }

  private void letGo(int stream) {
    Pipes.closeDescriptor(theirs[stream]);
    theirs[stream] = Pipes.NONE;
  }

  private static void close(Pipes pipes, int[] theirs) {
    for (int stream = STDIN; stream <= STDERR; stream++) {
      pipes.close(stream);
      Pipes.closeDescriptor(theirs[stream]);
      theirs[stream] = Pipes.NONE;
    }
  }
}
