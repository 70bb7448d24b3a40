package io.gleaner.coordinator.owner;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.FolderFence;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gives one process exclusive use of a state folder. A file lock excludes the processes of the same
 * machine, and a {@link Generation} with a heartbeat excludes those of other nodes.
 *
 * <p>A process that is paused for long may be replaced from another node. It learns that with its
 * next heartbeat, or from {@link StateFolder#requireNotReplaced}.
 */
public final class StateLock implements AutoCloseable {
  private static final int LOCK_ATTEMPTS = 3;
  private static final Duration LOCK_RETRY_INTERVAL = Duration.ofMillis(5);

  private static volatile Consumer<StateFolder> replacementHandler = folder -> {};

  private final Generation generation;
  private final LockFile lockFile;
  private final FolderFence fence;
  private final StopSignal releasing = new StopSignal();
  private long beats;
  private boolean closed;

  private StateLock(Generation generation, LockFile lockFile) {
    this.generation = generation;
    this.lockFile = lockFile;
    this.fence = new FolderFence(generation.folder(), this::isReplaced);
  }

  /** Sets what happens first, on any thread, when this process finds that it has lost a folder. */
  public static void whenReplaced(Consumer<StateFolder> handler) {
    replacementHandler = handler;
  }

  /**
   * Takes an existing folder if it is free.
   *
   * @throws FolderInUseException if it has an owner, even a silent one
   * @throws GleanerException a configuration error if files cannot be locked there
   */
  public static StateLock take(StateFolder folder) {
    return take(Node.THIS, folder);
  }

  static StateLock take(Node node, StateFolder folder) {
    return claim(node, folder, null);
  }

  /**
   * Frees a folder whose owner is on another node, if that owner stays silent for twenty seconds.
   * Otherwise it does nothing, and returns at the first sign of life.
   */
  public static void evictSilentOwner(StateFolder folder, StopToken stop, Notices notices) {
    if (folder.exists()) {
      evictSilentOwner(Node.THIS, folder, stop, notices);
    }
  }

  static void evictSilentOwner(Node node, StateFolder folder, StopToken stop, Notices notices) {
    try {
      Generation latest = Generation.latest(folder);
      Optional<String> beat = latest.heartbeat();
      if (node.isOwnedElsewhere(latest)
          && node.staysSilent(latest, beat, Node.BEATS_UNTIL_SILENT, stop)) {
        Duration wait = node.beatInterval().multipliedBy(Node.BEATS_UNTIL_REPLACED);
        notices.say(
            "job %s belongs to %s, which is silent. It is taken over in %s s, unless that process continues."
                .formatted(folder.job(), latest.owner().describe(), wait.toSeconds()));
        if (node.staysSilent(latest, beat, Node.BEATS_UNTIL_REPLACED, stop)) {
          claim(node, folder, latest.owner()).close();
        }
      }
    } catch (FolderInUseException e) {
      // Another process has replaced the owner first.
    } catch (IOException e) {
      throw FileErrors.reading(folder.path(), e);
    }
  }

  /** Takes a folder that is free, or still belongs to an owner that the caller has found silent. */
  static StateLock claim(Node node, StateFolder folder, @Nullable Owner silent) {
    try {
      // Even a brief lock would make a silent owner look alive, so the folder is checked first.
      predecessor(node, folder, silent);
      LockFile lockFile = lock(node, folder);
      Generation own;
      try {
        own = DiskSpace.insist(folder.path(), () -> nextGeneration(node, folder, silent));
      } catch (IOException | RuntimeException e) {
        lockFile.close();
        throw e;
      }
      return new StateLock(own, lockFile).begin(node);
    } catch (IOException e) {
      throw GleanerException.configuration(
          "The state folder %s cannot be locked (%s): set XDG_STATE_HOME to a local disk."
              .formatted(folder.path(), e.getMessage()),
          e);
    }
  }

  /** Returns the latest generation, unless it has an owner elsewhere that must not be replaced. */
  private static Generation predecessor(Node node, StateFolder folder, @Nullable Owner silent)
      throws IOException {
    Generation latest = Generation.latest(folder);
    if (node.isOwnedElsewhere(latest) && !latest.owner().equals(silent)) {
      throw new FolderInUseException(folder, latest.owner());
    }
    return latest;
  }

  /** Tries more than once, because another process may merely be testing the lock. */
  private static LockFile lock(Node node, StateFolder folder) throws IOException {
    for (int attempt = 1; ; attempt++) {
      Optional<LockFile> locked = LockFile.tryLock(node.lockFile(folder));
      if (locked.isPresent()) {
        return locked.get();
      }
      if (attempt == LOCK_ATTEMPTS || !new StopSignal().pause(LOCK_RETRY_INTERVAL)) {
        throw new FolderInUseException(folder, node.ownerElsewhere(folder).orElse(null));
      }
    }
  }

  private static Generation nextGeneration(Node node, StateFolder folder, @Nullable Owner silent)
      throws IOException {
    OwnerRecord claim =
        OwnerRecord.create(node.machine(), LockFile.identity(node.lockFile(folder)));
    while (true) {
      Generation latest = predecessor(node, folder, silent);
      Optional<Generation> next = latest.createNext(claim, node.isOwnedElsewhere(latest));
      if (next.isPresent()) {
        return next.get();
      }
    }
  }

  private StateLock begin(Node node) {
    try {
      fence.install();
      Background.repeat("gleaner-heartbeat", node.beatInterval(), releasing, this::beat);
      if (generation.needsTakeover()) {
        new Takeover(generation).run();
      }
      folder().write(EmbeddedRun.OWNER_FILE, generation.owner().pid() + "\n");
      return this;
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  public StateFolder folder() {
    return generation.folder();
  }

  /**
   * Returns a path to an entry of the folder that stops working once the folder has a new owner.
   */
  public Path fenced(String name) {
    return generation.fenced(name).path();
  }

  private void beat() {
    try {
      generation.beat(++beats);
    } catch (IOException e) {
      try {
        isReplaced();
      } catch (GleanerException unreadable) {
        // The file system may have recovered by the next beat.
      }
    }
  }

  /** Returns whether another process has taken the folder over, or has deleted it. */
  boolean isReplaced() {
    try {
      if (generation.heartbeat().isPresent()) {
        return false;
      }
    } catch (IOException e) {
      throw FileErrors.reading(generation.workspace(), e);
    }
    if (releasing.requested()) {
      // This process has deleted the heartbeat itself.
      return false;
    }
    replacementHandler.accept(folder());
    return true;
  }

  /** Removes the folder and releases it. */
  public void removeFolder() {
    beginRemoval();
    folder().remove(this::close);
  }

  /** Removes all entries but the selected ones, and releases the folder. */
  public void removeAllBut(Predicate<StateEntry> kept) {
    beginRemoval();
    folder().removeAllBut(kept);
    close();
  }

  private void beginRemoval() {
    folder().requireNotReplaced();
    releasing.request();
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    try (lockFile;
        fence) {
      if (!releasing.requested() && !isReplaced()) {
        folder().delete(EmbeddedRun.OWNER_FILE);
      }
      releasing.request();
      generation.release();
    } catch (IOException e) {
      // The folder is free for this machine, and other nodes will find its owner silent.
    } finally {
      releasing.request();
    }
  }
}
