package io.gleaner.coordinator.backend.kubernetes;

import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.GleanerException;
import io.gleaner.settings.HandlerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings that a run on a cluster has beyond those of an applied Job.
 *
 * @param template the user's pod template, or null for none
 * @param handler says how many items a pod runs at once, and what each of them needs
 * @param server describes the Redis that the run starts in the namespace, if it needs one
 * @param privateServer true if that Redis holds the Job, because no servers are configured
 * @param program the worker program, for images that do not contain it
 */
public record RunSettings(
    @Nullable PodTemplate template,
    HandlerSettings handler,
    ServerSettings server,
    boolean privateServer,
    PodProgram program) {

  /**
   * A pod template in YAML or JSON.
   *
   * @param source names the template in error messages
   */
  public record PodTemplate(String source, String text) {
    /** Reads a template from a file, or throws a configuration error. */
    public static PodTemplate read(Path file) {
      try {
        return new PodTemplate(file.toString(), Files.readString(file));
      } catch (IOException e) {
        throw GleanerException.configuration(
            "The pod template %s cannot be read: %s.".formatted(file, DiskSpace.reason(e)), e);
      }
    }
  }

  /**
   * The Redis that a run starts in the namespace. Sizes are Kubernetes quantities.
   *
   * @param storageClass the class of its volume, or null for the cluster's default
   */
  public record ServerSettings(
      String image, String memory, String storage, @Nullable String storageClass) {
    /** The image's name includes its registry, because CRI-O may refuse a short one. */
    public static final ServerSettings DEFAULT =
        new ServerSettings("docker.io/library/redis:8", "2Gi", "4Gi", null);

    /** Throws a configuration error if a size is not a quantity. */
    public ServerSettings {
      for (String size : List.of(memory, storage)) {
        GleanerException.refuseIf(
            !size.matches("[0-9]+(\\.[0-9]+)?([MGT]i?)"),
            "The server's size '%s' is not a Kubernetes quantity such as 512Mi or 4Gi."
                .formatted(size));
      }
    }
  }
}
