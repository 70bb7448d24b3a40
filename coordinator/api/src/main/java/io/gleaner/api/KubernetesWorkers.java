package io.gleaner.api;

import io.gleaner.container.Images;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.bundle.JavaRuntime;
import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.ClusterConnector;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.KubernetesBackend;
import io.gleaner.coordinator.backend.kubernetes.PodEndpoints;
import io.gleaner.coordinator.backend.kubernetes.PodProgram;
import io.gleaner.coordinator.backend.kubernetes.RunSettings;
import io.gleaner.coordinator.backend.kubernetes.RunSettings.PodTemplate;
import io.gleaner.coordinator.backend.kubernetes.RunSettings.ServerSettings;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.sources.Expectations;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.item.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs a Job's workers as pods, as {@code gleaner run --on kubernetes} does. {@link
 * JobBuilder#parallelism} is required, and counts pods. The dependency {@code
 * io.gleaner:gleaner-kubernetes} must be on the class path.
 *
 * <p>The program's class path is sent to the pods, so a {@link JobBuilder#handler} needs no image
 * of its own. Without {@link JobBuilder#servers}, the Job starts a Redis in the namespace. An
 * instance is not thread-safe.
 */
public final class KubernetesWorkers extends Workers {
  private final String image;
  private @Nullable Path kubeconfig;
  private @Nullable String context;
  private @Nullable String namespace;
  private @Nullable String pullSecret;
  private @Nullable String cpu;
  private @Nullable String memory;
  private @Nullable Path podTemplate;
  private Optional<String> clusterBroker = Optional.empty();
  private Optional<String> clusterLedger = Optional.empty();
  private String serverImage = ServerSettings.DEFAULT.image();
  private String serverMemory = ServerSettings.DEFAULT.memory();
  private String serverStorage = ServerSettings.DEFAULT.storage();
  private @Nullable String serverStorageClass;

  private KubernetesWorkers(String image) {
    this.image = image;
  }

  /**
   * Runs the workers in a container image.
   *
   * @param image any image with glibc and a shell, such as {@code python:3.13}
   * @return options that use the current context of the kubeconfig
   */
  public static KubernetesWorkers image(String image) {
    return new KubernetesWorkers(Objects.requireNonNull(image));
  }

  /**
   * Sets the kubeconfig. The default is {@code $KUBECONFIG}, or {@code ~/.kube/config}.
   *
   * @param file a kubeconfig file
   * @return these options
   */
  public KubernetesWorkers kubeconfig(Path file) {
    kubeconfig = Objects.requireNonNull(file);
    return this;
  }

  /**
   * Chooses a context of the kubeconfig. The default is the current one.
   *
   * @param name the name of a context
   * @return these options
   */
  public KubernetesWorkers context(String name) {
    context = Objects.requireNonNull(name);
    return this;
  }

  /**
   * Sets the namespace. The default is that of the context.
   *
   * @param name a namespace that exists
   * @return these options
   */
  public KubernetesWorkers namespace(String name) {
    namespace = Objects.requireNonNull(name);
    return this;
  }

  /**
   * Names the credentials for pulling images.
   *
   * @param name a Secret in the namespace
   * @return these options
   */
  public KubernetesWorkers imagePullSecret(String name) {
    pullSecret = Objects.requireNonNull(name);
    return this;
  }

  /**
   * Sets the CPU request of each pod.
   *
   * @param quantity a Kubernetes quantity, such as {@code 500m}
   * @return these options
   */
  public KubernetesWorkers cpu(String quantity) {
    cpu = Objects.requireNonNull(quantity);
    return this;
  }

  /**
   * Sets the memory request and limit of each pod.
   *
   * @param quantity a Kubernetes quantity, such as {@code 512Mi}
   * @return these options
   */
  public KubernetesWorkers memory(String quantity) {
    memory = Objects.requireNonNull(quantity);
    return this;
  }

  /**
   * Bases the pods on a template, which may add volumes, secrets, node selectors, tolerations, a
   * service account and labels.
   *
   * @param file a pod in YAML or JSON, with at most one container
   * @return these options
   */
  public KubernetesWorkers podTemplate(Path file) {
    podTemplate = Objects.requireNonNull(file);
    return this;
  }

  /**
   * Says where pods reach the configured servers, if this program uses other addresses.
   *
   * @param broker the broker's HOST or HOST:PORT inside the cluster
   * @param ledger the ledger's HOST or HOST:PORT inside the cluster
   * @return these options
   */
  public KubernetesWorkers clusterAddresses(String broker, String ledger) {
    clusterBroker = Optional.of(broker);
    clusterLedger = Optional.of(ledger);
    return this;
  }

  /**
   * Sets the image of the Redis that the Job starts in the namespace. The default is {@code
   * docker.io/library/redis:8}.
   *
   * @param name an official Redis image, or a copy of one
   * @return these options
   */
  public KubernetesWorkers serverImage(String name) {
    serverImage = Objects.requireNonNull(name);
    return this;
  }

  /**
   * Sets the memory limit of that Redis. The default is {@code 2Gi}.
   *
   * @param quantity a Kubernetes quantity
   * @return these options
   */
  public KubernetesWorkers serverMemory(String quantity) {
    serverMemory = Objects.requireNonNull(quantity);
    return this;
  }

  /**
   * Sets the size of that Redis's volume. The default is {@code 4Gi}.
   *
   * @param quantity a Kubernetes quantity
   * @return these options
   */
  public KubernetesWorkers serverStorage(String quantity) {
    serverStorage = Objects.requireNonNull(quantity);
    return this;
  }

  /**
   * Sets the storage class of that Redis's volume. The default is the cluster's default class.
   *
   * @param name a storage class
   * @return these options
   */
  public KubernetesWorkers serverStorageClass(String name) {
    serverStorageClass = Objects.requireNonNull(name);
    return this;
  }

  boolean runs(String container) {
    return image.equals(Images.withoutScheme(container));
  }

  @Override
  WorkerBackend backend(Request request) {
    if (request.job().handler().hasSoftware()) {
      throw new IllegalArgumentException(
          "software cannot be used on Kubernetes: put the software into the pods' image.");
    }
    int pods =
        request
            .parallelism()
            .orElseThrow(() -> new IllegalArgumentException("How many pods? Call parallelism."));
    return JobException.translating(() -> backend(request, pods));
  }

  private WorkerBackend backend(Request request, int pods) {
    JobDescription job = request.job();
    Optional<Endpoints> configured =
        request
            .servers()
            .map(outside -> PodEndpoints.inside(outside, clusterBroker, clusterLedger));
    ClusterJob.WorkerPod pod =
        ClusterJob.WorkerPod.of(
                new ClusterJob.ContainerSettings(image, "IfNotPresent", pullSecret, cpu, memory),
                job.handler(),
                job.command().stream().map(Bytes::text).toList(),
                /* manifest= */ null,
                request.env())
            .expecting(new Expectations(job, request.env()).variables());
    Cluster.ClusterAddress address = new Cluster.ClusterAddress(kubeconfig, context, namespace);
    return new KubernetesBackend(
        stop ->
            ClusterConnector.find(request.env())
                .connect(address, new RetryLoop(stop, request.notices())),
        configured,
        (name, servers) ->
            new ClusterJob(
                name,
                "",
                servers,
                pods,
                JobSpec.DEFAULT_BACKOFF_LIMIT,
                job.policy().activeDeadline(),
                pod,
                new ClusterJob.After(/* keep= */ false, /* ttl= */ null)),
        new RunSettings(
            podTemplate == null ? null : PodTemplate.read(podTemplate),
            job.handler(),
            new ServerSettings(serverImage, serverMemory, serverStorage, serverStorageClass),
            /* privateServer= */ configured.isEmpty(),
            program(request)));
  }

  private static PodProgram program(Request request) {
    WorkerJvm jvm = request.jvm();
    Class<?> handler = jvm.handler();
    List<Path> classPath = new ArrayList<>(jvm.classPath().stream().map(Path::of).toList());
    Path location = handler == null ? null : WorkerJvm.locationOf(handler);
    if (location != null) {
      classPath.add(location);
    }
    return new PodProgram(
        () -> classPath,
        jvm.javaOptions(),
        new JavaRuntime(request.env(), /* allModules= */ handler != null),
        location);
  }
}
