package io.gleaner.worker.setup;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.report.WorkerLine;
import io.gleaner.resources.ControlGroups;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemInputs;
import io.gleaner.settings.OutputSettings;
import io.gleaner.settings.PythonHandler;
import io.gleaner.worker.handler.AttemptStreams;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.container.ContainerTrial;
import io.gleaner.worker.handler.container.Containers;
import io.gleaner.worker.handler.exec.CommandHandler;
import io.gleaner.worker.handler.exec.CommandLine;
import io.gleaner.worker.handler.exec.ExecSettings;
import io.gleaner.worker.handler.exec.OutputFiles;
import io.gleaner.worker.handler.exec.Provisions;
import io.gleaner.worker.handler.exec.StreamHandler;
import io.gleaner.worker.handler.exec.StreamProgram;
import io.gleaner.worker.handler.exec.WrittenFiles;
import io.gleaner.worker.handler.java.JavaHandler;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.handler.posix.Environment;
import io.gleaner.worker.handler.posix.HandlerGuard;
import io.gleaner.worker.handler.posix.ProgramSearch;
import io.gleaner.worker.transfer.InputFiles;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A handler that has been selected from the user's options but has not been opened yet. */
public interface HandlerChoice {
  /**
   * Opens the handler for the worker with this id. The standard error of commands is printed to
   * {@code err}.
   */
  Handler open(
      String worker,
      Supplier<HandlerGuard> guard,
      PrintStream err,
      AttemptStreams streams,
      Outputs outputs);

  /**
   * Returns whether the worker must start a guard process, which {@link #open} can then ask for.
   */
  default boolean needsGuard() {
    return true;
  }

  /** Returns whether the handler is an object of the Java program in which the worker runs. */
  default boolean isHosted() {
    return false;
  }

  /**
   * Selects a command handler, a stream handler or a Java handler according to the settings. Throws
   * a configuration error if the command's program cannot be found.
   */
  static HandlerChoice of(HandlerSettings settings, List<Bytes> command) {
    return of(settings, command, null);
  }

  /** Selects a handler that fetches each item's files from {@code inputs}, unless that is null. */
  static HandlerChoice of(
      HandlerSettings settings, List<Bytes> command, @Nullable InputFiles inputs) {
    if (settings.classpath() != null) {
      return (worker, guard, err, streams, outputs) -> {
        List<Path> path = settings.classpathEntries().stream().map(Path::of).toList();
        JavaHandler handler =
            JavaHandler.load(
                path,
                settings.handler(),
                exec(settings, worker, outputs),
                HandlerChoice::halt,
                inputs,
                guard.get()::pausedNanos);
        return equip(handler, settings, err);
      };
    }
    if (!settings.usesContainer()) {
      return ofProgram(settings, command, inputs, null);
    }
    return (worker, guard, err, streams, outputs) ->
        ofProgram(settings, command, inputs, ContainerTrial.prepare(settings, command, worker, err))
            .open(worker, guard, err, streams, outputs);
  }

  /** Makes a Java handler report its failures, and share this machine if its items have sizes. */
  static JavaHandler equip(JavaHandler handler, HandlerSettings settings, PrintStream err) {
    JavaHandler reporting = handler.reportingTo(new PrintedStderr(err)::line);
    return settings.hasItemSizes()
        ? reporting.sharing(provisions(settings).allocator())
        : reporting;
  }

  private static Bytes findStreamProgram(Bytes name, HandlerSettings settings) {
    try {
      return ProgramSearch.find(name, Environment.ofThisProcess());
    } catch (GleanerException e) {
      throw settings.isPython() && !settings.hasSoftware()
          ? GleanerException.configuration(
              e.getMessage() + ". " + PythonHandler.MISSING_INTERPRETER_ADVICE)
          : e;
    }
  }

  private static HandlerChoice ofProgram(
      HandlerSettings settings,
      List<Bytes> command,
      @Nullable InputFiles inputs,
      @Nullable Containers containers) {
    Bytes imageShell = containers == null ? null : containers.shell();
    if (settings.isStream()) {
      List<Bytes> words =
          CommandLine.ofStream(
              command, settings.style(), Environment.ofThisProcess().toMap(), imageShell);
      Bytes file = containers != null ? words.get(0) : findStreamProgram(words.get(0), settings);
      return (worker, guard, err, streams, outputs) ->
          new StreamHandler(
              StreamProgram.of(file, words, settings),
              exec(settings, worker, outputs),
              provisions(settings).with(inputs).inside(containers),
              guard.get(),
              new PrintedStderr(err));
    }
    CommandLine line =
        CommandLine.resolve(
            settings.words(command),
            settings.stdin(),
            Environment.ofThisProcess().toMap(),
            imageShell);
    OutputSettings output = settings.output();
    return (worker, guard, err, streams, outputs) ->
        new CommandHandler(
                line,
                exec(settings, worker, outputs),
                provisions(settings).with(inputs).inside(containers),
                output == null
                    ? null
                    : new OutputFiles(output, new ItemInputs(settings, command)::of, outputs),
                guard.get(),
                new PrintedStderr(err),
                /* onlyOldCalls= */ false)
            .writing(new WrittenFiles(settings, command));
  }

  private static Provisions provisions(HandlerSettings settings) {
    return Provisions.of(settings, System.getenv(), ControlGroups.OWN);
  }

  /** Returns what the attempts of any handler need to know. */
  static ExecSettings exec(HandlerSettings settings, String worker, Outputs outputs) {
    return new ExecSettings(
        worker,
        settings.itemTimeout(),
        settings.grace(),
        outputs,
        Endpoints.VARIABLES,
        settings.linger(),
        settings.warnSignal());
  }

  /**
   * Halts the process because a Java handler ignores interrupts. A thread cannot be killed, and a
   * handler must not outlive its lease.
   */
  private static void halt(String sentence) {
    System.err.println(new WorkerLine.Blocked(sentence).line());
    Runtime.getRuntime().halt(ExitCode.ERROR.code());
  }
}
