package io.gleaner.faults.history;

import io.gleaner.coordinator.history.results.ResultDriver;
import io.gleaner.coordinator.history.results.ResultDriver.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;

/** A process of the assembled program, whose standard output and error go to new files. */
final class ProgramCommand implements ResultDriver.Command {
  private static final Path PROGRAM =
      Path.of(System.getProperty("gleaner.program", "gleaner")).toAbsolutePath();
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final RestorableRedis redis;
  private final boolean coordinates;
  private final Path out;
  private final Path err;
  private final Process process;

  ProgramCommand(
      List<String> arguments, Map<String, String> variables, Path folder, RestorableRedis redis)
      throws IOException {
    this.redis = redis;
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
    long reports = progressReports();
    waitUntil(
        () ->
            !process.isAlive()
                || (coordinates
                    ? progressReports() > reports
                    : redis.hasClient("gleaner-results")));
    return process.isAlive();
  }

  /** Counts the lines of {@code --progress json} since the size of the Job has been known. */
  private long progressReports() {
    return read(err).lines().filter(line -> line.matches("\\{.*\"total\":\\d.*")).count();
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
