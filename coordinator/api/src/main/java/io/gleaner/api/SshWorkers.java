package io.gleaner.api;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.bundle.ProgramBundle;
import io.gleaner.coordinator.backend.ssh.SshBackend;
import io.gleaner.coordinator.backend.ssh.SshHost;
import io.gleaner.coordinator.backend.ssh.SshSettings;
import io.gleaner.coordinator.backend.ssh.WorkerSoftware;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.failure.GleanerException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntUnaryOperator;

/**
 * Runs a Job's workers on hosts that are reached with the user's own {@code ssh}. Nothing needs to
 * be installed there: this program's class path is copied to each host once, and so is its Java if
 * the host has none that is recent enough. Instances are immutable.
 *
 * <pre>{@code
 * Gleaner.job("index").items(ids).handler(Indexer.class).on(SshWorkers.hosts("lab1", "8/lab2")).start()
 * }</pre>
 *
 * <p>Each host runs one item per processor. {@link JobBuilder#parallelism} sets the number of items
 * on all hosts together instead, and {@link JobBuilder#concurrency} the most in one worker JVM.
 */
public final class SshWorkers extends Workers {
  private final List<SshHost> hosts;
  private final String setup;
  private final String remoteDir;
  private final Duration maxWait;

  private SshWorkers(List<SshHost> hosts, String setup, String remoteDir, Duration maxWait) {
    this.hosts = hosts;
    this.setup = Objects.requireNonNull(setup);
    this.remoteDir = Objects.requireNonNull(remoteDir);
    this.maxWait = Objects.requireNonNull(maxWait);
  }

  /**
   * Names the hosts, as {@code gleaner run --ssh} does.
   *
   * @param hosts entries such as {@code lab1} or {@code me@lab2:2222}. {@code 8/lab3} runs eight
   *     items at once on that host, and {@code :} is this machine.
   * @return workers on these hosts
   * @throws IllegalArgumentException if an entry is invalid or repeated, or if there is none
   */
  public static SshWorkers hosts(String... hosts) {
    try {
      return new SshWorkers(SshHost.parseAll(List.of(hosts)), "", "", SshSettings.DEFAULT_MAX_WAIT);
    } catch (GleanerException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /**
   * Runs a command once in each host's login shell before its workers start. They inherit the
   * variables that it exports.
   *
   * @param command a command such as {@code module load python}
   * @return a copy with this setting
   */
  public SshWorkers setup(String command) {
    return new SshWorkers(hosts, command, remoteDir, maxWait);
  }

  /**
   * Sets where Gleaner keeps its program and scratch files on each host. The default is {@code
   * ~/.cache/gleaner}, or a temporary folder if that cannot be used.
   *
   * @param folder a path on the hosts, absolute or relative to the home folder
   * @return a copy with this setting
   */
  public SshWorkers remoteDir(String folder) {
    return new SshWorkers(hosts, setup, folder, maxWait);
  }

  /**
   * Sets how long the run goes on while no host is available. It then ends with a {@link
   * JobException}, and a named Job can be resumed. The default is five minutes.
   *
   * @param time zero or more
   * @return a copy with this setting
   */
  public SshWorkers maxWait(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("maxWait must not be negative.");
    }
    return new SshWorkers(hosts, setup, remoteDir, time);
  }

  @Override
  WorkerBackend backend(Request request) {
    SshSettings settings =
        new SshSettings(
            hosts,
            remoteDir,
            setup,
            maxWait,
            request.parallelism(),
            IntUnaryOperator.identity(),
            request.fixedConcurrency(),
            JobSpec.DEFAULT_BACKOFF_LIMIT);
    WorkerJvm jvm = request.jvm();
    List<String> launch = new ArrayList<>(jvm.javaOptions());
    launch.add(ProgramBundle.WORKER_MAIN);
    // The caller's classes, such as its logging, may need the Java that they are running on.
    WorkerSoftware software =
        new WorkerSoftware(
            jvm.classPath().stream().map(Path::of).toList(),
            launch,
            Runtime.version().feature(),
            jvm::program);
    return new SshBackend(request.job(), settings, software, request.env());
  }
}
