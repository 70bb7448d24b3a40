package io.gleaner.benchmark.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A started program. Closing it stops the program and its descendants. */
public final class Running implements AutoCloseable {
  private static final long PATIENCE_SECONDS = 3_600;
  private static final long GRACE_SECONDS = 20;
  private static final int TAIL = 2_000;
  private static final Pattern PEAK_MEMORY = Pattern.compile("VmHWM:\\s+(\\d+) kB");

  private final Process process;
  private final Path log;

  private Running(Process process, Path log) {
    this.process = process;
    this.log = log;
  }

  /**
   * Starts a program. The variables that name servers are removed from its environment, so that
   * Gleaner uses its embedded server.
   *
   * @param input the file for the standard input
   * @param folder the working directory, which also gets a log of the output and errors
   */
  public static Running start(
      List<String> command, Map<String, String> environment, Path input, Path folder)
      throws IOException {
    Path log = Files.createTempFile(folder, "program", ".log");
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().keySet().removeIf(name -> name.matches("GLEANER_(BROKER|LEDGER).*"));
    builder.environment().putAll(environment);
    builder.redirectInput(input.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
    return new Running(builder.start(), log);
  }

  /** Returns what the program has printed so far. */
  public String output() {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Waits for the program's exit.
   *
   * @throws IllegalStateException if the program does not end, or its exit code is not 0
   */
  public void await() throws InterruptedException {
    boolean ended = process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS);
    if (!ended || process.exitValue() != 0) {
      throw failed(ended ? "exit code " + process.exitValue() : "it does not end");
    }
  }

  /** Waits for the program's exit, and returns false if it still runs after the time limit. */
  public boolean endsWithin(Duration limit) throws InterruptedException {
    return process.waitFor(limit.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Returns the most memory that the program has used so far, or 0 once it has ended. */
  public long peakMebibytes() {
    try {
      Matcher peak =
          PEAK_MEMORY.matcher(Files.readString(Path.of("/proc/" + process.pid(), "status")));
      return peak.find() ? Long.parseLong(peak.group(1)) / 1_024 : 0;
    } catch (IOException e) {
      return 0;
    }
  }

  /** Returns an exception whose message has the reason and the end of the program's log. */
  public IllegalStateException failed(String why) {
    String text = output();
    String tail = text.substring(Math.max(0, text.length() - TAIL));
    return new IllegalStateException(why + "\n" + tail);
  }

  /** Sends the program SIGKILL. */
  public void kill() {
    process.destroyForcibly();
  }

  @Override
  public void close() {
    List<ProcessHandle> tree =
        Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
    process.destroy();
    try {
      process.waitFor(GRACE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    tree.forEach(ProcessHandle::destroyForcibly);
  }
}
