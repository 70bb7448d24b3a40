package io.gleaner.coordinator.applied.objects;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A path of this machine, and how it appears to a worker's program.
 *
 * @param path an absolute path without a trailing slash
 */
public record Mount(String path, Type type) {
  /** The only paths at which an emptyDir may be mounted, because every machine has them. */
  public static final Set<String> TEMP_DIRECTORIES = Set.of("/tmp", "/var/tmp", "/dev/shm");

  public enum Type {
    /** An empty folder that belongs to one worker hides the machine's folder. */
    EMPTY_DIR,
    READ_ONLY,
    /** The path stays writable even if it is inside a read-only path. */
    WRITABLE,
    /**
     * The path is not hidden by an emptyDir above it. Read-only and writable paths are not hidden
     * either.
     */
    VISIBLE
  }

  /** Returns the mounts of a pod's container that {@link #of(JsonNode, JsonNode)} supports. */
  public static List<Mount> allOf(JsonNode pod) {
    return pod.at("/containers/0/volumeMounts")
        .valueStream()
        .flatMap(mount -> of(pod, mount).stream())
        .toList();
  }

  /**
   * Reads an entry of {@code volumeMounts}. Returns empty unless it mounts a hostPath at its own
   * path, or an emptyDir at a temporary directory. Only those paths also exist on a machine that
   * allows no mounts.
   */
  public static Optional<Mount> of(JsonNode pod, JsonNode mount) {
    if (mount.has("subPath") || mount.has("subPathExpr")) {
      return Optional.empty();
    }
    String path = normalized(mount.path("mountPath"));
    for (JsonNode volume : pod.path("volumes")) {
      if (!volume.path("name").equals(mount.path("name"))) {
        continue;
      }
      if (volume.has("emptyDir") && TEMP_DIRECTORIES.contains(path)) {
        return Optional.of(new Mount(path, Type.EMPTY_DIR));
      }
      if (volume.has("hostPath") && normalized(volume.at("/hostPath/path")).equals(path)) {
        boolean readOnly = mount.path("readOnly").asBoolean();
        return Optional.of(new Mount(path, readOnly ? Type.READ_ONLY : Type.WRITABLE));
      }
    }
    return Optional.empty();
  }

  /** Returns true if the mount changes what the program sees, and so needs a mount namespace. */
  public boolean needsIsolation() {
    return type == Type.EMPTY_DIR || type == Type.READ_ONLY;
  }

  private static String normalized(JsonNode path) {
    return path.asText().replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
  }
}
