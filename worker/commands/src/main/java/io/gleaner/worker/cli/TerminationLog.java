package io.gleaner.worker.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;

/**
 * Writes the reason for a worker's exit to a file, where a supervisor such as Kubernetes can read
 * it.
 */
record TerminationLog(Map<String, String> env, PrintWriter err) {
  /** The environment variable that names the file. If it is unset or empty, nothing is written. */
  static final String VARIABLE = "GLEANER_TERMINATION_LOG";

  /** The kubelet truncates a container's termination message to this many bytes. */
  private static final int MAX_BYTES = 4096;

  /**
   * Replaces the file's content with the message. A failure to write is printed but does not affect
   * the exit code.
   */
  void write(String sentence) {
    String file = env.getOrDefault(VARIABLE, "");
    if (file.isEmpty()) {
      return;
    }
    byte[] text = sentence.getBytes(StandardCharsets.UTF_8);
    try {
      Files.write(Path.of(file), Arrays.copyOf(text, Math.min(text.length, MAX_BYTES)));
    } catch (IOException | InvalidPathException e) {
      err.println(
          "gleaner worker: %s names %s, which cannot be written: %s"
              .formatted(VARIABLE, file, e.getMessage()));
    }
  }
}
