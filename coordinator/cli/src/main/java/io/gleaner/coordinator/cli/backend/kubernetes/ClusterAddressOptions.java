package io.gleaner.coordinator.cli.backend.kubernetes;

import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.ClusterConnector;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.control.Caller;
import io.gleaner.failure.GleanerException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that name a Kubernetes cluster and a namespace, as those of kubectl do. */
final class ClusterAddressOptions {
  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description =
          "Kubernetes namespace, for --on kubernetes. Default: the namespace of the kubeconfig context.")
  private @Nullable String namespace;

  @Option(
      names = "--context",
      paramLabel = "NAME",
      description = "The kubeconfig context to use. Default: the current context.")
  private @Nullable String context;

  @Option(
      names = "--kubeconfig",
      paramLabel = "FILE",
      description = "Path of the kubeconfig file. Default: $KUBECONFIG, or ~/.kube/config.")
  private @Nullable Path kubeconfig;

  boolean isGiven() {
    return namespace != null || context != null || kubeconfig != null;
  }

  /** Takes a number given as {@code -n}, which without a cluster means lines per command. */
  @Nullable Integer takeMaxArgs() {
    if (namespace == null || !namespace.matches("[0-9]{1,9}")) {
      return null;
    }
    int count = Integer.parseInt(namespace);
    namespace = null;
    return count;
  }

  /** Connects to the cluster. Its requests wait out an outage until {@code stop} says otherwise. */
  Cluster connect(Caller caller, StopToken stop) {
    return connect(new Cluster.ClusterAddress(kubeconfig, context, namespace), caller, stop);
  }

  static Cluster connect(Cluster.ClusterAddress address, Caller caller, StopToken stop) {
    return ClusterConnector.find(caller.env()).connect(address, new RetryLoop(stop, caller));
  }

  /** Refuses cluster options that were given without {@code --on kubernetes}. */
  static void refuseIf(boolean given) {
    GleanerException.refuseIf(
        given, "Options of a cluster were given, but the workers run here: add --on kubernetes.");
  }
}
