package io.gleaner.benchmark.cli;

import io.gleaner.process.ProgramLogging;
import picocli.CommandLine;

/** The entry point of {@code testing/bench}. */
public final class BenchmarkMain {
  private BenchmarkMain() {}

  /** Runs the command line and exits with its code. */
  public static void main(String[] arguments) {
    // Without this, the clients of RabbitMQ and Redis would print their debug messages.
    ProgramLogging.install();
    // If the benchmark is interrupted, kill the programs that it has started.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly),
                "end-what-was-started"));
    System.exit(
        new CommandLine(new BenchmarkCommand())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }
}
