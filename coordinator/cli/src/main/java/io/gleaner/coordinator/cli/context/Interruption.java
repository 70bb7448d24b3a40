package io.gleaner.coordinator.cli.context;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.results.output.OutputPrinter.OutputClosedException;
import io.gleaner.coordinator.watch.progress.Progress;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.platform.ShortProgram;
import io.gleaner.process.Signals;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles Ctrl-C, SIGTERM and SIGHUP for a command in the foreground. The first signal asks the
 * command to stop. A second Ctrl-C, or a timeout, ends the process even if it hangs.
 */
public final class Interruption {
  /**
   * How long to wait for the final message. It is short enough that a second Ctrl-C ends the
   * program within two seconds.
   */
  private static final Duration EXIT_MESSAGE_TIMEOUT = Duration.ofMillis(1_500);

  /**
   * A signal without any effect. The JVM dispatches lower numbers first, so SIGINT, SIGTERM and
   * SIGHUP come before it.
   */
  private static final String HARMLESS = "URG";

  private static final String STOPPED_IN_POD =
      "stopped; what is done is kept. The next pod continues the Job, and so does k8s-manifests/run-job if the Kubernetes Job was deleted.";

  private static volatile boolean ctrlC;

  public final StopSignal stop = new StopSignal();
  private final CliContext context;
  private final Duration patience;
  private final Supplier<String> exitMessage;
  private volatile Runnable endProgress = () -> {};
  private volatile Runnable kill = () -> {};
  private volatile @Nullable String stopMessage = "stopping; a second Ctrl-C stops at once.";
  private final AtomicBoolean signalled = new AtomicBoolean();

  /**
   * The exit code after an interruption. SIGTERM gives 75, because stopping at a supervisor's
   * request is not a failure.
   */
  public volatile ExitCode code = ExitCode.INTERRUPTED;

  /** Creates an instance that does not handle signals; {@link #listen} creates one that does. */
  Interruption(CliContext context, Duration patience, Supplier<String> exitMessage) {
    this.context = context;
    this.patience = patience;
    this.exitMessage = exitMessage;
  }

  /**
   * Starts handling signals. {@code exitMessage} supplies the final message, which says what is
   * kept and how to resume.
   */
  public static Interruption listen(
      CliContext context, Duration patience, Supplier<String> exitMessage) {
    Interruption made = new Interruption(context, patience, exitMessage);
    List.of("INT", "TERM", "HUP").forEach(name -> onSignal(name, () -> made.hear(name)));
    DiskSpace.waitBy(made.stop::goOnOrThrow, context);
    return made;
  }

  /** Leaves out the message that the command is stopping, which could be taken to mean a run. */
  public Interruption quietly() {
    stopMessage = null;
    return this;
  }

  /** Makes the message that the command is stopping say how long running items may go on. */
  public Interruption draining(Duration drain) {
    stopMessage =
        "stopping; running items get %s to finish (--drain), and a second Ctrl-C stops them at once."
            .formatted(Texts.duration(drain.toMillis()));
    return this;
  }

  /**
   * Registers the progress line to erase, and the action that kills the workers, for a forced exit.
   */
  public void during(Progress progress, Runnable killing) {
    endProgress = progress::end;
    kill = killing;
  }

  /** Returns whether the program was asked to stop, by a signal or in another way. */
  public boolean came() {
    return stop.requested() || signalled();
  }

  /**
   * Returns whether a signal has arrived, and waits briefly for one that is still on its way. A
   * terminal sends Ctrl-C to the whole pipeline, so another process may be seen to die of it first.
   */
  public boolean signalled() {
    if (!signalled.get()) {
      settle();
    }
    return signalled.get();
  }

  /**
   * Runs the work and returns its exit code. An error after an interruption is reported, and gives
   * the interruption's exit code.
   */
  public ExitCode over(Supplier<ExitCode> work) {
    try {
      return work.get();
    } catch (GleanerException e) {
      if (!came()) {
        throw e;
      }
      endProgress.run();
      tellUnlessOfStop(e);
      return code;
    }
  }

  private void tellUnlessOfStop(Throwable error) {
    // Ctrl-C also kills programs that are just being started, which causes transient errors that
    // are not worth reporting.
    if (error instanceof GleanerException known
        && known.kind() != ErrorKind.TRANSIENT
        && !(known instanceof StoppedException || known instanceof OutputClosedException)) {
      context.say(String.valueOf(known.getMessage()));
    }
    // Suppressed errors come from closing resources, which is when a table of results is written.
    List.of(error.getSuppressed()).forEach(this::tellUnlessOfStop);
  }

