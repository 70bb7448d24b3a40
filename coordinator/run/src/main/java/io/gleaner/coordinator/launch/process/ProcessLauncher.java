package io.gleaner.coordinator.launch.process;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.gleaner.coordinator.launch.WorkerLauncher;
import io.gleaner.coordinator.launch.WorkerListener;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.GleanerException;
import io.gleaner.process.DaemonThreads;
import io.gleaner.process.LeftoverProcesses;
import io.gleaner.process.ThisHost;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs workers on this machine, each with a log in {@code <id>.log}. */
public final class ProcessLauncher implements WorkerLauncher {
  private static final int LONGEST_HOST = 40;
  private static final long SECONDS_AFTER_KILL = 15;
  private static final int LONGEST_LINE = 64 * 1024;

  /** What was written before the end is in the pipe: reading it takes no longer than this. */
  private static final Duration LAST_LINES = Duration.ofSeconds(2);

  private final StartedWorker.Starter program;
  private final Path logs;
  private final Duration grace;
  private final WorkerListener listener;
  private final Supplier<String> ids;
  private final Map<String, WorkerProcess> workers = new ConcurrentHashMap<>();

  /**
   * Has started nothing yet. Workers inherit the environment of this process; their ids begin with
   * this host's name. Closing waits for {@code grace} between SIGTERM and SIGKILL.
   */
  public ProcessLauncher(
      StartedWorker.Starter program, Path logs, Duration grace, WorkerListener listener) {
    this.program = program;
    this.ids = ids(ThisHost.name(), ProcessHandle.current().pid());
    this.logs = logs;
    this.grace = grace;
    this.listener = listener;
  }

  /** Ids of workers, readable and unique: {@code host-1234-1-a0f3}. */
  static Supplier<String> ids(String host, long pid) {
    // Cleaned of what no file name or key should contain.
    String label = host.strip().split("\\.", 2)[0].replaceAll("[^A-Za-z0-9_-]", "_");
    String bounded = label.substring(0, Math.min(label.length(), LONGEST_HOST));
    String prefix = (bounded.isEmpty() ? "worker" : bounded) + "-" + pid;
    AtomicInteger count = new AtomicInteger();
    SecureRandom random = new SecureRandom();
    return () -> "%s-%s-%04x".formatted(prefix, count.incrementAndGet(), random.nextInt(1 << 16));
  }

  /** How long workers may take to stop, at the most, whose handlers may take so long. */
  public static Duration grace(Duration handlers) {
    return handlers.plusMillis(1_300);
  }

  @Override
  public String launch(WorkerOrder order) {
    String id = ids.get();
    try {
      WorkerProcess worker = new WorkerProcess(id, order);
      workers.put(id, worker);
      worker.watch();
      return id;
    } catch (IOException e) {
      throw GleanerException.unreachable(
          "The worker %s could not be started: %s".formatted(id, e.getMessage()), e);
    }
  }

  /** Sends SIGTERM to the worker. */
  @Override
  public void stop(String workerId) {
    WorkerProcess worker = workers.get(workerId);
    if (worker != null) {
      worker.process.stop();
    }
  }

  /** Sends SIGKILL to all workers. */
  @Override
  public void killAll() {
    workers.values().forEach(worker -> worker.process.kill());
  }

