package io.gleaner.coordinator.embedded;

import io.gleaner.config.EmbeddedRun;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.embedded.EmbeddedServers.FolderInUseException;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A file lock that gives one coordinator exclusive use of a state folder. The operating system
 * releases it if the process dies.
 */
public record StateLock(StateFolder folder, Path realPath, FileChannel channel)
    implements AutoCloseable {
  private static final String LOCK = "lock";

  /**
   * The folders that this process has locked. Opening and closing a lock file a second time would
   * release its lock.
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  /**
   * Locks an existing folder.
   *
   * @throws FolderInUseException if a running coordinator holds the lock
   * @throws GleanerException a configuration error if files cannot be locked there
   */
  public static synchronized StateLock take(StateFolder folder) {
    try {
      Path realPath = folder.path().toRealPath();
      if (HELD.contains(realPath)) {
        throw alreadyRunning(folder);
      }
      FileChannel channel =
          FileChannel.open(folder.file(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (channel.tryLock() == null) {
        channel.close();
        throw alreadyRunning(folder);
      }
      HELD.add(realPath);
      folder.write(EmbeddedRun.OWNER_FILE, ProcessHandle.current().pid() + "\n");
      return new StateLock(folder, realPath, channel);
    } catch (IOException e) {
      throw GleanerException.configuration(
          "The state folder %s cannot be locked (%s): set XDG_STATE_HOME to a local disk."
              .formatted(folder.path(), e.getMessage()),
          e);
    }
  }

  @Override
  public void close() {
    try (channel) {
      folder.delete(EmbeddedRun.OWNER_FILE);
    } catch (IOException e) {
      // The channel is closed despite the error, and that releases the lock.
    } finally {
      HELD.remove(realPath);
    }
  }

  private static GleanerException alreadyRunning(StateFolder folder) {
    String owner = folder.note(EmbeddedRun.OWNER_FILE).map(" (pid %s)"::formatted).orElse("");
    return new FolderInUseException(
        "Job %s is already running here%s: wait for it to finish, or choose another --job name."
            .formatted(folder.job(), owner));
  }
}
