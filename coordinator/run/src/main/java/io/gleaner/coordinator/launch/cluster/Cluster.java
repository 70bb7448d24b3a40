package io.gleaner.coordinator.launch.cluster;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.config.JobName;
import io.gleaner.coordinator.launch.WorkerListener;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.session.JobFiles;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A namespace of a cluster. Every method throws a {@link GleanerException} whose sentence names the
 * cluster, what it refused, and what to do. All but {@link #look} wait for a cluster that is away
 * for now, unless it has never answered.
 */
public interface Cluster extends AutoCloseable {
  /** What {@link #suspend} was answered with where the cluster knows no suspension. */
  String NO_SUSPENSION =
      "the cluster knows no spec.suspend (Kubernetes before 1.21): the Kubernetes Job's"
          + " parallelism is 0 until the job is resumed.";

  /** Finds out, changing nothing, whether all of a Job that is not open yet would be accepted. */
  void check(ClusterJob job);

  /** Workers that it keeps running while this program watches, and what keeps them from working. */
  WorkerPool pool(ClusterJob job, WorkerListener listener);

  /** Leaves a Job's workers to the cluster; false if the same are there already. */
  boolean submit(ClusterJob job);

  /** What there is of the workers that a Job of this uid was left with. */
  ClusterJobState look(JobName job, String uid);

  /**
   * Has the workers of a Job of this uid stopped, or started again; nothing if there are none.
   * False if the cluster knows no suspension, and was asked for no workers instead.
   */
  boolean suspend(JobName job, String uid, boolean suspended);

  /** What finds this cluster again, whatever the kubeconfig's current context is then. */
  ClusterAddress address();

  List<ClusterWorker> workers();

  /** Lets go of the connections; the workers stay. */
  @Override
  void close();

  /**
   * Which cluster, as kubectl's options name it. Null is the file of the environment or of a pod,
   * the file's current context, and the context's namespace.
   */
  record ClusterAddress(
      @Nullable Path kubeconfig, @Nullable String context, @Nullable String namespace) {
    /** Writes it down with a Job, for later commands; it holds no secret. */
    public void noteIn(JobFiles files) {
      files.keepCluster(new JsonMapper().valueToTree(this).toString());
    }

    /** That of a Job that was applied to a cluster from this machine. */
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

  /** A worker in a cluster, by its pod's name; what is not known yet is null or empty. */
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
   * What a cluster says of the Job that keeps a Job's workers running.
   *
   * @param there whether there is one for this Job at all
   * @param active how many workers it has that have not ended
   * @param complete whether it starts none any more because one has succeeded
   * @param failure why it starts none any more, as a reason of a Job's condition; empty while it
   *     may
   * @param stalled whether none works, and none will before a person has mended something
   */
  record ClusterJobState(
      boolean there,
      int active,
      boolean suspended,
      boolean complete,
      Optional<String> failure,
      List<WorkerProblem> problems,
      boolean stalled) {
    public static final ClusterJobState NONE =
        new ClusterJobState(false, 0, false, false, Optional.empty(), List.of(), false);
  }

  /** Something that keeps workers from working, and what to do; told once for each {@code key}. */
  record WorkerProblem(String key, String sentence) {}
}
