package io.gleaner.coordinator.terminal;

import io.gleaner.platform.OperatingSystem;
import io.gleaner.platform.ShortProgram;
import io.gleaner.process.ProcessStat;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Answers questions about the user's terminal. Java's own console only tells whether input and
 * output are both terminals.
 */
public final class Terminal {
  private static final Window USUAL = new Window(24, 80);
  private static final long ASK_AGAIN_MILLIS = 5_000;

  /**
   * This is long because a background stty is suspended until the user brings the job to the
   * foreground.
   */
  private static final Duration STTY_TIMEOUT = Duration.ofDays(1);

  /** Caches the answers of {@code test}, because each costs a process and none changes. */
  private static final Map<String, Boolean> ANSWERS = new ConcurrentHashMap<>();

  private Terminal() {}

  /** Returns whether standard input is a terminal. */
  public static boolean isStandardInput() {
    return isTerminal(0);
  }

  /** Returns whether standard output is a terminal. */
  public static boolean isStandardOutput() {
    return isTerminal(1);
  }

  /** Returns whether standard input is a pipe. */
  public static boolean isStandardInputPiped() {
    return test("-p", "/dev/fd/0");
  }

  /** Returns the absolute path of the file that standard input is redirected from, if known. */
  public static Optional<Path> standardInputFile() {
    return file(0).filter(Files::isRegularFile);
  }

  /** Returns whether standard output is a pipe. */
  public static boolean isStandardOutputPiped() {
    return test("-p", "/dev/fd/1");
  }

  /**
   * Returns the file that standard output is redirected to, if known. It is relative if it is below
   * the working directory.
   */
  public static Optional<Path> standardOutputFile() {
    Path here = Path.of("").toAbsolutePath();
    return file(1)
        .filter(Files::isRegularFile)
        .map(file -> file.startsWith(here) ? here.relativize(file) : file);
  }

  /** Returns the regular files to which standard output and standard error are redirected. */
  public static List<Path> redirectedFiles() {
    return Stream.of(file(1), file(2))
        .flatMap(Optional::stream)
        .filter(Files::isRegularFile)
        .toList();
  }

  private static Optional<Path> file(int stream) {
    return OperatingSystem.CURRENT.nameOf(stream);
  }

  /** Decides by the stream's path where possible, because starting {@code test} is slower. */
  private static boolean isTerminal(int stream) {
    String name = file(stream).map(Path::toString).orElse("/dev/");
    return name.startsWith("/dev/pts/")
        || (name.startsWith("/dev/") && !name.equals("/dev/null") && test("-t", "" + stream));
  }

  /** Returns whether standard error is a terminal that understands the usual control codes. */
  public static boolean isStandardError() {
    return !Objects.equals(System.getenv("TERM"), "dumb") && isTerminal(2);
  }

  /**
   * Returns whether this process is in the terminal's foreground process group, or false if that is
   * unknown.
   */
  public static boolean isInForeground() {
    return ProcessStat.of(ProcessHandle.current().pid())
        .filter(self -> self.group() == self.foreground())
        .isPresent();
  }

  /**
   * Returns a supplier of the width to draw for: {@code COLUMNS} if set, else the terminal's width,
   * which is checked every few seconds, else 80.
   */
  public static IntSupplier columns(Map<String, String> environment, LongSupplier nowMillis) {
    int fixed = width(environment.getOrDefault("COLUMNS", ""));
    if (fixed > 0) {
      return () -> fixed;
    }
    return new IntSupplier() {
      private int columns;
      private long askedAtMillis;

      @Override
      public int getAsInt() {
        long now = nowMillis.getAsLong();
        if (columns == 0 || now - askedAtMillis > ASK_AGAIN_MILLIS) {
          columns = window().columns();
          askedAtMillis = now;
        }
        return columns;
      }
    };
  }

  /** The size of a terminal. */
  public record Window(int rows, int columns) {}

  /** Returns the terminal's current size, or 24 by 80 if it reports none, as a serial line does. */
  public static Window window() {
    try {
      return window(stty("size"));
    } catch (UncheckedIOException e) {
      // No terminal, or no stty.
      return USUAL;
    }
  }

  static Window window(String said) {
    int rows = width(said.replaceFirst(" .*", ""));
    int columns = width(said.replaceFirst(".* ", ""));
    return new Window(rows > 0 ? rows : USUAL.rows(), columns > 0 ? columns : USUAL.columns());
  }

  /** Parses a number of rows or columns. Returns 0 if it is not a plausible one. */
  private static int width(String columns) {
    return columns.matches("[1-9][0-9]{0,3}") ? Integer.parseInt(columns) : 0;
  }

  /**
   * Runs {@code stty} on the user's terminal with these arguments, and returns its output, which is
   * empty if it fails.
   */
  public static String stty(String... words) {
    String[] command = Stream.concat(Stream.of("stty"), Stream.of(words)).toArray(String[]::new);
    ProcessBuilder stty = new ProcessBuilder(command).redirectInput(new File("/dev/tty"));
    ShortProgram.Result result = ShortProgram.of(stty, STTY_TIMEOUT).uninterruptible().run();
    if (result.end() == ShortProgram.End.NOT_STARTED) {
      throw new UncheckedIOException(new IOException("stty " + result.problem()));
    }
    return result.output().text().strip();
  }

  /**
   * Runs the program {@code test} with this process's standard streams, and returns whether it
   * succeeded.
   */
  private static boolean test(String option, String operand) {
    ProcessBuilder test = new ProcessBuilder("test", option, operand).inheritIO();
    return ANSWERS.computeIfAbsent(
        option + operand,
        question -> ShortProgram.of(test, Duration.ofSeconds(5)).run().succeeded());
  }
}
