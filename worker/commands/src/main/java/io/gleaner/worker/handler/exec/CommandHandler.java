package io.gleaner.worker.handler.exec;

import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.itemlog.LogStream;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.placeholder.EmptyCells;
import io.gleaner.process.ContainerControl;
import io.gleaner.retry.FailureAction;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.StderrSink;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.handler.SuccessListener;
import io.gleaner.worker.handler.ThreadedHandler;
import io.gleaner.worker.handler.container.Container;
import io.gleaner.worker.handler.container.Containers;
import io.gleaner.worker.handler.memory.WatchedAllocation;
import io.gleaner.worker.handler.memory.WatchedAllocation.MemoryFailure;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.output.OutputBuffer;
import io.gleaner.worker.handler.posix.Child;
import io.gleaner.worker.handler.posix.ExitStatus;
import io.gleaner.worker.handler.posix.Pipes;
import io.gleaner.worker.handler.posix.ProcessGuard;
import io.gleaner.worker.handler.posix.SpawnException;
import io.gleaner.worker.handler.posix.Spawner;
import io.gleaner.worker.scratch.LeftFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a command for each item. The command gets its own session, so that all its processes can be
 * killed together. Its standard input is empty or contains the item, and its standard output is the
 * result. One thread handles each command's pipes and waits for its end.
 */
public final class CommandHandler extends ThreadedHandler<ProcessAttempt> {
  /** The code that a shell reports for a program which SIGTERM has ended. */
  private static final int KILLED_WRITER_CODE = 143;

  private static final String KILLED_HELPERS =
      "the command left processes running in the background, and they were killed when the --linger time limit expired.";

  private final CommandLine command;
  private final ExecSettings settings;
  private final @Nullable OutputFiles files;
  private final ProcessGuard guard;
  private final StderrSink stderr;
  private final Spawner spawner;
  private final Provisions provisions;
  private final MoreFiles more;
  private final PipeShell pipeShell = new PipeShell(System.getenv());
  private final Shortage shortage = new Shortage();
  private final ThreadLocal<Pipes> pipes = ThreadLocal.withInitial(PipedProgram::newPipes);
  private final AtomicBoolean reportedMissingProgram = new AtomicBoolean();
  private volatile FailurePolicy exitRules = FailurePolicy.NONE;
  private volatile SuccessListener successes = (attempt, outcome, output) -> {};
  private volatile Function<Assignment, List<Path>> writtenFiles = attempt -> List.of();

  /**
   * Creates the handler without starting any process. If {@code files} is null, commands are not
   * required to write an output file.
   */
  public CommandHandler(
      CommandLine command,
      ExecSettings settings,
      Provisions provisions,
      @Nullable OutputFiles files,
      ProcessGuard guard,
      StderrSink stderr,
      boolean onlyOldCalls) {
    super("command", thread -> {});
    this.command = command;
    this.settings = settings;
    this.files = files;
    this.guard = guard;
    this.stderr = stderr;
    this.provisions = provisions;
    this.spawner =
        Spawner.forCommands(
            provisions.variables().without(new AttemptVariables(settings).inherited()),
            onlyOldCalls);
    this.more = new MoreFiles(new ContainerControl(settings.worker()).ownFolder());
  }

  /** Tells the handler which files its command writes besides the output, and returns it. */
  public CommandHandler writing(WrittenFiles written) {
    writtenFiles = written::of;
    return this;
  }

  @Override
  public void keepShell() {
    pipeShell.keep();
  }

  @Override
  public void joined(String uid) {
    if (files != null) {
      files.joined(uid);
    }
  }

  @Override
  public void checkCells(EmptyCells cells) {
    command.checkCells(cells);
  }

  @Override
  public void acceptExitCodes(FailurePolicy rules) {
    exitRules = rules;
  }

  @Override
  public void inspectWith(SuccessListener listener) {
    successes = listener;
  }

  @Override
  public void close() {
    super.close();
    provisions.allocator().close();
    more.close();
  }

  @Override
  public void reportTo(LeftFiles left) {
    super.reportTo(left);
    provisions.reportTo(left);
  }

  @Override
  protected ProcessAttempt attempt(Assignment assignment) {
    return new ProcessAttempt(settings.warning(), assignment, logs(), outsideSignals());
  }

