package io.gleaner.platform;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a program that should end soon, and collects what it prints. The program gets no input
 * unless its builder redirects some. If it exceeds its timeout, it is stopped together with its
 * children.
 */
public final class ShortProgram {
  /** How long a program may take to clean up after SIGTERM. */
  private static final Duration GRACE = Duration.ofSeconds(2);

  /** A child that the program has left behind, such as a browser, may keep its pipes open. */
  private static final Duration PIPE_TIMEOUT = Duration.ofSeconds(5);

  private static final int MAX_OUTPUT_BYTES = 256 << 20;

  private final ProcessBuilder builder;
  private final Duration timeout;
  private boolean interruptible = true;
  private Consumer<String> errorLines = line -> {};

  /** How a program's run has ended. */
  public enum End {
    EXITED,
    NOT_STARTED,
    TIMED_OUT,
    /** The calling thread was interrupted, and still has its interrupt status. */
    INTERRUPTED
  }

  /**
   * What became of a program.
   *
   * @param exitCode the exit code, or -1 unless the program has exited by itself
   * @param problem completes a sentence that begins with the program's name, and is empty if the
   *     program has succeeded
   */
  public record Result(End end, int exitCode, Bytes output, String errors, String problem) {
    public boolean succeeded() {
      return exitCode == 0;
    }
  }

  private ShortProgram(ProcessBuilder builder, Duration timeout) {
    this.builder = builder;
    this.timeout = timeout;
  }

  /** Describes a run of the program that the builder starts. */
  public static ShortProgram of(ProcessBuilder builder, Duration timeout) {
    return new ShortProgram(builder, timeout);
  }

  /** Lets the program finish even if the thread is interrupted, as one that cleans up must. */
  public ShortProgram uninterruptible() {
    interruptible = false;
    return this;
  }

  /** Also passes each line of standard error to a listener as soon as it has been printed. */
  public ShortProgram onErrorLine(Consumer<String> listener) {
    errorLines = listener;
    return this;
  }

  /** Runs the program to its end. */
  public Result run() {
    Process process;
    try {
      process = builder.start();
      process.getOutputStream().close();
    } catch (IOException e) {
      String problem = "cannot be started (%s)".formatted(GleanerException.rootMessage(e));
      return new Result(End.NOT_STARTED, -1, Bytes.EMPTY, "", problem);
    }
    CountDownLatch pipes = new CountDownLatch(2);
    ByteArrayOutputStream output = collect(process.getInputStream(), null, pipes);
    ByteArrayOutputStream errors = collect(process.getErrorStream(), errorLines, pipes);
    End end = await(process::waitFor, timeout, interruptible);
    if (end == End.EXITED) {
      await(pipes::await, PIPE_TIMEOUT, /* interruptible= */ false);
    } else {
      stop(process);
    }
    int code = end == End.EXITED ? process.exitValue() : -1;
    return new Result(
        end, code, Bytes.wrap(output.toByteArray()), errors.toString(UTF_8), problem(end, code));
  }

  private String problem(End end, int code) {
    if (end == End.EXITED) {
      return code == 0 ? "" : "failed with exit code " + code;
    }
    return end == End.TIMED_OUT
        ? "did not answer within %s s".formatted(timeout.toSeconds())
        : "was interrupted";
  }

  private static void stop(Process process) {
    List<ProcessHandle> children = process.descendants().toList();
    children.forEach(ProcessHandle::destroy);
    process.toHandle().destroy();
    await(process::waitFor, GRACE, /* interruptible= */ false);
    children.forEach(ProcessHandle::destroyForcibly);
    process.toHandle().destroyForcibly();
  }

  private interface Wait {
    boolean atMost(long time, TimeUnit unit) throws InterruptedException;
  }

  private static End await(Wait wait, Duration limit, boolean interruptible) {
    long deadline = System.nanoTime() + limit.toNanos();
    boolean interrupted = false;
    try {
      while (!(interrupted && interruptible)) {
        try {
          boolean over = wait.atMost(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
          return over ? End.EXITED : End.TIMED_OUT;
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      return End.INTERRUPTED;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Reads a pipe on a thread of its own, so that a full pipe never blocks the program. */
  private static ByteArrayOutputStream collect(
      InputStream pipe, @Nullable Consumer<String> lines, CountDownLatch ended) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Thread reader =
        new Thread(
            () -> {
              try (pipe) {
                copy(pipe, all, lines);
              } catch (IOException e) {
                // The pipe was closed after the program had ended.
              } finally {
                ended.countDown();
              }
            },
            "program-output");
    reader.setDaemon(true);
    reader.start();
    return all;
  }

  private static void copy(
      InputStream pipe, ByteArrayOutputStream all, @Nullable Consumer<String> lines)
      throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    byte[] piece = new byte[8192];
    for (int length = pipe.read(piece);
        length >= 0 && all.size() < MAX_OUTPUT_BYTES;
        length = pipe.read(piece)) {
      all.write(piece, 0, length);
      for (int i = 0; lines != null && i < length; i++) {
        if (piece[i] == '\n') {
          lines.accept(line.toString(UTF_8));
          line.reset();
        } else {
          line.write(piece[i]);
        }
      }
    }
    if (lines != null && line.size() > 0) {
      lines.accept(line.toString(UTF_8));
    }
  }
}
