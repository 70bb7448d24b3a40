package io.gleaner.coordinator.terminal;

import io.gleaner.process.ProcessStat;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** What is known of the person's terminal: Java itself knows only whether all streams are one. */
public final class Terminal {
  private static final Window USUAL = new Window(24, 80);
  private static final long ASK_AGAIN_MILLIS = 5_000;

  /** Each answer costs a process, and none changes: they are remembered, by the question. */
  private static final Map<String, Boolean> ANSWERS = new ConcurrentHashMap<>();

  private Terminal() {}

  /** Whether our standard input is a terminal. */
  public static boolean isStandardInput() {
    return isTerminal(0);
  }

  /** Whether our standard output is a terminal. */
  public static boolean isStandardOutput() {
    return isTerminal(1);
  }

  /** Whether our standard output is a pipe. */
  public static boolean isStandardOutputPiped() {
    return test("-p", "/dev/fd/1");
  }

  /** The file that our standard output leads to, from the working directory, if that is known. */
  public static Optional<Path> standardOutputFile() {
    Path here = Path.of("").toAbsolutePath();
    return file(1)
        .filter(Files::isRegularFile)
        .map(file -> file.startsWith(here) ? here.relativize(file) : file);
  }

  /** What one of our standard streams is, where the system tells it as a file's name. */
  private static Optional<Path> file(int stream) {
    try {
      return Optional.of(Files.readSymbolicLink(Path.of("/proc/self/fd/" + stream)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Most answers are in the name; only for the others a program is asked, which takes longer. */
  private static boolean isTerminal(int stream) {
    String name = file(stream).map(Path::toString).orElse("/dev/");
    return name.startsWith("/dev/pts/")
        || (name.startsWith("/dev/") && !name.equals("/dev/null") && test("-t", "" + stream));
  }

  /** Whether our standard error is a terminal that understands the usual control codes. */
  public static boolean isStandardError() {
    return !Objects.equals(System.getenv("TERM"), "dumb") && isTerminal(2);
  }

  /** Whether the terminal is this program's now, and not the shell's; false where nothing tells. */
  public static boolean isInForeground() {
    return ProcessStat.of(ProcessHandle.current().pid())
        .filter(self -> self.group() == self.foreground())
        .isPresent();
  }

  /** The width to draw for: COLUMNS, else the terminal's, asked again as windows change; or 80. */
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

  /** How large a terminal is. */
  public record Window(int rows, int columns) {}

  /** That of the person's terminal now; the usual one where it tells none, as a serial line. */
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

  /** As a number; 0 for what is none, or makes no sense. */
  private static int width(String columns) {
    return columns.matches("[1-9][0-9]{0,3}") ? Integer.parseInt(columns) : 0;
  }

  /** What stty says of the person's terminal, or changes. */
  public static String stty(String... words) {
    String[] command = Stream.concat(Stream.of("stty"), Stream.of(words)).toArray(String[]::new);
    try {
      Process process = new ProcessBuilder(command).redirectInput(new File("/dev/tty")).start();
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
    } catch (IOException e) {
      throw new UncheckedIOException("stty cannot be run", e);
    }
  }

  /** What the program of that name says of our streams. */
  private static boolean test(String option, String operand) {
    return ANSWERS.computeIfAbsent(
        option + operand,
        question -> {
          try {
            Process test = new ProcessBuilder("test", option, operand).inheritIO().start();
            return test.waitFor(5, TimeUnit.SECONDS) && test.exitValue() == 0;
          } catch (IOException e) {
            return false;
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
          }
        });
  }
}
