package io.gleaner.faults.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads /proc. A process that ends while it is being read counts as absent. */
public final class ProcFs {
  private static final Path PROC = Path.of("/proc");

  private ProcFs() {}

  /** Returns true if this system has the /proc files that the harness needs. */
  public static boolean available() {
    return Files.isReadable(PROC.resolve("uptime"))
        && Files.isReadable(PROC.resolve("self/environ"));
  }

  /** Returns the machine's uptime in milliseconds. The handlers use the same clock. */
  public static long uptimeMillis() {
    try {
      String text = Files.readString(PROC.resolve("uptime"));
      return Math.round(Double.parseDouble(text.substring(0, text.indexOf(' '))) * 1000);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read /proc/uptime", e);
    }
  }

  /** Returns the machine's load average over the last minute. */
  public static double load() {
    try {
      String text = Files.readString(PROC.resolve("loadavg"));
      return Double.parseDouble(text.substring(0, text.indexOf(' ')));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read /proc/loadavg", e);
    }
  }

  /** Returns the ids of all processes. */
  public static List<Long> pids() {
    List<Long> pids = new ArrayList<>();
    try (DirectoryStream<Path> folders = Files.newDirectoryStream(PROC, "[0-9]*")) {
      for (Path folder : folders) {
        pids.add(Long.parseLong(String.valueOf(folder.getFileName())));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read /proc", e);
    }
    return pids;
  }

  /** Returns a process's command line, or an empty list if the process is gone. */
  public static List<String> commandLine(long pid) {
    return words(pid, "cmdline");
  }

  /** Returns true if a process's environment contains this {@code NAME=value}. */
  public static boolean hasVariable(long pid, String assignment) {
    return words(pid, "environ").contains(assignment);
  }

  /** Returns all processes whose environment contains this {@code NAME=value}. */
  public static List<Long> withVariable(String assignment) {
    return pids().stream().filter(pid -> hasVariable(pid, assignment)).toList();
  }

  /**
   * Returns the longest total time that any thread of a process has waited for a CPU, in
   * milliseconds.
   */
  public static long queuedMillis(long pid) {
    long most = 0;
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(PROC.resolve(pid + "/task"))) {
      for (Path thread : threads) {
        String[] figures = Files.readString(thread.resolve("schedstat")).split(" ", -1);
        most = Math.max(most, Long.parseLong(figures[1]) / 1_000_000);
      }
    } catch (IOException | DirectoryIteratorException gone) {
      return most;
    }
    return most;
  }

  /** Returns true if a process exists and is not a zombie. */
  public static boolean alive(long pid) {
    return stat(pid)
        .map(fields -> !fields.startsWith("Z") && !fields.startsWith("X"))
        .orElse(false);
  }

  /** Returns true if a signal has stopped the process. */
  public static boolean stopped(long pid) {
    return stat(pid).filter(fields -> fields.startsWith("T")).isPresent();
  }

  /** Returns the pid of a process's parent, or 0 if the process is gone. */
  public static long parent(long pid) {
    return stat(pid).map(fields -> Long.parseLong(fields.split(" ", 3)[1])).orElse(0L);
  }

  /** Returns the fields of /proc/PID/stat that follow the name, beginning with the state. */
  private static Optional<String> stat(long pid) {
    try {
      String text = Files.readString(PROC.resolve(pid + "/stat"));
      return Optional.of(text.substring(text.lastIndexOf(')') + 2));
    } catch (IOException gone) {
      return Optional.empty();
    }
  }

  private static List<String> words(long pid, String file) {
    try {
      byte[] bytes = Files.readAllBytes(PROC.resolve(pid + "/" + file));
      return bytes.length == 0
          ? List.of()
          : List.of(new String(bytes, StandardCharsets.ISO_8859_1).split("\0", -1));
    } catch (IOException goneOrNotOurs) {
      return List.of();
    }
  }
}
