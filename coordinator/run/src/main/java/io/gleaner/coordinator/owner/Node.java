package io.gleaner.coordinator.owner;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.disk.FileErrors;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Judges the owners of state folders from one machine's point of view. Tests create several nodes
 * in one process.
 *
 * @param lockName the name of the lock file in a state folder
 * @param beatInterval the time between two heartbeats of an owner
 */
record Node(Machine machine, String lockName, Duration beatInterval) {
  static final Node THIS =
      new Node(Machine.current(), StateEntry.LOCK.fileName(), Duration.ofSeconds(1));

  /** An owner is silent when it has missed this many heartbeats. */
  static final int BEATS_UNTIL_SILENT = 5;

  /** A silent owner may be replaced when it has missed this many more. */
  static final int BEATS_UNTIL_REPLACED = 15;

  private static final int LOOKS_PER_BEAT = 5;

  Path lockFile(StateFolder folder) {
    return folder.file(lockName);
  }

  /** See {@link Ownership#of}. */
  Ownership ownership(StateFolder folder) {
    try {
      while (true) {
        Generation latest = Generation.latest(folder);
        if (!isOwnedElsewhere(latest)) {
          return LockFile.isHeld(lockFile(folder))
              ? new Ownership.LiveHere()
              : new Ownership.Free();
        }
        if (staysSilent(latest, latest.heartbeat(), BEATS_UNTIL_SILENT, new StopSignal())) {
          return new Ownership.Silent(latest.owner());
        }
        if (latest.heartbeat().isPresent()) {
          return new Ownership.LiveElsewhere(latest.owner());
        }
      }
    } catch (IOException e) {
      throw FileErrors.reading(folder.path(), e);
    }
  }

  /** See {@link Ownership#elsewhere}. */
  Optional<Owner> ownerElsewhere(StateFolder folder) {
    if (!folder.exists()) {
      return Optional.empty();
    }
    try {
      Generation latest = Generation.latest(folder);
      return isOwnedElsewhere(latest) ? Optional.of(latest.owner()) : Optional.empty();
    } catch (IOException e) {
      throw FileErrors.reading(folder.path(), e);
    }
  }

  /** Returns whether a generation's owner may be alive even if this node can take the lock. */
  boolean isOwnedElsewhere(Generation generation) throws IOException {
    OwnerRecord claim = generation.claim();
    return claim != null
        && generation.heartbeat().isPresent()
        && !claim.isLocalTo(machine, LockFile.identity(lockFile(generation.folder())));
  }

  /**
   * Returns whether the lock is free and the heartbeat keeps its value for the time of some beats.
   * It counts its own looks and reads no clock, so a pause of this process or of the file server
   * does not count against the owner.
   */
  boolean staysSilent(Generation generation, Optional<String> heartbeat, int beats, StopToken stop)
      throws IOException {
    if (heartbeat.isEmpty() || LockFile.isHeld(lockFile(generation.folder()))) {
      return false;
    }
    for (int look = 0; look < beats * LOOKS_PER_BEAT; look++) {
      stop.goOnOrThrow(beatInterval.dividedBy(LOOKS_PER_BEAT));
      if (!generation.heartbeat().equals(heartbeat)) {
        return false;
      }
    }
    return true;
  }
}
