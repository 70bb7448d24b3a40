package io.gleaner.coordinator.launch;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.platform.ThisHost;
import io.gleaner.process.LeftoverProcesses;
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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs and watches workers, each with a log in {@code <id>.log} on this machine. */
public final class ProcessLauncher implements WorkerLauncher {
  private static final int MAX_HOST_LENGTH = 40;
  private static final long SECONDS_AFTER_KILL = 15;
  private static final int MAX_LINE_BYTES = 64 * 1024;

  /**
   * How long to wait for a worker's remaining output after it has exited. That output is already in
   * the pipe, so this is ample.
   */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

  private final StartedWorker.Starter program;
  private final Path logs;
  private final Duration grace;
  private final PoolListener listener;
  private final Supplier<String> ids;
  private final Map<String, WorkerProcess> workers = new ConcurrentHashMap<>();

  /**
   * Creates a launcher without workers. Workers inherit this process's environment, and their ids
   * begin with the host name. {@link #close} waits for {@code grace} between SIGTERM and SIGKILL.
   */
  public ProcessLauncher(
      StartedWorker.Starter program, Path logs, Duration grace, PoolListener listener) {
    this.program = program;
    this.ids = ids(ThisHost.name(), ProcessHandle.current().pid());
    this.logs = logs;
    this.grace = grace;
    this.listener = listener;
  }

  /** Returns a generator of readable, unique worker ids, such as {@code host-1234-1-a0f3}. */
  public static Supplier<String> ids(String host, long pid) {
    // Replace characters that are unsafe in a file name or a Redis key.
    String label = host.strip().split("\\.", 2)[0].replaceAll("[^A-Za-z0-9_-]", "_");
    String bounded = label.substring(0, Math.min(label.length(), MAX_HOST_LENGTH));
    String prefix = (bounded.isEmpty() ? "worker" : bounded) + "-" + pid;
    AtomicInteger count = new AtomicInteger();
    SecureRandom random = new SecureRandom();
    return () -> "%s-%s-%04x".formatted(prefix, count.incrementAndGet(), random.nextInt(1 << 16));
  }

  /**
   * Returns the maximum time that a worker needs to stop, given the maximum time that its handlers
   * need.
   */
  public static Duration grace(Duration handlers) {
    return handlers.plusMillis(1_300);
  }

  @Override
  public String launch(WorkerOrder order) {
    String id = ids.get();
    launch(id, order, program);
    return id;
  }

  /** Starts a worker under a given id, and in another way than this launcher's usual one. */
  public void launch(String id, WorkerOrder order, StartedWorker.Starter starter) {
    try {
      WorkerProcess worker = new WorkerProcess(id, order, starter);
      workers.put(id, worker);
      worker.watch();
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

  /**
   * Stops all workers, kills those that outlast the grace period, and returns once their exits have
   * been reported.
   */
  @Override
  public void close() {
    List<WorkerProcess> left = List.copyOf(workers.values());
    left.forEach(worker -> worker.process.stop());
    CompletableFuture<@Nullable Void> ends =
        CompletableFuture.allOf(
            left.stream().map(worker -> worker.exitReported).toArray(CompletableFuture<?>[]::new));
    boolean interrupted = false;
    try {
      ends.get(grace.toNanos(), TimeUnit.NANOSECONDS);
      return;
    } catch (InterruptedException e) {
      // An interrupt ends the grace period. Killed workers exit quickly, so the wait below is not
      // cut short.
      interrupted = true;
    } catch (ExecutionException | TimeoutException e) {
      // Some workers did not stop in time, and are killed below.
    }
    left.forEach(worker -> worker.process.kill());
    ends.completeOnTimeout(null, SECONDS_AFTER_KILL, TimeUnit.SECONDS).join();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * One worker process, watched by two threads: one reads its standard error, and one waits for it
   * to exit.
   */
  private final class WorkerProcess {
    private final String id;
    private final StartedWorker process;
    private final CompletableFuture<@Nullable Void> exitReported = new CompletableFuture<>();
    private final Path file;
    private final OutputStream log;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private boolean logHasGap;
    private boolean ended;

    WorkerProcess(String id, WorkerOrder order, StartedWorker.Starter starter) throws IOException {
      this.id = id;
      file = logs.resolve(id + ".log");
      // Both this process and the worker open the log in append mode, so neither overwrites the
      // other.
      log = DiskSpace.insist(file, () -> Files.newOutputStream(file, CREATE, APPEND));
      try {
        process = starter.start(id, order, file);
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
        Optional<String> lost = process.lostContact();
        // Kill the worker's commands before reporting its exit, because that report allows its
        // leases to be revoked.
        if (lost.isEmpty()) {
          killOrphans();
        }
        reader.join(DRAIN_TIMEOUT.toMillis());
        synchronized (this) {
          ended = true;
        }
        logEnd(
            lost.map(why -> "was lost (" + why + ")").orElse("ended with exit code " + exitCode));
        lost.ifPresentOrElse(
            why -> listener.contactLost(id, why), () -> listener.exited(id, exitCode));
      } catch (InterruptedException e) {
        throw new IllegalStateException("this private thread must never be interrupted", e);
      } finally {
        // A worker that was lost may already be watched again.
        workers.remove(id, this);
        exitReported.complete(null);
      }
    }

    /** Appends the worker's end to its log, because a killed worker cannot do that itself. */
    private void logEnd(String how) {
      // Start with a newline, because the worker's last line may be incomplete.
      String sentence = "%ngleaner: %s %s at %s.%n".formatted(id, how, Instant.now());
      try {
        Files.writeString(file, sentence, CREATE, APPEND);
      } catch (IOException e) {
        // The listener still receives the exit code.
      }
    }

    /**
     * Passes a line to the listener, unless the worker has exited. A daemon that the worker left
     * behind may keep writing to the pipe, and is ignored.
     */
    private synchronized void report(String line) {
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
          // The failed call has already waited. The worker does not count as ended while one of its
          // commands has survived SIGKILL.
          report(e.getMessage() + "; trying again");
        }
      }
    }

    private void read() {
      try (log) {
        copy(process.output());
      } catch (IOException e) {
        report("(the log of this worker is incomplete: " + e.getMessage() + ")");
      }
    }

    /**
     * Reads standard error to its end, and copies it to the log and, line by line, to the listener.
     * A line longer than {@value #MAX_LINE_BYTES} bytes is split.
     */
    private void copy(InputStream stderr) {
      byte[] buffer = new byte[8 * 1024];
      try {
        for (int count = stderr.read(buffer); count >= 0; count = stderr.read(buffer)) {
          log(buffer, count);
          for (int i = 0; i < count; i++) {
            if (buffer[i] == '\n' || line.size() == MAX_LINE_BYTES) {
              reportLine();
            }
            if (buffer[i] != '\n') {
              line.write(buffer[i]);
            }
          }
        }
      } catch (IOException e) {
        // The pipe was closed during the read, because another process kept it open after the
        // worker exited.
      }
      if (line.size() > 0) {
        reportLine();
      }
    }

    private void reportLine() {
      report(line.toString(StandardCharsets.UTF_8));
      line.reset();
    }

    /**
     * Writes to the log, and drops the bytes if that fails. A full disk must not block the worker,
     * which waits until its standard error is read.
     */
    private void log(byte[] bytes, int count) {
      try {
        if (logHasGap) {
          log.write(
              "\n(Some output could not be written to this log.)\n"
                  .getBytes(StandardCharsets.UTF_8));
          logHasGap = false;
        }
        log.write(bytes, 0, count);
      } catch (IOException e) {
        logHasGap = true;
      }
    }
  }
}
