package io.gleaner.api;

import io.gleaner.coordinator.spi.RemotePlace;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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
  private final RemotePlace.Ssh place;

  private SshWorkers(
      List<String> hosts, String setup, String remoteDir, @Nullable Duration maxWait) {
    place =
        new RemotePlace.Ssh(
            hosts, Objects.requireNonNull(setup), Objects.requireNonNull(remoteDir), maxWait);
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
    SshWorkers workers = new SshWorkers(List.of(hosts), "", "", null);
    checked(workers.place, "SshWorkers");
    return workers;
  }

  /**
   * Runs a command once in each host's login shell before its workers start. They inherit the
   * variables that it exports.
   *
   * @param command a command such as {@code module load python}
   * @return a copy with this setting
   */
  public SshWorkers setup(String command) {
    return new SshWorkers(place.hosts(), command, place.remoteDir(), place.maxWait());
  }

  /**
   * Sets where Gleaner keeps its program and scratch files on each host. The default is {@code
   * ~/.cache/gleaner}, or a temporary folder if that cannot be used.
   *
   * @param folder a path on the hosts, absolute or relative to the home folder
   * @return a copy with this setting
   */
  public SshWorkers remoteDir(String folder) {
    return new SshWorkers(place.hosts(), place.setup(), folder, place.maxWait());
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
    return new SshWorkers(place.hosts(), place.setup(), place.remoteDir(), time);
  }

  @Override
  RemotePlace place() {
    return place;
  }
}
