package io.gleaner.coordinator.backend.shipment;

import io.gleaner.coordinator.backend.bundle.GlibcRequirement;
import io.gleaner.coordinator.backend.bundle.JavaRuntime;
import io.gleaner.prepare.Preparation;
import java.util.Optional;

/**
 * What decides whether a host can run compiled programs.
 *
 * @param name the system and the architecture
 * @param library the C library, or an empty text if it is not known
 */
public record HostPlatform(String name, String library) {
  /** Reads the output of {@code uname -sm}, which the C library may follow. */
  public static HostPlatform parse(String text) {
    String[] words = (text + "  ").split(" ", 3);
    return new HostPlatform(JavaRuntime.platform(words[0], words[1]), words[2].strip());
  }

  /** Returns whether the host has this machine's system and architecture. */
  public boolean isLikeThisMachine() {
    return name.equals(JavaRuntime.platform());
  }

  /** Returns why a program of this machine cannot run on the host, as the end of a sentence. */
  public Optional<String> obstacleTo(GlibcRequirement glibc) {
    return isLikeThisMachine()
        ? glibc.unmetBy(library)
        : Optional.of("is for %s, not %s".formatted(JavaRuntime.platform(), name));
  }

  /** Throws a configuration error if an environment of this machine cannot run on the host. */
  void requireLikeThisMachine(GlibcRequirement glibc) {
    Optional<String> obstacle = obstacleTo(glibc);
    if (obstacle.isPresent()) {
      throw Preparation.failure(
          "the environment %s. Give --software a folder whose prepare script installs the packages on each host (see docs/guides/software.md)"
              .formatted(obstacle.get()));
    }
  }
}
