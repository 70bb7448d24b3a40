package io.gleaner.coordinator.backend.kubernetes;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.failure.Advice;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.notation.JobName;
import io.gleaner.settings.HandlerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one namespace of a Kubernetes cluster. On failure, every method throws a {@link
 * GleanerException} that names the cluster, what it refused, and what to do. All methods except
 * {@link #look} wait for a temporarily unreachable cluster, unless it has never answered.
 */
public interface Cluster extends AutoCloseable {
  /**
   * The notice to show when {@link #suspend} returns false because the cluster cannot suspend Jobs.
   */
  String NO_SUSPENSION =
      "the cluster does not support spec.suspend (Kubernetes before 1.21): the Kubernetes Job's"
          + " parallelism is 0 until the job is resumed.";

  /**
   * Checks, without changing anything, that the cluster would accept the objects for a Job that is
   * not open yet.
   */
  void check(ClusterJob job);

  /**
   * Returns an applied Job with pods that can hold each of its items, which differ in their needs.
   * Throws a configuration error if the pod template or the namespace allows no such pod.
   */
  ClusterJob sizedFor(ClusterJob job, HandlerSettings handler, ItemCursor items);

  /** Returns the operations for runs that stay attached. */
  ClusterRuns runs();

  /**
   * Creates a Job's workers and leaves them to the cluster. Returns false if identical workers
   * already exist.
   */
  boolean submit(ClusterJob job);

  /** Returns the state of the workers that were submitted for the Job with this uid. */
  ClusterJobState look(JobName job, String uid);

  /**
   * Stops or restarts the workers of the Job with this uid, and does nothing if there are none.
   * Returns false if the cluster cannot suspend Jobs, so that the parallelism was set to 0 instead.
   */
  boolean suspend(JobName job, String uid, boolean suspended);

  /**
   * Returns an address that finds this cluster again, even if the kubeconfig's current context
   * changes.
   */
  ClusterAddress address();

  List<ClusterWorker> workers();

  /**
   * Starts reporting the terminated pods of a Job's workers, whether Gleaner or a manifest has
   * created them. The listener may be called from any thread, and more than once for a pod. Errors
   * are retried in the background.
   */
  Subscription watchTerminations(JobName job, String uid, Consumer<TerminatedPod> listener);

  /** Closes the connections. The workers keep running. */
  @Override
  void close();

  /** Delivers reports until it is closed. */
  interface Subscription extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Identifies a cluster as kubectl's options do.
   *
   * @param kubeconfig the configuration file, or null for that of the environment or of the current
   *     pod
   * @param context the context, or null for the file's current context
   * @param namespace the namespace, or null for the context's namespace
   */
  record ClusterAddress(
      @Nullable Path kubeconfig, @Nullable String context, @Nullable String namespace) {
    /** Saves this address in a Job's state folder for later commands. It contains no secrets. */
    public void noteIn(JobFiles files) {
      files.keepCluster(new JsonMapper().valueToTree(this).toString());
    }

    /** Returns the saved address, if the Job was applied to a cluster from this machine. */
    public static Optional<ClusterAddress> notedIn(JobFiles files) {
      Path file = files.cluster();
      try {
        return Files.exists(file)
            ? Optional.of(new JsonMapper().readValue(file.toFile(), ClusterAddress.class))
            : Optional.empty();
      } catch (IOException e) {
        throw GleanerException.configuration(
            "The file %s cannot be read: remove it.".formatted(file), e);
      }
    }
  }

  /**
   * A worker in a cluster, named after its pod. Values that are not known yet are null or empty.
   */
  record ClusterWorker(
      String name,
      String job,
      boolean ready,
      String status,
      int restarts,
      @Nullable Instant createdAt,
      String ip,
      String node) {}

  /**
   * The state of the Kubernetes Job that runs the workers of a Gleaner Job.
   *
   * @param there whether the Kubernetes Job exists
   * @param active how many of its workers have not ended
   * @param complete whether it starts no more workers because one has succeeded
   * @param failure the reason of its failure condition, or empty if it has not failed
   * @param stalled whether no worker is running, and none will until the user fixes a problem
   * @param backoffLimit how many of its pods may fail
   */
  record ClusterJobState(
      boolean there,
      int active,
      boolean suspended,
      boolean complete,
      Optional<String> failure,
      List<WorkerProblem> problems,
      boolean stalled,
      int backoffLimit) {
    public static final ClusterJobState NONE =
        new ClusterJobState(
            false, 0, false, false, Optional.empty(), List.of(), false, Integer.MAX_VALUE);
  }

  /**
   * A problem that keeps workers from running, with advice for the user. It is reported once per
   * {@code key}.
   *
   * @param fatal true if nothing runs, and waiting cannot change that
   */
  record WorkerProblem(String key, Advice advice, boolean fatal) {
    public WorkerProblem(String key, String sentence, boolean fatal) {
      this(key, frontEnd -> sentence, fatal);
    }

    public WorkerProblem(String key, String sentence) {
      this(key, sentence, false);
    }

    /** Returns the problem in the words of {@code gleaner run}. */
    public String sentence() {
      return advice.forUserOf(FrontEnd.RUN);
    }

    /** Throws a configuration error with the advice of the first fatal problem, if any. */
    public static void throwIfFatal(List<WorkerProblem> problems) {
      for (WorkerProblem problem : problems) {
        if (problem.fatal()) {
          throw GleanerException.configuration(problem.advice());
        }
      }
    }
  }
}
