package io.gleaner.worker.choice;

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
import io.gleaner.worker.handler.PrintedStderr;
import io.gleaner.worker.handler.classpath.HandlerClassPath;
import io.gleaner.worker.handler.container.ContainerTrial;
import io.gleaner.worker.handler.container.Containers;
import io.gleaner.worker.handler.exec.CommandHandler;
import io.gleaner.worker.handler.exec.CommandLine;
import io.gleaner.worker.handler.exec.InputFiles;
import io.gleaner.worker.handler.exec.OutputFiles;
import io.gleaner.worker.handler.exec.Provisions;
import io.gleaner.worker.handler.exec.StreamHandler;
import io.gleaner.worker.handler.exec.StreamProgram;
import io.gleaner.worker.handler.exec.WrittenFiles;
import io.gleaner.worker.handler.java.JavaHandler;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.handler.posix.Environment;
import io.gleaner.worker.handler.posix.HandlerGuard;
import io.gleaner.worker.handler.posix.ProgramSearch;
import io.gleaner.worker.handler.posix.SystemLimits;
import io.gleaner.worker.setup.HandlerChoice;
import io.gleaner.worker.setup.HandlerSetup;
import io.gleaner.worker.setup.WorkerRun;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A command, a stream handler or a Java class that has been selected but not opened yet. */
@FunctionalInterface
public interface ProcessChoice extends HandlerChoice {
  /**
   * Opens the handler for the worker with this id. The standard error of commands is printed to
   * {@code err}.
   */
  Handler open(
      String worker, HandlerGuard guard, PrintStream err, AttemptStreams streams, Outputs outputs);

  @Override
  default HandlerSetup begin(WorkerRun run) {
    return new GuardedSetup(this, run, HandlerGuard.start(run.who().id()));
  }

  @Override
  default int slotsWithinLimits(HandlerSettings settings, int slots, Consumer<String> warning) {
    return settings.classpath() == null ? SystemLimits.fit(slots, warning) : slots;
  }

  @Override
  default boolean isHosted() {
    return false;
  }

  /**
   * Selects a command handler, a stream handler or a Java handler according to the settings. Throws
   * a configuration error if the command's program cannot be found.
   */
  static ProcessChoice of(HandlerSettings settings, List<Bytes> command) {
    return of(settings, command, null);
  }

  /** Selects a handler that fetches each item's files from {@code inputs}, unless that is null. */
  static ProcessChoice of(
      HandlerSettings settings, List<Bytes> command, @Nullable InputFiles inputs) {
    if (settings.classpath() != null) {
      return (worker, guard, err, streams, outputs) -> {
        List<Path> path = settings.classpathEntries().stream().map(Path::of).toList();
        HandlerClassPath classPath = HandlerClassPath.open(path);
        JavaHandler handler =
            JavaHandler.owning(
                classPath.find(settings.handler()),
                classPath.loader(),
                ExecSettings.of(settings, worker, outputs),
                ProcessChoice::halt,
                inputs,
                guard::pausedNanos);
        return handler.equipped(settings, err);
      };
    }
    if (!settings.usesContainer()) {
      return ofProgram(settings, command, inputs, null);
    }
    return (worker, guard, err, streams, outputs) ->
        ofProgram(settings, command, inputs, ContainerTrial.prepare(settings, command, worker, err))
            .open(worker, guard, err, streams, outputs);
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

  private static ProcessChoice ofProgram(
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
              ExecSettings.of(settings, worker, outputs),
              provisions(settings).with(inputs).inside(containers),
              guard,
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
                ExecSettings.of(settings, worker, outputs),
                provisions(settings).with(inputs).inside(containers),
                output == null
                    ? null
                    : new OutputFiles(output, new ItemInputs(settings, command)::of, outputs),
                guard,
                new PrintedStderr(err),
                /* onlyOldCalls= */ false)
            .writing(new WrittenFiles(settings, command));
  }

  private static Provisions provisions(HandlerSettings settings) {
    return Provisions.of(settings, System.getenv(), ControlGroups.OWN);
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
