package io.gleaner.coordinator.cli.backend.kubernetes;

import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterAddress;
import io.gleaner.coordinator.backend.kubernetes.ClusterConnector;
import io.gleaner.coordinator.concurrent.SteadyClock;
import io.gleaner.coordinator.control.Caller;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.launch.WorkersElsewhere;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of commands that may have to ask a cluster about the workers of an existing Job. */
public final class ClusterOptions {
  @Option(
      names = "--on",
      paramLabel = "PLACE",
      description =
          "Where the workers run: processes (on this machine) or kubernetes. Default: processes.")
  private WorkerPlace place = WorkerPlace.PROCESSES;

  @Mixin private final ClusterAddressOptions address = new ClusterAddressOptions();

  /** Returns whether any of these options was given. */
  public boolean isGiven() {
    return place == WorkerPlace.KUBERNETES || address.isGiven();
  }

  /** Takes a number given as {@code -n} without a cluster, where it means lines per command. */
  public @Nullable Integer takeMaxArgs() {
    return place == WorkerPlace.KUBERNETES ? null : address.takeMaxArgs();
  }

  /**
   * Returns what connects to the cluster that the options name, or nothing if they name none. Its
   * requests wait out an outage for a minute in all.
   */
  public Optional<Supplier<Cluster>> connector(Caller caller) {
    if (place == WorkerPlace.KUBERNETES) {
      return Optional.of(() -> address.connect(caller, ClusterConnector.forAMinute()));
    }
    ClusterAddressOptions.refuseIf(address.isGiven());
    return Optional.empty();
  }

  /** Returns the cluster that runs a Job's workers, or nothing if none is known. */
  public Optional<AppliedCluster> applied(JobServers servers, String uid) {
    Caller context = servers.caller();
    JobName job = servers.job();
    Optional<Cluster> cluster = connector(context).map(Supplier::get);
    if (cluster.isEmpty()) {
      try {
        Optional<ClusterAddress> noted = ClusterAddress.notedIn(servers.files(uid));
        cluster =
            noted.map(there ->
                ClusterAddressOptions.connect(there, context, ClusterConnector.forAMinute()));
      } catch (GleanerException e) {
        context.say(
            "the cluster that job %s was applied to is not asked: %s"
                .formatted(job, e.getMessage()));
      }
    }
    return cluster.map(there ->
        new AppliedCluster(there, job, uid, context, context.frontEnd(), SteadyClock.start()));
  }

  /**
   * Returns a pool that only watches workers which others keep running. {@code lost} returns a
   * reason if the Job can never end, whoever runs its workers.
   */
  public WorkerPool workers(
      JobServers servers, JobSession session, Function<JobSnapshot, Optional<String>> lost) {
    Optional<AppliedCluster> applied = applied(servers, session.uid());
    return new WorkersElsewhere(
            job -> {
              Optional<String> reason = lost.apply(job);
              return reason.isPresent() || session.isLedByAnother(job)
                  ? reason
                  : applied.flatMap(AppliedCluster::givenUp);
            },
            () -> applied.ifPresent(AppliedCluster::close))
        .observedBy(job -> {
          // A run must revoke its workers itself, to learn which items may have killed them.
          if (!session.isLedByAnother(job)) {
            applied.ifPresent(it -> it.freeItemsOfDeadPods(session, job));
          }
        });
  }

  private enum WorkerPlace {
    PROCESSES,
    KUBERNETES
  }
}
