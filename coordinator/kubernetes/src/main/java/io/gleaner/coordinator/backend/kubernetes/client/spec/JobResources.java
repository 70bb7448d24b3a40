package io.gleaner.coordinator.backend.kubernetes.client.spec;

import static io.gleaner.coordinator.controller.job.PodFailurePolicy.GLEANER_WORKERS;
import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicy;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.gleaner.config.PodEnvironment;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob.WorkerPod;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer;
import io.gleaner.coordinator.controller.job.spec.GoJson;
import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.notation.JobName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Builds the Kubernetes Job and Secret for a run. By default, the pods satisfy the "restricted" Pod
 * Security Standard.
 */
public final class JobResources {
  /**
   * The additions and defaults that Gleaner applies to every pod, as YAML. The servers' URIs are
   * mounted from a Secret, and never appear in an argument, the spec or an environment variable.
   */
  private static final String POD = PackagedFile.text(JobResources.class, "pod.yaml");

  /** The prefix of the keys in the Job's Secret that hold environment variables. */
  private static final String VARIABLE_KEY = "env.";

  private static final String MAX_LEASE_KEY = "max-lease";
  private static final String SHARED_MEMORY = "gleaner-shm";
  private static final String AWAIT_SERVERS = "--await-servers";

  private static final Pattern DOLLAR = Pattern.compile("\\$\\$\\(|\\$\\([-.\\w]+\\)|\\$");

  private static final ObjectWriter SORTED =
      new JsonMapper().writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

  /** Builds the Kubernetes Job that runs the workers. */
  public static Job of(ClusterJob job) {
    String given = requireNonNullElse(job.pod().template(), "{}");
    PodTemplateSpec template = Serialization.unmarshal(given, PodTemplateSpec.class);
    PodSpec pod = pod(job, requireNonNullElseGet(template.getSpec(), PodSpec::new));
    String container = pod.getContainers().get(0).getName();
    Long ttl = seconds(job.after().ttl());
    Job result =
        new JobBuilder()
            .withNewMetadata()
            .withName(job.name().value())
            .withLabels(Labels.of(job.name()))
            .addToAnnotations(Labels.UID, job.uid())
            .endMetadata()
            .withNewSpec()
            .withParallelism(job.parallelism())
            .withBackoffLimit(job.backoffLimit())
            .withActiveDeadlineSeconds(seconds(job.activeDeadline()))
            .withTtlSecondsAfterFinished(ttl == null ? null : Math.toIntExact(ttl))
            .withPodFailurePolicy(failurePolicy(container))
            .withNewTemplateLike(template)
            .editOrNewMetadata()
            .addToLabels(Labels.of(job.name()))
            .addToLabels(Labels.UID, job.uid())
            .addToAnnotations(Labels.DEFAULT_CONTAINER, container)
            .endMetadata()
            .withSpec(pod)
            .endTemplate()
            .endSpec()
            .build();
    if (!job.pod().applied()) {
      liftMetadata(result);
    }
    result.getMetadata().getAnnotations().put(Labels.DIGEST, digest(result, job.pod().variables()));
    addSettingsForNewPods(job, result.getSpec().getTemplate());
    return result;
  }

  /**
   * Adds the settings that are left out of the digest, because they must not replace running pods.
   */
  private static void addSettingsForNewPods(ClusterJob job, PodTemplateSpec template) {
    EvictionProtection.addTo(template, job.pod().maxLease());
    Container worker = template.getSpec().getContainers().get(0);
    addSharedMemory(template.getSpec(), worker);
    worker
        .getEnv()
        .add(
            new EnvVarBuilder()
                .withName(PodEnvironment.NODE)
                .withNewValueFrom()
                .withNewFieldRef("v1", "spec.nodeName")
                .endValueFrom()
                .build());
    // A Job's pod template cannot be changed, but its Secret can.
    worker
        .getEnv()
        .add(
            new EnvVarBuilder()
                .withName(PodEnvironment.MAX_LEASE)
                .withNewValueFrom()
                .withNewSecretKeyRef(MAX_LEASE_KEY, secretName(job.name()), /* optional= */ true)
                .endValueFrom()
                .build());
    if (ClusterServer.name(job.name()).equals(job.endpoints().ledger().getHost())) {
      // The run's own server may be moving to another node. fetch-program.sh waits just as long.
      worker.getArgs().set(worker.getArgs().indexOf(AWAIT_SERVERS) + 1, "10m");
    }
  }

