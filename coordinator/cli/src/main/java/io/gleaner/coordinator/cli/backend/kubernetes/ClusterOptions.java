package io.gleaner.coordinator.cli.backend.kubernetes;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.JobServers;
import io.gleaner.config.JobName;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.launch.cluster.Cluster;
import io.gleaner.coordinator.launch.cluster.Cluster.ClusterAddress;
import io.gleaner.coordinator.launch.cluster.Cluster.ClusterJobState;
import io.gleaner.coordinator.launch.cluster.Cluster.WorkerProblem;
import io.gleaner.coordinator.launch.cluster.ClusterConnector;
import io.gleaner.coordinator.launch.cluster.ProgressDeadline;
import io.gleaner.coordinator.runner.JobRunner;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.launch.WorkersElsewhere;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that say where workers run, and in which cluster. */
public class ClusterOptions {
  @Option(
      names = "--on",
      paramLabel = "PLACE",
      description =
          "Where workers run: processes (of this machine) or kubernetes. Default: processes.")
  private WorkerPlace place = WorkerPlace.PROCESSES;

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "The namespace, with --on kubernetes. Default: that of the context.")
  private @Nullable String namespace;

  @Option(
      names = "--context",
      paramLabel = "NAME",
      description = "The context of the kubeconfig. Default: the current one.")
  private @Nullable String context;

  @Option(
      names = "--kubeconfig",
      paramLabel = "FILE",
      description = "The kubeconfig. Default: $KUBECONFIG, or ~/.kube/config.")
  private @Nullable Path kubeconfig;

  public boolean onKubernetes() {
    return place == WorkerPlace.KUBERNETES;
  }

  /** Whether options were given that mean nothing without a cluster. */
  public boolean clusterGiven() {
    return namespace != null || context != null || kubeconfig != null;
  }

  /** The cluster that the options name; while it is away it is waited for, until the stop. */
  public Cluster connect(CliContext cli, StopToken stop) {
    return connect(new ClusterAddress(kubeconfig, context, namespace), cli, stop);
  }

  /** The same for a command that nobody attends: it waits for a minute in all. */
  public Cluster connect(CliContext cli) {
    return connect(cli, forAMinute());
  }

  private static StopToken forAMinute() {
    AtomicLong waited = new AtomicLong();
    return pause -> {
      if (waited.addAndGet(pause.toMillis()) > Duration.ofMinutes(1).toMillis()) {
        throw GleanerException.permanent(
            "The cluster has been away for a minute: try again later.");
      }
      return new StopSignal().pause(pause);
    };
  }

  private static Cluster connect(ClusterAddress address, CliContext cli, StopToken stop) {
    return ClusterConnector.find(cli.env()).connect(address, new RetryLoop(stop, cli::say));
  }

  /** Refuses options that mean nothing here. */
  public void requireNone() {
    CommonOptions.require(
        !clusterGiven(),
        "Options of a cluster were given, but the workers run here: add --on kubernetes.");
  }

  /** Takes a number given as {@code -n} without a cluster, where it means lines per command. */
  public @Nullable Integer takeMaxArgs() {
    if (onKubernetes() || namespace == null || !namespace.matches("[0-9]{1,9}")) {
      return null;
    }
    int count = Integer.parseInt(namespace);
    namespace = null;
    return count;
  }

  /** That of a Job; empty if it is not known to be in one. */
  public Optional<AppliedCluster> applied(JobServers servers, String uid) {
    CliContext context = servers.context();
    JobName job = servers.job();
    Optional<Cluster> cluster = Optional.empty();
    if (onKubernetes()) {
      cluster = Optional.of(connect(context));
    } else {
      requireNone();
      try {
        Optional<ClusterAddress> noted = ClusterAddress.notedIn(servers.files(uid));
        cluster = noted.map(there -> connect(there, context, forAMinute()));
      } catch (GleanerException e) {
        context.say(
            "the cluster that job %s was applied to is not asked: %s"
                .formatted(job, e.getMessage()));
      }
    }
    return cluster.map(
        there -> new AppliedCluster(there, job, uid, context::say, JobRunner.steadyClock()));
  }

  /** A session's workers; {@code lost} says why the Job will not end whoever keeps them running. */
  public WorkerPool workers(
      JobServers servers, JobSession session, Function<JobSummary, Optional<String>> lost) {
    Optional<AppliedCluster> applied = applied(servers, session.uid());
    return new WorkersElsewhere(
        job -> {
          Optional<String> reason = lost.apply(job);
          return reason.isPresent() || session.isLedByAnother(job)
              ? reason
              : applied.flatMap(AppliedCluster::givenUp);
        },
        servers.context()::say,
        () -> applied.ifPresent(AppliedCluster::close));
  }

  enum WorkerPlace {
    PROCESSES,
    KUBERNETES
  }

  /**
   * The cluster that an applied Job's workers were left to, as later commands see it: options name
   * it, or the note that {@code apply} has left on this machine.
   */
  public static final class AppliedCluster implements AutoCloseable {
    private static final Duration EVERY = Duration.ofSeconds(1);

    /** Time to delete a Job and to apply it again. */
    private static final Duration ABSENT = Duration.ofMinutes(2);

    private final Cluster cluster;
    private final JobName job;
    private final String uid;
    private final Consumer<String> notices;
    private final InstantSource clock;
    private final Set<String> told = new HashSet<>();
    private final ProgressDeadline absence = new ProgressDeadline(ABSENT);
    private final ProgressDeadline standstill = new ProgressDeadline(ProgressDeadline.STALLED);
    private Instant next = Instant.MIN;

    /** The workers of one Job; the clock never steps. */
    AppliedCluster(
        Cluster cluster, JobName job, String uid, Consumer<String> notices, InstantSource clock) {
      this.cluster = cluster;
      this.job = job;
      this.uid = uid;
      this.notices = notices;
      this.clock = clock;
    }

    public ClusterJobState look() {
      return cluster.look(job, uid);
    }

    public void suspend(boolean suspended) {
      if (!cluster.suspend(job, uid, suspended)) {
        notices.accept(Cluster.NO_SUSPENSION);
      }
    }

    /**
     * Why no worker will be started any more, as a reason of a Job's condition; empty while one may
     * be. Throws if there is nobody who could start any. To be called as often as is convenient.
     */
    Optional<String> givenUp() {
      Instant now = clock.instant();
      if (now.isBefore(next)) {
        return Optional.empty();
      }
      next = now.plus(EVERY);
      ClusterJobState state;
      try {
        state = look();
      } catch (GleanerException e) {
        tell("unreachable", e.getMessage() + " The ledger is watched meanwhile.");
        return Optional.empty();
      }
      told.remove("unreachable");
      state.problems().forEach(problem -> tell(problem.key(), problem.sentence()));
      CommonOptions.require(
          !absence.exceeded(!state.there() || state.complete(), now),
          ("The cluster has no Kubernetes Job that starts workers for job %s, and not all items are"
                  + " done: it was deleted, or had ended before. What is done is kept; apply it again"
                  + " to go on.")
              .formatted(job));
      String why = state.problems().stream().map(WorkerProblem::sentence).findFirst().orElse("");
      CommonOptions.require(
          !standstill.exceeded(state.stalled(), now),
          ("No worker of job %s could be started for %s minutes: %s What is done is kept; apply it"
                  + " again to go on.")
              .formatted(job, ProgressDeadline.STALLED.toMinutes(), why));
      return state.failure();
    }

    private void tell(String key, String sentence) {
      if (told.add(key)) {
        notices.accept(sentence);
      }
    }

    @Override
    public void close() {
      cluster.close();
    }
  }
}
