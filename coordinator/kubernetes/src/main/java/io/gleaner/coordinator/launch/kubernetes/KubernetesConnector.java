package io.gleaner.coordinator.launch.kubernetes;

import io.fabric8.kubernetes.api.model.NamedContext;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.gleaner.coordinator.launch.cluster.Cluster;
import io.gleaner.coordinator.launch.cluster.Cluster.ClusterAddress;
import io.gleaner.coordinator.launch.cluster.ClusterConnector;
import io.gleaner.coordinator.runtime.RetryLoop;
import io.gleaner.failure.GleanerException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** Reaches clusters as kubectl does: by a kubeconfig, or from inside a pod. */
public final class KubernetesConnector implements ClusterConnector {
  private static final int TIMEOUT_MILLIS = 10_000;

  @Override
  public Cluster connect(ClusterAddress address, RetryLoop retry) {
    Config config = read(address);
    config.setConnectionTimeout(TIMEOUT_MILLIS);
    config.setRequestTimeout(TIMEOUT_MILLIS);
    // The client's own tries are silent, and no Ctrl-C ends them.
    config.setRequestRetryBackoffLimit(0);
    return new KubernetesCluster(
        new KubernetesClientBuilder()
            .withConfig(config)
            .withHttpClientFactory(new JdkHttpClientFactory())
            .build(),
        new ApiRequests(config.getMasterUrl(), config.getNamespace(), retry),
        new ClusterAddress(
            address.kubeconfig(),
            config.getCurrentContext() == null ? null : config.getCurrentContext().getName(),
            config.getNamespace()));
  }

  /** Reads a kubeconfig as kubectl does, and says what is missing in it. */
  static Config read(ClusterAddress address) {
    Path given = address.kubeconfig();
    String files =
        given == null ? String.join(", ", Config.getKubeconfigFilenames()) : given.toString();
    GleanerException.refuseIf(
        given != null && !Files.isReadable(given),
        "The kubeconfig %s is not there, or cannot be read.".formatted(given));
    Config config = load(address, files);
    List<String> known = config.getContexts().stream().map(NamedContext::getName).toList();
    boolean inPod = Files.isReadable(Path.of(Config.KUBERNETES_SERVICE_ACCOUNT_TOKEN_PATH));
    String wanted = address.context();
    GleanerException.refuseIf(
        given == null && known.isEmpty() && !(inPod && wanted == null),
        "There is no kubeconfig (%s): give --kubeconfig FILE, or set KUBECONFIG.".formatted(files));
    GleanerException.refuseIf(
        wanted != null && !known.contains(wanted),
        "There is no context %s in %s. There %s: %s."
            .formatted(
                wanted,
                files,
                known.size() == 1 ? "is" : "are",
                known.isEmpty() ? "none" : String.join(", ", known)));
    GleanerException.refuseIf(
        config.getCurrentContext() == null && !known.isEmpty(),
        "The kubeconfig %s has no current context: give --context.".formatted(files));
    // That of the context, or of the pod.
    String usual = Objects.requireNonNullElse(config.getNamespace(), "");
    config.setNamespace(
        Objects.requireNonNullElse(address.namespace(), usual.isEmpty() ? "default" : usual));
    return config;
  }

  private static Config load(ClusterAddress address, String files) {
    try {
      return address.kubeconfig() == null
          ? Config.autoConfigure(address.context())
          : Config.fromKubeconfig(address.context(), address.kubeconfig().toFile());
    } catch (IllegalArgumentException | KubernetesClientException e) {
      throw GleanerException.configuration(
          "The kubeconfig %s cannot be used: %s"
              .formatted(files, String.valueOf(e.getMessage()).lines().findFirst().orElse("")),
          e);
    }
  }
}