  @Override
  protected AttemptOutcome run(ProcessAttempt attempt, Assignment assignment, Stopwatch watch) {
    long waitingSince = System.nanoTime();
    WatchedAllocation allocation =
        provisions.allocator().allocate(assignment, attempt::stopRequested);
    if (allocation == null) {
      return watch.failed("stopped before it was started");
    }
    try (allocation) {
      if (!turns().awaitSince(waitingSince, attempt::stopRequested)) {
        return watch.failed("stopped before it was started");
      }
      // The wait for resources is not part of the attempt's duration.
      Stopwatch running = Stopwatch.start();
      InputFiles inputs = provisions.inputs();
      AttemptOutcome outcome =
          files == null
              ? runWithInput(attempt, assignment, allocation, null, running)
              : files.run(
                  assignment,
                  running,
                  attempt::stopRequested,
                  input -> inputs != null && inputs.mayCopy(assignment.workItem(), input),
                  Notices.to(text -> stderr.line(assignment, text)),
                  output -> runWithInput(attempt, assignment, allocation, output, running));
      return provisions.observed(outcome.withPlainSuccess()).using(allocation.usage());
    }
  }

  private AttemptOutcome runWithInput(
      ProcessAttempt attempt,
      Assignment assignment,
      WatchedAllocation allocation,
      @Nullable Bytes output,
      Stopwatch watch) {
    InputFiles inputs = provisions.inputs();
    return inputs == null
        ? run(attempt, assignment, allocation, output, watch)
        : inputs.run(
            assignment,
            watch,
            attempt::stopRequested,
            here -> run(attempt, here, allocation, output, watch));
  }

  private AttemptOutcome run(
      ProcessAttempt attempt,
      Assignment assignment,
      WatchedAllocation allocation,
      @Nullable Bytes output,
      Stopwatch watch) {
    List<Bytes> words;
    List<Bytes> variables;
    try {
      words = command.words(assignment, output);
      variables = provisions.variables().of(assignment, output, allocation);
      if (words.stream().anyMatch(word -> word.latin1().indexOf('\0') >= 0)) {
        throw GleanerException.configuration(
            "the item contains a NUL byte, which cannot be passed as an argument; use -0 if NUL separates the items, or --stdin to pass them on standard input");
      }
    } catch (GleanerException e) {
      return watch.failed(Kind.FAILED_FOR_GOOD, 1, String.valueOf(e.getMessage()), "");
    }
    Containers containers = provisions.containers();
    Bytes file;
    try {
      if (command.choosesShell()) {
        // An image's bash is chosen for every script.
        words = containers == null ? pipeShell.choose(words) : words;
        file = words.get(0);
      } else {
        file = command.program(words.get(0));
      }
    } catch (GleanerException e) {
      // This happens only if the program's name depends on the item. Print the first such error
      // immediately.
      String hint = "; to run it as a shell command, add --shell";
      String sentence = e.getMessage() + (words.get(0).text().strip().contains(" ") ? hint : "");
      if (!reportedMissingProgram.getAndSet(true)) {
        stderr.line(assignment, sentence);
      }
      return watch.failed(Kind.FAILED, SpawnException.NOT_FOUND, "command not found", sentence);
    }
    if (attempt.stopRequested()) {
      return watch.failed("stopped before it was started");
    }
    String found = more.name(assignment);
    variables.addAll(new AttemptVariables(settings).ofAttempt(assignment, found, output));
    // An image's sh need not be bash, even if that of this machine is.
    Bytes shell = containers == null ? file : Bytes.utf8("sh");
    PipeWatch pipe =
        PipeWatch.of(
            words, pipeShell.isBash(words.get(0), shell), () -> more.beside(assignment, ".pipe"));
    variables.addAll(pipe.variables());
    boolean stdin = command.itemOnStdin();
    Container container;
    try {
      container =
          containers == null
              ? null
              : containers.create(assignment, pipe.words(), variables, output, allocation);
    } catch (IOException e) {
      return watch.hostFailed(Containers.cannotCreate(e));
    }
    try (pipe;
        PipedProgram program =
            shortage.retry(
                attempt,
                text -> stderr.line(assignment, text),
                () ->
                    container != null
                        ? PipedProgram.start(container, guard, pipes.get(), stdin)
                        : PipedProgram.start(
                            spawner, guard, pipes.get(), file, pipe.words(), variables, stdin));
        OutputBuffer printed = settings.outputs().buffer(assignment, attempt::stopRequested)) {
      program.closeChildInputEnd();
      allocation.watch(program.process);
      AttemptOutcome outcome =
          new Run(program, assignment, printed, output).awaitOutcome(attempt, allocation, watch);
      if (outcome != null) {
        attempt.endWork();
        outcome = withoutHiddenFailure(attempt.confirm(outcome), pipe, watch);
        if (!attempt.discardedSuccess()) {
          outcome = settings.outputs().deliver(outcome, printed, assignment, watch);
        }
        if (outcome.kind() == Kind.DONE && output != null) {
          outcome = withoutUselessChecksum(outcome, assignment, output, watch);
        }
        if (outcome.kind() == Kind.DONE) {
          successes.succeeded(assignment, outcome, output);
        } else if (MoreFiles.hasItems(found)) {
          attempt.noteAddedItems();
        }
        List<Bytes> items = more.take(found, outcome.kind() == Kind.DONE);
        return items.isEmpty() ? outcome : outcome.finding(items);
      }
    } catch (IOException e) {
      return watch.failed("its GLEANER_MORE file cannot be read: " + e.getMessage());
    } catch (SpawnException e) {
      Kind kind = e.isTooLong() ? Kind.FAILED_FOR_GOOD : Kind.FAILED;
      String error =
          e.isTooLong()
              ? "the item is too long for the system to pass as an argument; use --stdin to pass it on standard input"
              : "the command " + words.get(0).text() + " could not be started: " + e.getMessage();
      return watch.failed(kind, e.exitCode(), error, "");
    }
    return run(attempt, assignment, allocation, output, watch);
  }

