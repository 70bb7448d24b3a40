package io.gleaner.coordinator.cli.context;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.output.OutputPrinter.OutputClosedException;
import io.gleaner.coordinator.report.Progress;
import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.process.Signals;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How a program in the foreground takes Ctrl-C and its like. The first signal asks it to stop; a
 * Ctrl-C after it, or the end of its patience, ends it in whatever it hangs.
 */
public final class Interruption {
  /** On a busy machine; with it, a second Ctrl-C still ends the program within two seconds. */
  private static final Duration FAREWELL = Duration.ofMillis(1_500);

  /** Means nothing to anybody. The Java machine hands on lower numbers first, as those above. */
  private static final String HARMLESS = "URG";

  private static volatile boolean ctrlC;

  public final StopSignal stop = new StopSignal();
  private final CliContext context;
  private final Duration patience;
  private final Supplier<String> farewell;
  private volatile Runnable endProgress = () -> {};
  private volatile Runnable kill = () -> {};
  private final AtomicBoolean signalled = new AtomicBoolean();

  /** What the program exits with: to leave as a supervisor has asked is no failure. */
  public volatile ExitCode code = ExitCode.INTERRUPTED;

  /** Hears no signal: see {@link #listen}. */
  Interruption(CliContext context, Duration patience, Supplier<String> farewell) {
    this.context = context;
    this.patience = patience;
    this.farewell = farewell;
  }

  /** Listens from now on; the farewell says what is kept, and how to go on. */
  public static Interruption listen(
      CliContext context, Duration patience, Supplier<String> farewell) {
    Interruption made = new Interruption(context, patience, farewell);
    List.of("INT", "TERM", "HUP").forEach(name -> onSignal(name, () -> made.hear(name)));
    DiskSpace.waitBy(made.stop::goOnOrThrow, context::say);
    return made;
  }

  /** Has a progress line ended and what would outlive the program killed before it ends. */
  public void during(Progress progress, Runnable killing) {
    endProgress = progress::end;
    kill = killing;
  }

  /** Whether the program was asked to stop, by a signal or in another way. */
  public boolean came() {
    return stop.requested() || signalled();
  }

  /**
   * Whether there was a signal. Takes a moment if there was none: a terminal sends Ctrl-C to all
   * that runs in front, so that others may have died of it, and be missed, before it is told here.
   */
  public boolean signalled() {
    if (!signalled.get()) {
      settle();
    }
    return signalled.get();
  }

  /** What work comes to; what fails after an interrupt is told, and ends as the interrupt. */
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
    // The terminal's Ctrl-C reaches programs that are just being started, too: that is transient.
    if (error instanceof GleanerException known
        && known.kind() != ErrorKind.TRANSIENT
        && !(known instanceof StoppedException || known instanceof OutputClosedException)) {
      context.say(String.valueOf(known.getMessage()));
    }
    // Of what was closed on the way out: a table of results is written then.
    List.of(error.getSuppressed()).forEach(this::tellUnlessOfStop);
  }

  /** The same, with the last sentence if it was stopped before its end. */
  public ExitCode overOrFarewell(Supplier<ExitCode> work) {
    ExitCode result = over(work);
    if (result == ExitCode.INTERRUPTED || result == ExitCode.STOPPED) {
      sayFarewell();
    }
    return result;
  }

  /** Throws if the end of an input comes with a signal: who writes into our pipe died of it too. */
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
      // A window that is closed sends more than one, and timeout each twice: only who presses
      // Ctrl-C again has lost patience.
      if (signal.equals("INT")) {
        end();
      }
      return;
    }
    code = signal.equals("TERM") ? ExitCode.STOPPED : ExitCode.INTERRUPTED;
    stop.request();
    Background.repeat("interrupted", patience, new StopSignal(), this::end);
    context.say("stopping; a second Ctrl-C stops at once.");
  }

  private void end() {
    kill.run();
    // Where nobody reads what is written, as behind a pager, it cannot be said.
    Background.join(Background.run("farewell", this::sayFarewell, failure -> {}), FAREWELL);
    exit(code.code());
  }

  private void sayFarewell() {
    endProgress.run();
    context.sayAsItIs(farewell.get());
  }

  /**
   * Has something done at each signal of one kind, with null what the system does; never, where
   * nobody can listen to signals.
   */
  static void onSignal(String name, @Nullable Runnable told) {
    // Where this fails, the first signal ends the program as any other; what was done is kept.
    Signals.handle(name, told);
  }

  /** Ends the program; of Ctrl-C, if that is why: only so a shell ends its script or loop, too. */
  public static void exit(int code) {
    if (ctrlC && code == ExitCode.INTERRUPTED.code()) {
      suffer("INT");
    }
    // The first process of a container does not die of it.
    System.exit(code);
  }

  /** Has Ctrl-C end a program that does not {@link #listen}, after one last thing. */
  public static void exitAtCtrlC(Runnable last) {
    onSignal(
        "INT",
        () -> {
          ctrlC = true;
          last.run();
          exit(ExitCode.INTERRUPTED.code());
        });
  }

  /** Lets the system do to this process what it does at a signal that nobody listens to. */
  private static void suffer(String signal) {
    onSignal(signal, null);
    long self = ProcessHandle.current().pid();
    try {
      new ProcessBuilder("/bin/sh", "-c", "kill -" + signal + " " + self).start().onExit().join();
    } catch (IOException e) {
      // No process can be started now: it runs on.
    }
  }

  /** Has one thing done before Ctrl-Z stops the program, and another when it goes on. */
  public static void aroundCtrlZ(Runnable before, Runnable after) {
    onSignal(
        "TSTP",
        () -> {
          // It may wait for a program of ours that the same key has stopped.
          Background.join(Background.run("ctrl-z", before, failure -> {}), FAREWELL);
          // Not SIGSTOP: this one does nothing where there is no shell to let it go on.
          suffer("TSTP");
          aroundCtrlZ(before, after);
          after.run();
        });
  }

  /**
   * Returns when a signal that was sent to this process before has been told to its listener: a
   * harmless one is sent after it, and the thread that tells the other gets a moment more.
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
