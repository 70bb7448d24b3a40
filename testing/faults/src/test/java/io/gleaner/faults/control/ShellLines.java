package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A base class for tests that run shell lines in a temporary folder and read the files that they
 * write.
 */
abstract class ShellLines {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  static String program(String line) {
    Path program = Path.of(System.getProperty("gleaner.program", "gleaner")).toAbsolutePath();
    return line.replace("gleaner ", program + " ");
  }

  Process shell(String line) {
    // A script's background process ignores SIGINT, and its children would inherit that.
    List<String> words = new ArrayList<>(List.of("env", "--default-signal=INT"));
    words.addAll(List.of("sh", "-c", program(line)));
    ProcessBuilder builder =
        new ProcessBuilder(words)
            .directory(folder.toFile())
            .redirectInput(Path.of("/dev/null").toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("GLEANER_"));
    builder.environment().put("XDG_STATE_HOME", folder.resolve("state").toString());
    try {
      return builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void signal(String name, String pid) {
    try {
      assertThat(exit(new ProcessBuilder("kill", "-" + name, "--", pid).start())).isZero();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static int exit(Process process) {
    try {
      assertThat(process.waitFor(4, TimeUnit.MINUTES)).isTrue();
      return process.exitValue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  static void await(Process process, long millis) {
    try {
      process.waitFor(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  void write(String name, String content) {
    try {
      Files.writeString(folder.resolve(name), content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<String> lines(String name) {
    try {
      Path file = folder.resolve(name);
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
