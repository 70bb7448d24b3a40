package io.gleaner.faults.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** A folder in which shell lines run, with {@code gleaner} and a given {@code ssh} on the PATH. */
public final class Workspace implements AutoCloseable {
  static final Path PROGRAM =
      Path.of(System.getProperty("gleaner.program", "gleaner")).toAbsolutePath();

  final Path folder;
  private final Map<String, String> variables = new HashMap<>();
  private final List<Process> started = new ArrayList<>();

  /** Creates a workspace whose lines find ssh in the folder {@code bin}. */
  Workspace(Path folder, Path bin) {
    this.folder = folder;
    variables.put("PATH", bin + ":" + PROGRAM.getParent() + ":" + System.getenv("PATH"));
    variables.put("XDG_STATE_HOME", folder.resolve("state").toString());
    // The small Java runtime takes a while to make, so all tests share it.
    variables.put("XDG_CACHE_HOME", Path.of("target", "cache").toAbsolutePath().toString());
  }

  Map<String, String> variables() {
    return variables;
  }

  /**
   * Starts {@code gleaner run} without a terminal and in a process group of its own. Its output
   * goes to the files "out" and "err".
   */
  Process begin(String arguments) {
    return start("exec setsid gleaner run " + arguments + " >out 2>err");
  }

  /** Runs {@code gleaner run} as {@link #begin} does, and checks its exit code. */
  void run(int exitCode, String arguments) {
    awaitExit(begin(arguments), exitCode);
  }

  void awaitExit(Process run, int exitCode) {
    assertThat(exitCode(run)).as("%s", text("err")).isEqualTo(exitCode);
  }

  /** Runs a line that must succeed, and returns what it prints. */
  public String sh(String line) {
    int exitCode = exitCode(start("{ " + line + "\n} >.said 2>&1"));
    assertThat(exitCode).as("%s%n%s", line, text(".said")).isZero();
    return text(".said").strip();
  }

  private Process start(String line) {
    ProcessBuilder builder =
        new ProcessBuilder("env", "--default-signal=INT", "sh", "-c", line)
            .directory(folder.toFile())
            .redirectInput(Path.of("/dev/null").toFile());
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("GLEANER_") || name.startsWith("SSH_"));
    builder.environment().putAll(variables);
    try {
      Process process = builder.start();
      started.add(process);
      return process;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int exitCode(Process process) {
    return process.onExit().orTimeout(8, TimeUnit.MINUTES).join().exitValue();
  }

  /** Waits for a condition, and shows the run's messages if it does not come true. */
  void await(Callable<Boolean> condition) {
    Awaitility.await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(250))
        .atMost(Duration.ofMinutes(4))
        .untilAsserted(() -> assertThat(condition.call()).as("%s", text("err")).isTrue());
  }

  public void write(String name, String content) {
    try {
      Path file = folder.resolve(name);
      Files.createDirectories(file.getParent());
      Files.writeString(file, content);
      assertThat(file.toFile().setExecutable(content.startsWith("#!"))).isTrue();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String text(String name) {
    try {
      Path file = folder.resolve(name);
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<String> lines(String name) {
    return text(name).lines().toList();
  }

  static List<String> numbers(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(Integer::toString).toList();
  }

  /** Stops the runs that a failed test has left. Killing them would leave their workers. */
  @Override
  public void close() {
    started.forEach(Process::destroy);
  }
}
