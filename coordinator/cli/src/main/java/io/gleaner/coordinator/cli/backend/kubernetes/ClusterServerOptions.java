package io.gleaner.coordinator.cli.backend.kubernetes;

import io.gleaner.coordinator.backend.kubernetes.RunSettings.ServerSettings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that describe the Redis which a run starts in a Kubernetes namespace. */
final class ClusterServerOptions {
  @Option(
      names = "--server-image",
      paramLabel = "IMAGE",
      description =
          "Image of the Redis that the run starts in the namespace. Use this, for example, to pull Redis from a registry mirror. Default: ${DEFAULT-VALUE}.")
  private String image = ServerSettings.DEFAULT.image();

  @Option(
      names = "--server-memory",
      paramLabel = "QUANTITY",
      description =
          "Memory limit of the Redis that the run starts in the namespace. Default: ${DEFAULT-VALUE}.")
  private String memory = ServerSettings.DEFAULT.memory();

  @Option(
      names = "--server-storage",
      paramLabel = "QUANTITY",
      description =
          "Volume size of the Redis that the run starts in the namespace. Default: ${DEFAULT-VALUE}.")
  private String storage = ServerSettings.DEFAULT.storage();

  @Option(
      names = "--server-storage-class",
      paramLabel = "NAME",
      description =
          "Storage class for the volume of the Redis that the run starts in the namespace. Default: the cluster's default class.")
  private @Nullable String storageClass;

  boolean isGiven() {
    return !settings().equals(ServerSettings.DEFAULT);
  }

  ServerSettings settings() {
    return new ServerSettings(image, memory, storage, storageClass);
  }
}
