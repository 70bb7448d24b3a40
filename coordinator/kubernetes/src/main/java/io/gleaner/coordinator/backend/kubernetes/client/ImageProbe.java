package io.gleaner.coordinator.backend.kubernetes.client;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.gleaner.coordinator.backend.kubernetes.Cluster.WorkerProblem;
import io.gleaner.coordinator.backend.kubernetes.ClusterNames;
import io.gleaner.coordinator.backend.kubernetes.ProgressDeadline;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.KubernetesCluster;
import io.gleaner.coordinator.backend.kubernetes.client.spec.ImageFacts;
import io.gleaner.coordinator.backend.kubernetes.client.spec.JobResources;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Labels;
import io.gleaner.coordinator.backend.kubernetes.client.spec.RunPods;
import io.gleaner.coordinator.backend.kubernetes.client.status.ClusterJobSnapshot;
import io.gleaner.coordinator.backend.kubernetes.client.status.PodState;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.jvm.PackagedFile;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what an image contains, by running probe.sh in a Job of one pod that is placed like a
 * worker. This needs no permission beyond those for the workers. Only {@link #close} may be called
 * from other threads.
 *
 * <p>The first pod runs as the image's own user. If the node refuses that user as root, or because
 * it is only a name, a second pod runs as {@link ImageFacts#DEFAULT_USER}.
 */
final class ImageProbe implements AutoCloseable {
  private static final String SCRIPT = PackagedFile.text(ImageProbe.class, "probe.sh");
  private static final Pattern REFUSED_USER =
      Pattern.compile("image will run as root|non-numeric user \\(([^)]*)\\)");
  private static final Pattern NO_SHELL = Pattern.compile("(?is)/bin/sh.*(no such file|not found)");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(400);

  /** After these times the cluster removes a probe that a killed run has left behind. */
  private static final Duration DEADLINE = Duration.ofHours(1);

  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(5);
  private static final int MAX_FAILURES = 3;

  private final KubernetesCluster cluster;
  private final RunPods pods;
  private final Notices notices;
  private final Set<String> reported = new HashSet<>();
  private final ProgressDeadline standstill = new ProgressDeadline(ProgressDeadline.STALLED);
  private volatile @Nullable String jobName;

  /** The image's own user once it has been refused, or an empty string if that is root. */
  private @Nullable String refusedUser;

  private Instant nextPoll = Instant.MIN;
  private int failures;

  ImageProbe(KubernetesCluster cluster, RunPods pods, Notices notices) {
    this.cluster = cluster;
    this.pods = pods;
    this.notices = notices;
  }

  /**
   * Takes the next step, and returns the facts once they are known. Throws a configuration error if
   * the image cannot be run.
   */
  Optional<ImageFacts> poll(Instant now) {
    if (now.isBefore(nextPoll)) {
      return Optional.empty();
    }
    nextPoll = now.plus(POLL_INTERVAL);
    String name = jobName;
    if (name == null) {
      create();
      return Optional.empty();
    }
    ClusterJobSnapshot snapshot =
        cluster
            .api()
            .insist(() ->
                ClusterJobSnapshot.of(
                    cluster.client(), named(name).get(), Map.of("job-name", name)));
    Optional<PodState> pod = snapshot.pods().stream().findFirst();
    Optional<ImageFacts> facts = pod.flatMap(ImageProbe::facts);
    if (facts.isPresent()) {
      close();
      return facts.map(found -> refusedUser == null ? found : found.needingUser());
    }
    Matcher refusal = REFUSED_USER.matcher(pod.map(ImageProbe::message).orElse(""));
    if (refusedUser == null && refusal.find()) {
      refusedUser = requireNonNullElse(refusal.group(1), "");
      close();
      create();
    } else if (snapshot.failure().equals(Optional.of("DeadlineExceeded"))) {
      // The cluster still has no room. The next poll starts another probe.
      close();
    } else if (snapshot.job() == null
        || snapshot.failure().isPresent()
        || pod.filter(PodState::ended).isPresent()) {
      startAgain(pod.map(it -> (it.word() + " " + message(it)).strip()).orElse("it was deleted"));
    } else {
      WorkerProblem.throwIfFatal(snapshot.problems());
      snapshot.problems().stream()
          .filter(problem -> reported.add(problem.key()))
          .forEach(problem -> notices.say(problem.sentence()));
      standstill.requireProgress(snapshot.stalled(), now);
    }
    return Optional.empty();
  }

  private static Optional<ImageFacts> facts(PodState pod) {
    if (pod.succeeded()) {
      return Optional.of(ImageFacts.parse(message(pod)));
    }
    return Optional.of(ImageFacts.NO_SHELL).filter(_ -> NO_SHELL.matcher(message(pod)).find());
  }

  private static String message(PodState pod) {
    return pod.terminated()
        .map(ContainerStateTerminated::getMessage)
        .or(() -> pod.waiting().map(ContainerStateWaiting::getMessage))
        .orElse("");
  }

  /** Replaces a pod that ended without a report, as an evicted one does. */
  private void startAgain(String reason) {
    close();
    GleanerException.refuseIf(
        ++failures == MAX_FAILURES,
        "The image %s cannot run a shell in this cluster (%s). Check that it is built for the nodes' architecture."
            .formatted(pods.image(), reason));
  }

  private void create() {
    String name =
        ClusterNames.of("gleaner-probe", pods.name())
            + "-"
            + UUID.randomUUID().toString().substring(0, 4);
    Job probe = job(name);
    // This is set first, because the Job may be created even if no answer arrives.
    jobName = name;
    cluster
        .api()
        .insist(() ->
            requireNonNullElseGet(
                named(name).get(), () -> cluster.client().resource(probe).create()));
  }

  private Job job(String name) {
    ImageFacts known = ImageFacts.OWN_WORKER;
    Job job =
        cluster
            .admission()
            .workers(pods.forImage(refusedUser == null ? known : known.needingUser()));
    job.getMetadata().setName(name);
    job.getSpec().setParallelism(1);
    job.getSpec().setBackoffLimit(0);
    job.getSpec().setPodFailurePolicy(null);
    job.getSpec().setActiveDeadlineSeconds(DEADLINE.toSeconds());
    job.getSpec().setTtlSecondsAfterFinished(Math.toIntExact(TIME_TO_LIVE.toSeconds()));
    PodTemplateSpec template = job.getSpec().getTemplate();
    for (ObjectMeta metadata : List.of(job.getMetadata(), template.getMetadata())) {
      metadata.getLabels().remove(Labels.JOB);
      metadata.getLabels().remove(Labels.UID);
      metadata.getLabels().put(Labels.COMPONENT, "probe");
    }
    PodSpec pod = template.getSpec();
    pod.setInitContainers(List.of());
    pod.setVolumes(List.of());
    pod.setTopologySpreadConstraints(List.of());
    pod.setTerminationGracePeriodSeconds(1L);
    Container container = pod.getContainers().get(0);
    container.setVolumeMounts(List.of());
    container.setVolumeDevices(List.of());
    container.setLifecycle(null);
    // The Secret that holds these variables does not exist yet.
    container.getEnv().removeIf(it -> pods.job().pod().variables().containsKey(it.getName()));
    container.setCommand(List.of("/bin/sh", "-c", JobResources.literal(SCRIPT), "probe"));
    container.setArgs(
        List.of(container.getTerminationMessagePath(), requireNonNullElse(refusedUser, "")));
    return job;
  }

  private Resource<Job> named(String name) {
    return cluster.client().resources(Job.class).withName(name);
  }

  /** Deletes the probe's Job, if there is one. The next {@link #poll} creates another. */
  @Override
  public void close() {
    String name = jobName;
    jobName = null;
    try {
      if (name != null) {
        cluster
            .api()
            .once(() -> named(name).withPropagationPolicy(DeletionPropagation.BACKGROUND).delete());
      }
    } catch (GleanerException e) {
      // The cluster removes the Job by itself.
    }
  }
}
