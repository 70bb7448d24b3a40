package io.gleaner.api;

import io.gleaner.coordinator.spi.RemotePlace;
import java.nio.file.Path;
import java.util.Objects;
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
  private @Nullable String clusterBroker;
  private @Nullable String clusterLedger;
  private @Nullable String serverImage;
  private @Nullable String serverMemory;
  private @Nullable String serverStorage;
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
    clusterBroker = Objects.requireNonNull(broker);
    clusterLedger = Objects.requireNonNull(ledger);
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

  @Override
  RemotePlace place() {
    return new RemotePlace.Kubernetes(
        image,
        kubeconfig,
        context,
        namespace,
        pullSecret,
        cpu,
        memory,
        podTemplate,
        clusterBroker,
        clusterLedger,
        serverImage,
        serverMemory,
        serverStorage,
        serverStorageClass);
  }
}
