package io.gleaner.coordinator.cli.backend.kubernetes;

import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterJobState;
import io.gleaner.coordinator.backend.kubernetes.Cluster.WorkerProblem;
import io.gleaner.coordinator.backend.kubernetes.DeadPods;
import io.gleaner.coordinator.backend.kubernetes.ProgressDeadline;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.failure.Remedy;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that runs the workers of a Job from {@code apply --on kubernetes}. Later commands
 * find it through their options, or through the note that {@code apply} left on this machine.
 */
public final class AppliedCluster implements AutoCloseable {
  private static final Duration EVERY = Duration.ofSeconds(1);

  /**
   * How long the Kubernetes Job may be missing, which leaves time to delete it and apply it again.
   */
  private static final Duration ABSENT = Duration.ofMinutes(2);

  private final Cluster cluster;
  private final JobName job;
  private final String uid;
  private final Notices notices;
  private final FrontEnd frontEnd;
  private final InstantSource clock;
  private final Set<String> told = new HashSet<>();
  private final ProgressDeadline absence = new ProgressDeadline(ABSENT);
  private final ProgressDeadline standstill = new ProgressDeadline(ProgressDeadline.STALLED);
  private Instant next = Instant.MIN;
  private @Nullable DeadPods deadPods;

  /** Creates the view of one Job's workers. The clock must be monotonic. */
  AppliedCluster(
      Cluster cluster,
      JobName job,
      String uid,
      Notices notices,
      FrontEnd frontEnd,
      InstantSource clock) {
    this.cluster = cluster;
    this.job = job;
    this.uid = uid;
    this.notices = notices;
    this.frontEnd = frontEnd;
    this.clock = clock;
  }

  public ClusterJobState look() {
    return cluster.look(job, uid);
  }

  /** Frees the items of the pods that have terminated. The first call starts watching the pods. */
  public void freeItemsOfDeadPods(JobSession session, JobSnapshot summary) {
    if (deadPods == null) {
      deadPods = new DeadPods(cluster, session);
    }
    deadPods.freeItems(summary);
    if (summary.lacksWorkers() && deadPods.sawKill()) {
      tell(
          "back-off",
          "Kubernetes waits longer after each killed worker before it starts another, up to 10 minutes. If the workers lack memory, raise their limit and replace them, as k8s-manifests/run-job --replace does for an overlay. Finished items are kept.");
    }
  }

  public void suspend(boolean suspended) {
    if (!cluster.suspend(job, uid, suspended)) {
      notices.say(Cluster.NO_SUSPENSION);
    }
  }

  /**
   * Returns the reason why the cluster will start no more workers, or nothing while it may. Throws
   * if the Kubernetes Job has been missing or stalled for too long. It asks the cluster at most
   * once a second.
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
    WorkerProblem.throwIfFatal(state.problems());
    state.problems().forEach(problem -> tell(problem.key(), sentence(problem)));
    CommonOptions.require(
        !absence.exceeded(!state.there() || state.complete(), now),
        ("The cluster has no Kubernetes Job that starts workers for job %s, and not all items are"
                + " done: it was deleted, or had ended before. What is done is kept; %s to continue.")
            .formatted(job, howToContinue()));
    String why = state.problems().stream().map(this::sentence).findFirst().orElse("");
    CommonOptions.require(
        !standstill.exceeded(state.stalled(), now),
        "No worker of job %s could be started for %s minutes: %s What is done is kept; %s to continue."
            .formatted(job, ProgressDeadline.STALLED.toMinutes(), why, howToContinue()));
    // The component job tells Kubernetes to ignore killed workers, because an item may be to blame.
    boolean neverStart = deadPods != null && deadPods.killedWithoutWork() > state.backoffLimit();
    return neverStart ? Optional.of("BackoffLimitExceeded") : state.failure();
  }

  private String sentence(WorkerProblem problem) {
    return problem.advice().forUserOf(frontEnd);
  }

  private String howToContinue() {
    return frontEnd == FrontEnd.OVERLAY ? frontEnd.word(Remedy.ACCEPT_LIST) : "apply it again";
  }

  private void tell(String key, String sentence) {
    if (told.add(key)) {
      notices.say(sentence);
    }
  }

  @Override
  public void close() {
    if (deadPods != null) {
      deadPods.close();
    }
    cluster.close();
  }
}
