package io.gleaner.coordinator.cli.backend.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.container.Images;
import io.gleaner.coordinator.applied.manifest.WorkQueueSpec;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob.ContainerSettings;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob.WorkerPod;
import io.gleaner.coordinator.backend.kubernetes.PodEndpoints;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.sources.Expectations;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.settings.HandlerSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that describe the pods in which workers run. */
final class PodOptions {
  @Option(
      names = "--image",
      paramLabel = "IMAGE",
      description =
          "Container image for the workers: any image with glibc and a shell. For gleaner apply, the image must be based on Gleaner's worker image.")
  private @Nullable String image;

  @Option(
      names = "--image-pull-policy",
      paramLabel = "POLICY",
      description =
          "When Kubernetes pulls the image: Always, IfNotPresent or Never. Default: ${DEFAULT-VALUE}.")
  private String pullPolicy = "IfNotPresent";

  @Option(
      names = "--image-pull-secret",
      paramLabel = "NAME",
      description = "Name of the Secret that holds the credentials for pulling the image.")
  private @Nullable String pullSecret;

  @Option(
      names = "--cpu",
      paramLabel = "QUANTITY",
      description = "CPU request of each pod, such as 500m (half a core).")
  private @Nullable String cpu;

  @Option(
      names = "--memory",
      paramLabel = "QUANTITY",
      description = "Memory request and limit of each pod, such as 512Mi.")
  private @Nullable String memory;

  @Option(
      names = "--cluster-broker",
      paramLabel = "ADDRESS",
      description =
          "HOST[:PORT] at which pods reach the broker, if it differs from --broker. The user and password still come from --broker. Default: $GLEANER_CLUSTER_BROKER.")
  private @Nullable String clusterBroker;

  @Option(
      names = "--cluster-ledger",
      paramLabel = "ADDRESS",
      description =
          "HOST[:PORT] at which pods reach the ledger, if it differs from --ledger. Default: $GLEANER_CLUSTER_LEDGER.")
  private @Nullable String clusterLedger;

  @Option(names = "--keep", description = "Do not delete the Kubernetes Job when it ends.")
  private boolean keep;

  @Option(
      names = "--ttl",
      paramLabel = "D",
      description =
          "Let the cluster delete the Kubernetes Job this long after it ends, such as 1h.")
  private @Nullable Duration ttl;

  /** Takes the value of {@code --container} as that of {@code --image}. */
  void useContainer(String container) {
    String name = Images.withoutScheme(container);
    CommonOptions.require(
        !Images.needsApptainer(container),
        "Kubernetes cannot run %s: give --container an image in a registry.".formatted(container));
    CommonOptions.require(
        image == null || image.equals(name),
        "On Kubernetes, --container means --image: give only one of them.");
    image = name;
  }

  boolean hasImage() {
    return image != null && !image.isBlank();
  }

  private String image() {
    if (image == null || image.isBlank()) {
      throw GleanerException.configuration(
          "Which image shall the pods run? Give --image, made on Gleaner's worker image.");
    }
    return image;
  }

  boolean isGiven() {
    boolean own = image != null || clusterBroker != null || clusterLedger != null || ttl != null;
    boolean ofPods = cpu != null || memory != null || pullSecret != null;
    return own || ofPods || keep;
  }

  /** Returns the configured servers as pods see them, or nothing if none are configured. */
  Optional<Endpoints> configuredServers(CommonOptions common) {
    boolean addressGiven = clusterBroker != null || clusterLedger != null;
    return common.endpoints().isPresent() || addressGiven
        ? Optional.of(servers(common))
        : Optional.empty();
  }

  /** Returns the servers' addresses as pods see them. Throws if no servers are configured. */
  Endpoints servers(CommonOptions common) {
    Map<String, String> env = common.context.env();
    return PodEndpoints.inside(
        common
            .endpoints()
            .orElseThrow(
                CommonOptions.refusal(
                    "Pods need servers that they can reach: give --broker and --ledger, or set"
                        + " GLEANER_BROKER and GLEANER_LEDGER.")),
        given(clusterBroker, "GLEANER_CLUSTER_BROKER", env),
        given(clusterLedger, "GLEANER_CLUSTER_LEDGER", env));
  }

  private static Optional<String> given(
      @Nullable String option, String variable, Map<String, String> env) {
    return Optional.ofNullable(option == null ? env.get(variable) : option)
        .filter(value -> !value.isEmpty());
  }

  ClusterJob.After after() {
    return new ClusterJob.After(keep || ttl != null, ttl);
  }

  /**
   * Returns the clean-up rule for an applied Job, which is always kept. {@code --ttl} overrides the
   * manifest's value.
   */
  ClusterJob.After afterApplied(@Nullable Duration ofManifest) {
    return new ClusterJob.After(true, ttl != null ? ttl : ofManifest);
  }

  /** Describes the pods of a run. Without {@code --image}, its pod template names the image. */
  WorkerPod pod(JobDescription job, Map<String, String> env) {
    List<String> command = job.command().stream().map(PodOptions::text).toList();
    return pod(hasImage() ? image() : "", job.handler(), command, null, env)
        .expecting(new Expectations(job, env).variables());
  }

  /**
   * Describes the pods of an applied WorkQueueJob from its template. Command-line options override
   * the template.
   */
  WorkerPod pod(WorkQueueSpec spec, JsonNode template) {
    String inTemplate = template.at("/spec/containers/0/image").asText("");
    return pod(
        image != null || inTemplate.isEmpty() ? image() : inTemplate,
        spec.handler(),
        spec.command(),
        template.toString(),
        Map.of());
  }

  private WorkerPod pod(
      String of,
      HandlerSettings handler,
      List<String> command,
      @Nullable String template,
      Map<String, String> env) {
    CommonOptions.require(
        List.of("Always", "IfNotPresent", "Never").contains(pullPolicy),
        "--image-pull-policy is Always, IfNotPresent or Never, not '%s'.".formatted(pullPolicy));
    return WorkerPod.of(
        new ContainerSettings(of, pullPolicy, pullSecret, cpu, memory),
        handler,
        command,
        template,
        env);
  }

  /**
   * Converts a word of the command to text. Kubernetes objects are JSON, so it must be valid UTF-8.
   */
  private static String text(Bytes word) {
    CommonOptions.require(
        word.isUtf8(),
        "The word '%s' of the command is not UTF-8, and Kubernetes takes nothing else."
            .formatted(word.text()));
    return word.text();
  }
}