  /**
   * Lets /dev/shm grow up to the worker's memory limit, unless the template mounts it. It would
   * otherwise have 64 MB.
   */
  private static void addSharedMemory(PodSpec pod, Container worker) {
    if (worker.getVolumeMounts().stream()
        .noneMatch(it -> String.valueOf(it.getMountPath()).matches("/dev/shm/*"))) {
      pod.getVolumes()
          .add(
              new VolumeBuilder()
                  .withName(SHARED_MEMORY)
                  .withNewEmptyDir()
                  .withMedium("Memory")
                  .endEmptyDir()
                  .build());
      worker
          .getVolumeMounts()
          .add(new VolumeMountBuilder().withName(SHARED_MEMORY).withMountPath("/dev/shm").build());
    }
  }

  /**
   * Copies the labels of a run's pod template to the Job. Kueue's labels and annotations move
   * there, because it admits the Job as a whole.
   */
  private static void liftMetadata(Job job) {
    ObjectMeta pod = job.getSpec().getTemplate().getMetadata();
    Map<String, String> labels = new TreeMap<>(pod.getLabels());
    labels.remove(Labels.UID);
    job.getMetadata().getLabels().putAll(labels);
    pod.getAnnotations().entrySet().stream()
        .filter(it -> Labels.isOfKueue(it.getKey()))
        .forEach(it -> job.getMetadata().getAnnotations().put(it.getKey(), it.getValue()));
    pod.getLabels().keySet().removeIf(Labels::isOfKueue);
    pod.getAnnotations().keySet().removeIf(Labels::isOfKueue);
  }

  private static PodSpec pod(ClusterJob job, PodSpec base) {
    WorkerPod pod = job.pod();
    PodSpec defaults =
        Serialization.unmarshal(POD.formatted(secretName(job.name()), job.name()), PodSpec.class);
    Container container =
        base.getContainers().isEmpty() ? new Container() : base.getContainers().get(0);
    Container worker = defaults.getContainers().get(0);
    if (container.getVolumeMounts().stream()
        .anyMatch(it -> Objects.equals(it.getMountPath(), "/tmp"))) {
      defaults.getVolumes().removeIf(volume -> volume.getName().equals("scratch"));
      worker.getVolumeMounts().removeIf(mount -> mount.getName().equals("scratch"));
    }
    long grace = requireNonNullElse(base.getTerminationGracePeriodSeconds(), 0L);
    PodSpecBuilder spec =
        new PodSpecBuilder(base)
            .withRestartPolicy("Never")
            .withAutomountServiceAccountToken(
                !pod.applied() && Objects.equals(base.getAutomountServiceAccountToken(), true))
            .withEnableServiceLinks(false)
            .withTerminationGracePeriodSeconds(Math.max(pod.grace().toSeconds() + 1, grace))
            .addAllToVolumes(defaults.getVolumes())
            .withSecurityContext(
                requireNonNullElse(base.getSecurityContext(), defaults.getSecurityContext()))
            .withContainers(container(job, container, worker));
    if (base.getTopologySpreadConstraints().isEmpty()) {
      spec.withTopologySpreadConstraints(defaults.getTopologySpreadConstraints());
    }
    if (pod.pullSecret() != null) {
      spec.addNewImagePullSecret(pod.pullSecret());
    }
    return spec.build();
  }

  private static Container container(ClusterJob job, Container base, Container defaults) {
    WorkerPod pod = job.pod();
    ContainerBuilder container =
        new ContainerBuilder(base)
            .withName(requireNonNullElse(base.getName(), defaults.getName()))
            .withImage(pod.image())
            .withImagePullPolicy(requireNonNullElse(base.getImagePullPolicy(), pod.pullPolicy()))
            // Clear the template's command: it is the command for each item, and goes into the
            // args.
            .withCommand(pod.entryPoint().stream().map(JobResources::literal).toList())
            .withArgs(arguments(job))
            .addAllToEnv(defaults.getEnv())
            .withTerminationMessagePath("/dev/termination-log")
            // A worker that fails during startup writes the reason only to its log.
            .withTerminationMessagePolicy("FallbackToLogsOnError")
            .addAllToVolumeMounts(defaults.getVolumeMounts())
            .withSecurityContext(
                requireNonNullElse(base.getSecurityContext(), defaults.getSecurityContext()));
    for (String name : new TreeSet<>(pod.variables().keySet())) {
      container
          .addNewEnv()
          .withName(name)
          .withNewValueFrom()
          .withNewSecretKeyRef(VARIABLE_KEY + name, secretName(job.name()), null)
          .endValueFrom()
          .endEnv();
    }
    return container.withResources(resources(pod, base)).build();
  }

