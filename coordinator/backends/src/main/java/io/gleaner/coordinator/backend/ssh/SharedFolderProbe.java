package io.gleaner.coordinator.backend.ssh;

import io.gleaner.agent.ShipmentProtocol;
import io.gleaner.disk.OwnPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Finds out whether a host's folder is the run's own folder, and not just one with the same path.
 * The host looks for a file that exists only for that moment. Its name is new, so no NFS client can
 * remember it as missing.
 */
final class SharedFolderProbe implements AutoCloseable {
  private final Path folder;
  private final OwnPath file;

  SharedFolderProbe(Path folder) {
    this.folder = folder;
    String id = UUID.randomUUID().toString();
    this.file = OwnPath.ifNamedAfter(folder.resolve(".gleaner-probe-" + id), id).orElseThrow();
  }

  /** Returns the paths under which a host may see the folder: the shell's, and the real one. */
  static List<String> paths(Path folder, Map<String, String> env) {
    String logical = env.getOrDefault("PWD", "");
    try {
      if (logical.startsWith("/")
          && !logical.equals(folder.toString())
          && Files.isSameFile(Path.of(logical), folder)) {
        return List.of(logical, folder.toString());
      }
    } catch (IOException e) {
      // The variable is out of date.
    }
    return List.of(folder.toString());
  }

  /**
   * Returns a name that exists in the host's folder only if that is the run's folder.
   *
   * @param identity the inode number and the change time of the host's folder, which decide if the
   *     run's folder is read-only
   */
  String nameToFind(String identity) {
    try {
      Files.write(file.path(), new byte[0]);
    } catch (IOException readOnly) {
      if (!identity.isEmpty() && identity.equals(ShipmentProtocol.identity(folder))) {
        return ".";
      }
    }
    return String.valueOf(file.path().getFileName());
  }

  /** Removes the file, if it exists. */
  void remove() {
    file.deleteQuietly();
  }

  @Override
  public void close() {
    remove();
  }
}