  /** Stops all workers, kills after a while those still there, and returns when all is told. */
  @Override
  public void close() {
    List<WorkerProcess> left = List.copyOf(workers.values());
    left.forEach(worker -> worker.process.stop());
    CompletableFuture<@Nullable Void> ends =
        CompletableFuture.allOf(
            left.stream().map(worker -> worker.told).toArray(CompletableFuture<?>[]::new));
    boolean interrupted = false;
    try {
      ends.get(grace.toNanos(), TimeUnit.NANOSECONDS);
      return;
    } catch (InterruptedException e) {
      // Whoever waits has lost patience. What was killed ends soon, so that wait is not cut short.
      interrupted = true;
    } catch (ExecutionException | TimeoutException e) {
      // Some do not stop.
    }
    left.forEach(worker -> worker.process.kill());
    ends.completeOnTimeout(null, SECONDS_AFTER_KILL, TimeUnit.SECONDS).join();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** One worker process, watched by two threads: one reads its standard error, one waits. */
  private final class WorkerProcess {
    private final String id;
    private final StartedWorker process;
    private final CompletableFuture<@Nullable Void> told = new CompletableFuture<>();
    private final Path file;
    private final OutputStream log;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private boolean missing;
    private boolean ended;

    WorkerProcess(String id, WorkerOrder order) throws IOException {
      this.id = id;
      file = logs.resolve(id + ".log");
      // Opened to append, by both: what one writes never lies over what the other wrote.
      log = DiskSpace.insist(file, () -> Files.newOutputStream(file, CREATE, APPEND));
      try {
        process = program.start(id, order, file);
      } catch (IOException e) {
        log.close();
        throw e;
      }
    }

    void watch() {
      Thread reader = DaemonThreads.start("stderr of " + id, this::read);
      DaemonThreads.start("end of " + id, () -> awaitEnd(reader));
    }

    private void awaitEnd(Thread reader) {
      try {
        int exitCode = process.waitFor();
        // Whoever declares a worker dead kills its handlers first; only then its leases may go.
        killOrphans();
        reader.join(LAST_LINES.toMillis());
        synchronized (this) {
          ended = true;
        }
        logEnd(exitCode);
        listener.exited(id, exitCode);
      } catch (InterruptedException e) {
        throw new IllegalStateException(
            "nobody interrupts this thread, which is this class' own", e);
      } finally {
        workers.remove(id);
        told.complete(null);
      }
    }

    /** A worker that was killed cannot write itself how it ended. */
    private void logEnd(int exitCode) {
      // The worker's last line may lack its end.
      String sentence =
          "%ngleaner: %s ended with exit code %s at %s.%n".formatted(id, exitCode, Instant.now());
      try {
        Files.writeString(file, sentence, CREATE, APPEND);
      } catch (IOException e) {
        // The exit code is told all the same.
      }
    }

    /** Who keeps the pipe open beyond its end, a daemon that it left, is not listened to. */
    private synchronized void tell(String line) {
      if (!ended) {
        listener.line(id, line);
      }
    }

    private void killOrphans() {
      while (true) {
        try {
          LeftoverProcesses.kill(id);
          return;
        } catch (GleanerException e) {
          // Already waited for a while. As long as one of them lives, the worker has not ended.
          tell(e.getMessage() + "; trying again");
        }
      }
    }

    private void read() {
      try (log) {
        copy(process.output());
      } catch (IOException e) {
        tell("(the log of this worker is not whole: " + e.getMessage() + ")");
      }
    }

    /**
     * Reads standard error to its end: its bytes go to the log, its lines to the listener. A line
     * longer than {@value #LONGEST_LINE} bytes is told in pieces.
     */
    private void copy(InputStream stderr) {
      byte[] buffer = new byte[8 * 1024];
      try {
        for (int count = stderr.read(buffer); count >= 0; count = stderr.read(buffer)) {
          log(buffer, count);
          for (int i = 0; i < count; i++) {
            if (buffer[i] == '\n' || line.size() == LONGEST_LINE) {
              tellLine();
            }
            if (buffer[i] != '\n') {
              line.write(buffer[i]);
            }
          }
        }
      } catch (IOException e) {
        // The pipe was closed under us, because somebody else kept it open after the worker's end.
      }
      if (line.size() > 0) {
        tellLine();
      }
    }

    private void tellLine() {
      tell(line.toString(StandardCharsets.UTF_8));
      line.reset();
    }

    /** A full disk must not stop the worker, which waits until its standard error is read. */
    private void log(byte[] bytes, int count) {
      try {
        if (missing) {
          log.write("\n(Something is missing here.)\n".getBytes(StandardCharsets.UTF_8));
          missing = false;
        }
        log.write(bytes, 0, count);
      } catch (IOException e) {
        missing = true;
      }
    }
  }
}
