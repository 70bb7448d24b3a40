package io.gleaner.coordinator.embedded;

import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.embedded.EmbeddedServers.FolderInUseException;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A living coordinator's right to run a Job in a folder; the system takes it from a dead one. */
record StateLock(StateFolder folder, Path place, FileChannel channel) implements AutoCloseable {
  private static final String LOCK = "lock";
  // Not in the lock file itself: closing any handle of that file would give up the lock (fcntl).
  private static final String OWNER = "coordinator.pid";

  /** The folders locked by this process: to open the file of one again would give up its lock. */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  /**
   * Takes the lock of a folder that exists.
   *
   * @throws FolderInUseException if a living coordinator has it
   * @throws GleanerException configuration, if files cannot be locked there
   */
  static synchronized StateLock take(StateFolder folder) {
    try {
      Path place = folder.path().toRealPath();
      if (HELD.contains(place)) {
        throw taken(folder);
      }
      FileChannel channel =
          FileChannel.open(folder.file(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (channel.tryLock() == null) {
        channel.close();
        throw taken(folder);
      }
      HELD.add(place);
      folder.write(OWNER, ProcessHandle.current().pid() + "\n");
      return new StateLock(folder, place, channel);
    } catch (IOException e) {
      throw GleanerException.configuration(
          "The state folder %s cannot be locked (%s): set XDG_STATE_HOME to a local disk."
              .formatted(folder.path(), e.getMessage()),
          e);
    }
  }

  /** Whether a living coordinator has a folder's lock, by the pid that it has left there. */
  static boolean isTaken(StateFolder folder) {
    return process(folder, OWNER).filter(ProcessHandle::isAlive).isPresent();
  }

  /** The process whose pid is in a file of the folder. */
  static Optional<ProcessHandle> process(StateFolder folder, String file) {
    Optional<String> pid = folder.note(file).filter(text -> text.matches("[0-9]{1,18}"));
    return pid.map(Long::parseLong).flatMap(ProcessHandle::of);
  }

  @Override
  public void close() {
    try (channel) {
      folder.delete(OWNER);
    } catch (IOException e) {
      // Closed it is all the same, and the lock with it.
    } finally {
      HELD.remove(place);
    }
  }

  private static GleanerException taken(StateFolder folder) {
    String owner = folder.note(OWNER).map(" (pid %s)"::formatted).orElse("");
    return new FolderInUseException(
        "Job %s is already running here%s: wait for it, or take another --job name."
            .formatted(folder.job(), owner));
  }
}
