package io.gleaner.faults.history;

import io.gleaner.simulation.history.results.ResultDriver;
import io.gleaner.simulation.history.results.ResultDriver.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;

/** A process of the assembled program, whose standard output and error go to new files. */
final class ProgramCommand implements ResultDriver.Command {
  private static final Path PROGRAM =
      Path.of(System.getProperty("gleaner.program", "gleaner")).toAbsolutePath();
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final RestorableRedis redis;
  private final boolean coordinates;
  private final BooleanSupplier allCollected;
  private final Path out;
  private final Path err;
  private final Process process;

  ProgramCommand(
      List<String> arguments,
      Map<String, String> variables,
      Path folder,
      RestorableRedis redis,
      BooleanSupplier allCollected)
      throws IOException {
    this.redis = redis;
    this.allCollected = allCollected;
    coordinates = arguments.get(0).equals("fill");
    out = Files.createTempFile(folder, "out", "");
    err = Files.createTempFile(folder, "err", "");
    List<String> words = new ArrayList<>(List.of(PROGRAM.toString()));
    words.addAll(arguments);
    ProcessBuilder builder =
        new ProcessBuilder(words)
            .directory(folder.toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("GLEANER_") || name.startsWith("KUBERNETES_"));
    builder.environment().putAll(variables);
    process = builder.start();
  }

  /** A reader reports no progress, so it is only known to have connected. */
  @Override
  public boolean catchUp() {

    waitUntil(() ->
        !process.isAlive()
            || (coordinates
                ? hasReportedProgress() && allCollected.getAsBoolean()
                : redis.hasClient("gleaner-results")));
    return process.isAlive();
  }

  /** Returns whether {@code --progress json} has printed a line with the size of the Job. */
  private boolean hasReportedProgress() {
    return read(err).lines().anyMatch(line -> line.matches("\\{.*\"total\":\\d.*"));
  }

  @Override
  public Outcome await() {
    try {
      waitUntil(() -> !process.isAlive());
    } finally {
      process.destroyForcibly();
    }
    return new Outcome(process.exitValue(), read(out), read(err));
  }

  @Override
  public Outcome kill(boolean abruptly) {
    if (abruptly) {
      process.destroyForcibly();
    } else {
      process.destroy();
    }
    return await();
  }

  private static void waitUntil(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(20)).atMost(TIMEOUT).until(condition);
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
