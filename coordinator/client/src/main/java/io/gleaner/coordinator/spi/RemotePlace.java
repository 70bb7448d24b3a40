package io.gleaner.coordinator.spi;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The other machines on which a Job's workers run. A value that the caller has not set is null. */
public sealed interface RemotePlace {
  /** The values of an {@code SshWorkers}. */
  record Ssh(List<String> hosts, String setup, String remoteDir, @Nullable Duration maxWait)
      implements RemotePlace {}

  /** The values of a {@code SlurmWorkers}. */
  record Slurm(
      List<String> options,
      @Nullable String address,
      @Nullable Path folder,
      @Nullable Duration idleTimeout,
      @Nullable Integer maxPending,
      long cpuMemory,
      boolean requeue)
      implements RemotePlace {}

  /** The values of a {@code KubernetesWorkers}. */
  record Kubernetes(
      String image,
      @Nullable Path kubeconfig,
      @Nullable String context,
      @Nullable String namespace,
      @Nullable String pullSecret,
      @Nullable String cpu,
      @Nullable String memory,
      @Nullable Path podTemplate,
      @Nullable String clusterBroker,
      @Nullable String clusterLedger,
      @Nullable String serverImage,
      @Nullable String serverMemory,
      @Nullable String serverStorage,
      @Nullable String serverStorageClass)
      implements RemotePlace {}
}