  /** Turns a success into a failure if a program of its pipe has failed, with that one's code. */
  private static AttemptOutcome withoutHiddenFailure(
      AttemptOutcome ran, PipeWatch pipe, Stopwatch watch) {
    return ran.kind() != Kind.DONE
        ? ran
        : pipe.failure(ran.errorTail())
            .map(it -> watch.failed(Kind.FAILED, it.exitCode(), it.error(), ran.errorTail()))
            .orElse(ran);
  }

  private AttemptOutcome withoutUselessChecksum(
      AttemptOutcome ran, Assignment assignment, Bytes output, Stopwatch watch) {
    return ChecksumCheck.fault(output, ran.output(), writtenFiles.apply(assignment))
        .map(error -> watch.rejected(ran, Kind.FAILED_FOR_GOOD, error))
        .orElse(ran);
  }

  /**
   * One run of a command. The command is killed if it exceeds its time limit, or if its output
   * cannot be kept.
   */
  private final class Run {
    private final PipedProgram program;
    private final Assignment assignment;
    private final ItemStderr errors;
    private final byte[] input;
    private final OutputBuffer output;
    private final @Nullable Bytes outputFile;
    private int written;
    private boolean timedOut;
    private boolean hadWriters;
    private boolean killedWriter;

    Run(
        PipedProgram program,
        Assignment assignment,
        OutputBuffer output,
        @Nullable Bytes outputFile) {
      this.outputFile = outputFile;
      this.output = output;
      this.program = program;
      this.assignment = assignment;
      this.errors = new ItemStderr(stderr, assignment, logs());
      this.input = (command.itemOnStdin() ? assignment.item() : Bytes.EMPTY).array();
    }

