package io.gleaner.prepare;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.item.TerminalText;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.process.OwnSession;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * One run of a program that prepares a host. Its latest words show progress and explain a failure.
 */
final class ToolRun {
  /**
   * Runs its arguments, and kills its process group when its standard input ends. That happens when
   * the program has exited, when it is no longer wanted, and when this process dies.
   */
  private static final String TETHER =
      """
      exec 3<&0 </dev/null
      { read -r _ <&3; kill -9 "-$$"; } >/dev/null 2>&1 &
      "$@" 3<&-
      exit
      """;

  private static final long FIRST_REPORT_SECONDS = 10;
  private static final long MAX_REPORT_SECONDS = 60;
  private static final long END_TIMEOUT_MILLIS = 2_000;
  private static final int KEPT_LINES = 8;
  private static final int MAX_LINE_LENGTH = 400;
  private static final int MAX_OUTPUT_BYTES = 4 << 20;

  private final String activity;
  private final Consumer<String> progress;
  private final Deque<String> lastLines = new ArrayDeque<>();

  ToolRun(String activity, Consumer<String> progress) {
    this.activity = activity;
    this.progress = progress;
  }

  /** Returns the program's standard output, or throws if it does not exit with 0. */
  String run(ProcessBuilder tool) throws IOException, InterruptedException {
    Process process = tethered(tool).start();
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    List<Thread> readers =
        List.of(
            DaemonThreads.start("tool-stdout", () -> read(process.getInputStream(), output)),
            DaemonThreads.start("tool-stderr", () -> read(process.getErrorStream(), errors)));
    try {
      awaitExit(process);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.getOutputStream().close();
      for (Thread reader : readers) {
        reader.join(END_TIMEOUT_MILLIS);
      }
    }
    if (process.exitValue() != 0) {
      throw Preparation.failure(
          "%s failed with exit code %s%s"
              .formatted(activity, process.exitValue(), lastWords(KEPT_LINES)));
    }
    return output.toString(UTF_8);
  }

  private static ProcessBuilder tethered(ProcessBuilder tool) {
    List<String> words = new ArrayList<>(OwnSession.prefix(System.getenv()));
    words.addAll(List.of("/bin/sh", "-c", TETHER, "sh"));
    words.addAll(tool.command());
    ProcessBuilder builder = new ProcessBuilder(words).directory(tool.directory());
    Map<String, String> env = builder.environment();
    env.clear();
    env.putAll(tool.environment());
    CallerEnvironment.restore(env);
    env.keySet().removeIf(Endpoints.VARIABLES::contains);
    return builder;
  }

  private void awaitExit(Process process) throws InterruptedException {
    long seconds = 0;
    long pause = FIRST_REPORT_SECONDS;
    while (!process.waitFor(pause, TimeUnit.SECONDS)) {
      seconds += pause;
      pause = Math.min(2 * pause, MAX_REPORT_SECONDS);
      progress.accept("still %s after %s s%s".formatted(activity, seconds, lastWords(1)));
    }
  }

  private void read(InputStream stream, ByteArrayOutputStream all) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try (stream) {
      for (int next = stream.read(); next >= 0; next = stream.read()) {
        if (all.size() < MAX_OUTPUT_BYTES) {
          all.write(next);
        }
        if (next == '\n' || next == '\r') {
          keep(line);
        } else if (line.size() < MAX_LINE_LENGTH) {
          line.write(next);
        }
      }
    } catch (IOException e) {
      // The pipe was closed after the program had exited.
    }
    keep(line);
  }

  private synchronized void keep(ByteArrayOutputStream line) {
    String text = TerminalText.clean(line.toString(UTF_8)).strip();
    line.reset();
    if (!text.isEmpty()) {
      lastLines.add(text);
    }
    if (lastLines.size() > KEPT_LINES) {
      lastLines.remove();
    }
  }

  /** Returns the end of a sentence that quotes the last lines. A worker's message is one line. */
  private synchronized String lastWords(int lines) {
    return lastLines.isEmpty()
        ? "."
        : lastLines.stream()
            .skip(Math.max(0, lastLines.size() - lines))
            .collect(Collectors.joining(" | ", ": ", ""));
  }
}
