package io.gleaner.coordinator.results.collect;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.failure.Notices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * Waits for a file that a worker has written to a network file system, which may show it late on
 * this machine.
 */
final class LateFiles {
  /** NFS remembers for up to a minute that a name does not exist. */
  private static final int MAX_WAIT_SECONDS = 75;

  private static final Pattern NETWORK_TYPES =
      Pattern.compile(
          "nfs4?|cifs|smb.*|lustre|gpfs|beegfs|ceph|panfs|wekafs|afs|9p|virtiofs|fuse\\..*");

  private LateFiles() {}

  /** Returns whether the nearest existing folder of a path is on a network file system. */
  static boolean isOnNetwork(Path file) {
    Path folder = file.toAbsolutePath();
    while (!Files.exists(folder) && folder.getParent() != null) {
      folder = folder.getParent();
    }
    try {
      return NETWORK_TYPES.matcher(Files.getFileStore(folder).type()).matches();
    } catch (IOException e) {
      return false;
    }
  }

  /** Waits until a folder exists or the time is over, and says so if that takes a while. */
  static void await(Path folder, StopToken stop, Notices notices) {
    for (int seconds = 0; seconds < MAX_WAIT_SECONDS && !Files.exists(folder); seconds++) {
      if (seconds == 5) {
        notices.say(
            "waiting for %s, which a worker has written, to appear on this machine."
                .formatted(folder));
      }
      stop.goOnOrThrow(Duration.ofSeconds(1));
    }
  }
}