    /**
     * Waits until the command and all its processes have ended, and returns the outcome without the
     * output. Returns null if a signal killed the process before it could execute the command.
     */
    @Nullable AttemptOutcome awaitOutcome(
        ProcessAttempt attempt, WatchedAllocation allocation, Stopwatch watch) {
      ExitStatus status;
      try {
        attempt.attach(program.process);
        ItemTimeout alarm = new ItemTimeout(attempt, settings.forItem(assignment), program.clock);
        awaitEnd(alarm);
        if (!output.isBroken() && !timedOut && !attempt.stopRequested()) {
          awaitSurvivors(attempt, alarm);
        }
      } finally {
        attempt.detach();
        status = program.finish();
      }
      if (timedOut) {
        // The alarm has not told the attempt if only background processes were left.
        attempt.runOutOfTime();
      }
      if (program.process.killedBeforeExec(status)) {
        return null;
      }
      program.pipes.close(PipedProgram.STDIN);
      program.readRest(this::take, errors);
      errors.end();
      MemoryFailure memory =
          allocation.memoryFailure(
              status.exitCode(), output.isBroken() || timedOut || attempt.stopRequested());
      if (memory != null) {
        errors.failed(memory.error());
        return watch.failed(memory.kind(), memory.exitCode(), memory.error(), errors.tail());
      }
      if (program.process.enclosure() instanceof Container container && container.failedToStart()) {
        // The exit code is the engine's, so the rules of --on-exit must not see it.
        return watch.failed(
            Kind.HOST_FAILED,
            1,
            "its container did not start: the engine " + status.text(),
            errors.tail());
      }
      String error = error(status, attempt);
      if (error.isEmpty() && killedWriter) {
        return watch.failed(
            Kind.FAILED, KILLED_WRITER_CODE, BackgroundWriters.KILLED, errors.tail());
      }
      Kind kind = error.isEmpty() ? Kind.DONE : Kind.FAILED;
      return watch.outcome(kind, status.exitCode(), Bytes.EMPTY, error, errors.tail());
    }

    /** Returns why the attempt has failed, or an empty string if it has succeeded. */
    private String error(ExitStatus status, ProcessAttempt attempt) {
      if (timedOut) {
        return settings.forItem(assignment).timedOut();
      }
      return status.exitCode() == 0 || isAccepted(status, attempt) ? "" : status.text();
    }

    /** A command that was signalled may exit with any code, without having finished its work. */
    private boolean isAccepted(ExitStatus status, ProcessAttempt attempt) {
      return exitRules.of(status.exitCode()) == FailureAction.SUCCEED
          && !status.showsSignal()
          && !attempt.wasInterrupted()
          && !attempt.warned();
    }

    private void awaitSurvivors(ProcessAttempt attempt, ItemTimeout alarm) {
      if (!program.process.hasSurvivors()) {
        return;
      }
      // A shell may have died of the warning while the program that it started is saving its state.
      Duration allowed = settings.linger().plus(attempt.timeToSave());
      Duration left = alarm.timeLeft();
      boolean timeoutFirst = !left.isNegative() && left.compareTo(allowed) < 0;
      Duration linger = timeoutFirst ? left : allowed;
      program.pipes.close(PipedProgram.STDIN);
      boolean finished =
          program.awaitSurvivors(
              linger,
              settings.grace(),
              this::take,
              errors,
              output::isBroken,
              () ->
                  hadWriters =
                      BackgroundWriters.exist(program, outputFile, writtenFiles.apply(assignment)));
      if (!finished && !attempt.stopRequested() && !output.isBroken()) {
        timedOut = timeoutFirst;
        killedWriter = hadWriters;
        if (timeoutFirst) {
          errors.warn(PipedProgram.killedSurvivors("--item-timeout"));
        } else if (!killedWriter) {
          errors.warn(KILLED_HELPERS);
        }
      }
    }

    private void awaitEnd(ItemTimeout alarm) {
      while (true) {
        program.await(alarm.millisLeft());
        // A command may close its standard input without reading it; that is not an error.
        written = program.pipes.write(PipedProgram.STDIN, input, written);
        if (written == input.length) {
          program.pipes.close(PipedProgram.STDIN);
        }
        program.read(this::take, errors);
        alarm.postpone(output.takeTimeWaited());
        if (program.ended()) {
          return;
        }
        if (output.isBroken()) {
          program.process.signalGroup(Child.KILL);
        }
        int due = alarm.dueSignal();
        if (due != 0) {
          timedOut = true;
          program.process.signalGroup(due);
        }
      }
    }

    private void take(byte[] bytes, int count) {
      logs().write(assignment, LogStream.STDOUT, bytes, count);
      output.write(bytes, 0, count);
    }
  }
}
