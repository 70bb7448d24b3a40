package io.gleaner.coordinator.launch.cluster;

import io.gleaner.config.JobName;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.launch.OpenJob;
import io.gleaner.coordinator.launch.WorkerBackend;
import io.gleaner.coordinator.launch.WorkerListener;
import io.gleaner.coordinator.launch.WorkerPool;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs workers as the pods of a Kubernetes Job, whose controller replaces those that fail. */
public final class ClusterBackend implements WorkerBackend {
  private final Function<StopToken, Cluster> connector;
  private final Function<JobName, ClusterJob> wanted;
  private @Nullable Cluster cluster;

  /**
   * Creates a backend that connects when it is prepared.
   *
   * @param wanted describes the Kubernetes Job for a name; the uid is filled in later
   */
  public ClusterBackend(
      Function<StopToken, Cluster> connector, Function<JobName, ClusterJob> wanted) {
    this.connector = connector;
    this.wanted = wanted;
  }

  @Override
  public void prepare(JobName job, StopToken stop) {
    ClusterJob pending = wanted.apply(job);
    cluster = connector.apply(stop);
    cluster.check(pending);
  }

  @Override
  public WorkerPool start(OpenJob job, WorkerListener listener) {
    return Objects.requireNonNull(cluster, "the backend was not prepared")
        .pool(wanted.apply(job.name()).withUid(job.uid()), listener);
  }

  /** Allows a minute, because a cluster can be slow to delete pods. */
  @Override
  public Duration stopOverhead() {
    return Duration.ofMinutes(1);
  }

  @Override
  public void close() {
    if (cluster != null) {
      cluster.close();
    }
  }
}
