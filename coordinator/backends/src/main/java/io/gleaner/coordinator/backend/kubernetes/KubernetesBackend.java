package io.gleaner.coordinator.backend.kubernetes;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.sources.Surroundings;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.Notices;
import io.gleaner.notation.JobName;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs workers as the pods of a Kubernetes Job, whose controller replaces those that fail. */
public final class KubernetesBackend implements WorkerBackend {
  private final Function<StopToken, Cluster> connector;
  private final Optional<Endpoints> configured;
  private final BiFunction<JobName, Endpoints, ClusterJob> wanted;
  private final RunSettings settings;
  private @Nullable Cluster cluster;

  /**
   * Creates a backend that connects when it is prepared.
   *
   * @param configured the servers as pods see them, or empty for a private server in the namespace
   * @param wanted describes the Kubernetes Job for a name and servers; the uid is filled in later
   */
  public KubernetesBackend(
      Function<StopToken, Cluster> connector,
      Optional<Endpoints> configured,
      BiFunction<JobName, Endpoints, ClusterJob> wanted,
      RunSettings settings) {
    this.connector = connector;
    this.configured = configured;
    this.wanted = wanted;
    this.settings = settings;
  }

  @Override
  public void prepare(JobName job, StopToken stop) {
    ClusterJob pending = pending(job);
    cluster = connector.apply(stop);
    cluster.runs().check(pending, settings);
  }

  /** Returns the cluster and namespace of a backend that has been prepared. */
  public Cluster.ClusterAddress address() {
    return cluster().address();
  }

  /** Creates or updates the private server of a Job that is not open yet. */
  public void deploy(ClusterServer server, JobName job, Notices notices) {
    server.deploy(pending(job), settings, notices);
  }

  @Override
  public WorkerPool start(OpenJob job, PoolListener listener) {
    String login = job.endpoints().ledger().getRawUserInfo() + "@";
    Endpoints servers = configured.orElseGet(() -> privateServer(job.name(), login));
    ClusterJob workers = wanted.apply(job.name(), servers).withUid(job.uid());
    return cluster().runs().pool(workers, settings, listener);
  }

  private ClusterJob pending(JobName job) {
    return wanted.apply(job, configured.orElseGet(() -> privateServer(job, "")));
  }

  private static Endpoints privateServer(JobName job, String login) {
    String uri = "redis://" + login + ClusterServer.name(job);
    return Endpoints.of(uri, uri);
  }

  private Cluster cluster() {
    return Objects.requireNonNull(cluster, "the backend was not prepared");
  }

  @Override
  public Surroundings surroundings() {
    RunSettings.PodTemplate template = settings.template();
    return Surroundings.remote(pending(new JobName("any")).pod().image())
        .with(Surroundings.Setup.POD_TEMPLATE, template == null ? "" : template.text());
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