  /** Runs the work like {@link #over}, and prints the final message if it was interrupted. */
  public ExitCode runWithExitMessage(Supplier<ExitCode> work) {
    ExitCode result = over(work);
    if (result == ExitCode.INTERRUPTED || result == ExitCode.STOPPED) {
      printExitMessage();
    }
    return result;
  }

  /**
   * Throws if the program was interrupted. Call it at the end of a pipe, whose writer may have died
   * of the same signal.
   */
  public void checkEnd() {
    if (came()) {
      throw new StoppedException();
    }
  }

  private void hear(String signal) {
    if (signal.equals("INT")) {
      ctrlC = true;
    }
    if (signalled.getAndSet(true)) {
      // Closing a window sends several signals, and timeout sends each one twice. Only a second
      // Ctrl-C means that the user wants to exit at once.
      if (signal.equals("INT")) {
        end();
      }
      return;
    }
    code = signal.equals("TERM") ? ExitCode.STOPPED : ExitCode.INTERRUPTED;
    stop.request();
    Background.repeat("interrupted", patience, new StopSignal(), this::end);
    Optional.ofNullable(stopMessage)
        .map(message -> context.frontEnd().isOverlay() ? "stopping." : message)
        .ifPresent(context::say);
  }

  private void end() {
    kill.run();
    // Printing blocks if nothing reads standard error, as behind a pager, so the wait is limited.
    Background.join(
        Background.run("farewell", this::printExitMessage, failure -> {}), EXIT_MESSAGE_TIMEOUT);
    exit(code.code());
  }

  private void printExitMessage() {
    endProgress.run();
    context.sayToShell(context.frontEnd().isOverlay() ? STOPPED_IN_POD : exitMessage.get());
  }

  /**
   * Sets the handler of a signal, or restores the default with null. Does nothing if the JVM cannot
   * handle the signal.
   */
  static void onSignal(String name, @Nullable Runnable told) {
    // Without a handler, the first signal kills the program. Finished work is still kept.
    Signals.handle(name, told);
  }

  /**
   * Exits with a code. After Ctrl-C the process dies of SIGINT instead, because only then does a
   * shell stop its script or loop.
   */
  public static void exit(int code) {
    if (ctrlC && code == ExitCode.INTERRUPTED.code()) {
      raiseWithDefaultAction("INT");
    }
    // The first process of a container survives the signal.
    System.exit(code);
  }

  /** Makes Ctrl-C run an action and exit, in a command that does not call {@link #listen}. */
  public static void exitAtCtrlC(Runnable last) {
    onCtrlC(() -> {
      last.run();
      exit(ExitCode.INTERRUPTED.code());
    });
  }

  /** Makes Ctrl-C run an action, after which {@link #exit} treats the process as interrupted. */
  public static void onCtrlC(Runnable action) {
    onSignal(
        "INT",
        () -> {
          ctrlC = true;
          action.run();
        });
  }

  /** Sends a signal to this process with its default action restored. */
  private static void raiseWithDefaultAction(String signal) {
    onSignal(signal, null);
    long self = ProcessHandle.current().pid();
    ProcessBuilder kill = new ProcessBuilder("/bin/sh", "-c", "kill -" + signal + " " + self);
    // If the signal cannot be sent, the program continues.
    ShortProgram.of(kill, Duration.ofSeconds(10)).uninterruptible().run();
  }

  /** Runs one action before Ctrl-Z stops the program, and another when it continues. */
  public static void aroundCtrlZ(Runnable before, Runnable after) {
    onSignal(
        "TSTP",
        () -> {
          // The action may wait for a child process that the same Ctrl-Z has stopped, so the wait
          // is limited.
          Background.join(Background.run("ctrl-z", before, failure -> {}), EXIT_MESSAGE_TIMEOUT);
          // Unlike SIGSTOP, SIGTSTP is ignored when there is no shell that could continue the
          // process.
          raiseWithDefaultAction("TSTP");
          aroundCtrlZ(before, after);
          after.run();
        });
  }

  /**
   * Waits until any signal that is already pending has reached its handler. It raises a harmless
   * signal, waits for that one, and then allows the other handler's thread a moment more.
   */
  static void settle() {
    CountDownLatch told = new CountDownLatch(1);
    if (!Signals.handle(HARMLESS, told::countDown) || !Signals.raise(HARMLESS)) {
      return;
    }
    try {
      told.await(2, TimeUnit.SECONDS);
      Thread.sleep(100);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
