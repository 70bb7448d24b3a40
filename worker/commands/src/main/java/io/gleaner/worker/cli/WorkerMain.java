package io.gleaner.worker.cli;

import io.gleaner.config.JobValues;
import io.gleaner.failure.ExitCode;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.jvm.UncaughtErrors;
import io.gleaner.options.HiddenAssignments;
import io.gleaner.options.IneffectiveOptions;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.process.ClassPreloader;
import io.gleaner.process.ProgramLogging;
import io.gleaner.process.Signals;
import io.gleaner.worker.handler.posix.OptimizingCompiler;
import io.gleaner.worker.setup.WorkerRun;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/** The entry point of {@code gleaner worker}. */
public final class WorkerMain {
  /** If this system property is true, logging is left as the class path configures it. */
  public static final String KEEP_LOGGING_PROPERTY = "gleaner.keepLogging";

  /** How long the shutdown hooks of a Java handler may take. */
  private static final long HOOK_SECONDS = 30;

  private WorkerMain() {}

  /** Runs a worker and exits with its exit code. */
  public static void main(String[] args) {
    if (hasJavaHandler(args) && !Boolean.getBoolean(KEEP_LOGGING_PROPERTY)) {
      OptimizingCompiler.require(WorkerMain.class);
    }
    CallerEnvironment.applyMachineProperties();
    ClassPreloader.loadIfRequested();
    Signals.stopOnSchedulerWarnings();
    if (!Boolean.getBoolean(KEEP_LOGGING_PROPERTY)) {
      ProgramLogging.install();
    }
    List<String> given =
        List.of(args).subList(args.length > 0 && args[0].equals("worker") ? 1 : 0, args.length);
    List<String> meant = new JobValues(System.getenv()).workerArguments(given);
    String[] own = HiddenAssignments.reveal(meant, System.getenv()).toArray(String[]::new);
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    UncaughtErrors.onUncaughtErrors(sentence -> err.println("gleaner worker: " + sentence));
    Termination termination = new Termination(/* ownsProcess= */ true);
    int code = commandLine(System.getenv(), termination, err).execute(own);
    if (hasJavaHandler(args)) {
      CompletableFuture.delayedExecutor(HOOK_SECONDS, TimeUnit.SECONDS, Runnable::run)
          .execute(() -> Runtime.getRuntime().halt(code));
    }
    System.exit(code);
  }

  private static boolean hasJavaHandler(String[] args) {
    for (int i = 0; i < args.length && !args[i].equals("--"); i++) {
      if (args[i].startsWith("--handler-classpath")) {
        return true;
      }
    }
    return false;
  }

  /** Returns the configured picocli command line, for running the worker or printing its help. */
  public static CommandLine commandLine(Map<String, String> env, PrintWriter err) {
    return commandLine(env, new Termination(/* ownsProcess= */ false), err);
  }

  private static CommandLine commandLine(
      Map<String, String> env, Termination termination, PrintWriter err) {
    TerminationLog terminationLog = new TerminationLog(env, err);
    WorkerCommand command = new WorkerCommand(env, terminationLog, termination, err);
    CommandLine program = new CommandLine(command);
    program.getCommandSpec().version(PackagedFile.version(WorkerMain.class));
    return program
        .setErr(err)
        // The arguments of the user's command may begin with @ or look like options.
        .setExpandAtFiles(false)
        .setStopAtPositional(true)
        .setExecutionStrategy(parsed -> {
          for (String warning : IneffectiveOptions.warnings(parsed, env)) {
            err.println("gleaner worker: " + warning);
          }
          return new CommandLine.RunLast().execute(parsed);
        })
        .setExecutionExceptionHandler((error, line, parsed) -> {
          line.getErr().println("gleaner worker: " + WorkerRun.sentence(error));
          command.reportExit(error);
          if (command.verbose) {
            error.printStackTrace(line.getErr());
          }
          if (ExitCode.of(error) == ExitCode.USAGE) {
            command.reportMisconfiguration(WorkerRun.sentence(error));
          }
          return ExitCode.of(error).code();
        })
        .setParameterExceptionHandler((error, parsed) -> {
          CommandLine line = error.getCommandLine();
          line.getErr().println("gleaner worker: " + error.getMessage());
          terminationLog.write(String.valueOf(error.getMessage()));
          line.getErr().println("Try 'gleaner worker --help'.");
          command.reportMisconfiguration(String.valueOf(error.getMessage()));
          return ExitCode.USAGE.code();
        });
  }
}