  /** Returns a container's resources after {@code --cpu} and {@code --memory} have been applied. */
  static ResourceRequirements resources(WorkerPod pod, Container base) {
    ResourceRequirementsBuilder resources = new ResourceRequirementsBuilder(base.getResources());
    if (pod.cpu() != null) {
      resources.addToRequests("cpu", new Quantity(pod.cpu()));
    }
    if (pod.memory() != null) {
      resources.addToRequests("memory", new Quantity(pod.memory()));
      resources.addToLimits("memory", new Quantity(pod.memory()));
    }
    return resources.build();
  }

  private static List<String> arguments(ClusterJob job) {
    List<String> arguments = new ArrayList<>(job.pod().options());
    arguments.replaceAll(JobResources::literal);
    if (!job.pod().command().isEmpty()) {
      arguments.add("--");
      boolean applied = job.pod().applied();
      job.pod()
          .command()
          .forEach(word -> arguments.add(applied ? expandable(word) : literal(word)));
    }
    // Let workers wait for the servers, so that a brief network problem does not fail a pod and
    // count towards the backoffLimit.
    arguments.addAll(0, List.of("--id", "$(GLEANER_POD)", AWAIT_SERVERS, "1m"));
    arguments.addAll(0, List.of("--job", job.name().value(), "--uid", job.uid()));
    return arguments;
  }

  /**
   * Escapes a word so that it reaches the program unchanged. The kubelet expands $(NAME) in
   * arguments and turns $$ into $.
   */
  public static String literal(String word) {
    return word.replace("$", "$$");
  }

  /** Escapes a word of a manifest, leaving $(NAME) and $$( for the kubelet to interpret. */
  private static String expandable(String word) {
    return DOLLAR.matcher(word).replaceAll(found -> found.group().equals("$") ? "$0$0" : "$0");
  }

  private static PodFailurePolicy failurePolicy(String container) {
    ObjectNode policy = GoJson.write(GLEANER_WORKERS);
    policy
        .findValues("onExitCodes")
        .forEach(it -> ((ObjectNode) it).put("containerName", container));
    return Serialization.unmarshal(policy.toString(), PodFailurePolicy.class);
  }

  private static @Nullable Long seconds(@Nullable Duration duration) {
    return duration == null ? null : duration.plusMillis(999).toSeconds();
  }

  /**
   * Returns a short hash of the Job's spec and of the variables in its Secret, which a running pod
   * does not read again. Map entries are sorted first, because their order differs between
   * processes.
   */
  private static String digest(Job job, Map<String, String> variables) {
    try {
      Map<?, ?> spec = Serialization.unmarshal(Serialization.asJson(job.getSpec()), Map.class);
      Object content = variables.isEmpty() ? spec : List.of(spec, variables);
      byte[] sum = ItemDigest.sha256(Bytes.wrap(SORTED.writeValueAsBytes(content)));
      return HexFormat.of().formatHex(sum, 0, 8);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("what is JSON can be written", e);
    }
  }

  /**
   * Returns the name of the Job's Secret. The suffix avoids users' own Secrets, because a Secret of
   * this name is overwritten and later deleted with the Job.
   */
  static String secretName(JobName job) {
    return job.value() + "-gleaner-uris";
  }

  /**
   * Builds the Secret with the servers' URIs. The Job owns it, so Kubernetes deletes it with the
   * Job.
   */
  public static Secret secret(ClusterJob job, Job owner) {
    Map<String, String> variables = new TreeMap<>();
    job.pod()
        .variables()
        .forEach((name, value) -> variables.put(VARIABLE_KEY + name, encoded(value)));
    Duration maxLease = job.pod().maxLease();
    return new SecretBuilder()
        .withNewMetadata()
        .withName(secretName(job.name()))
        .withLabels(Labels.of(job.name()))
        .addNewOwnerReference()
        .withApiVersion("batch/v1")
        .withKind("Job")
        .withName(owner.getMetadata().getName())
        .withUid(owner.getMetadata().getUid())
        .endOwnerReference()
        .endMetadata()
        .withType("Opaque")
        .addToData("broker", encoded(job.endpoints().broker().toString()))
        .addToData("ledger", encoded(job.endpoints().ledger().toString()))
        .addToData(MAX_LEASE_KEY, encoded(maxLease == null ? "" : seconds(maxLease) + "s"))
        .addToData(variables)
        .build();
  }

  /** Returns a text as it is stored in a Secret. */
  static String encoded(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
