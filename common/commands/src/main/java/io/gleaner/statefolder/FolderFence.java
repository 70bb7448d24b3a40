package io.gleaner.statefolder;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Keeps a process from changing a state folder that it has lost to another. Like a file lock, a
 * fence belongs to the whole process: it applies to every {@link StateFolder} with the same path.
 */
public final class FolderFence implements AutoCloseable {
  private static final Map<Path, FolderFence> INSTALLED = new ConcurrentHashMap<>();

  private final Path folder;
  private final BooleanSupplier replaced;

  /** Creates a fence that asks {@code replaced} whether this process has lost the folder. */
  public FolderFence(StateFolder folder, BooleanSupplier replaced) {
    this.folder = folder.path();
    this.replaced = replaced;
  }

  /** Makes the fence apply until it is closed. */
  public void install() {
    INSTALLED.put(folder, this);
  }

  /** Returns the sentence that tells the user why this process stops. */
  public static String explanation(StateFolder folder) {
    return "Job %s was taken over from another node, or its state folder was deleted, so this process has stopped working on it."
        .formatted(folder.job());
  }

  /** Returns whether this process has taken the folder and has not released it. */
  public static boolean isInstalled(StateFolder folder) {
    return INSTALLED.containsKey(folder.path());
  }

  static boolean excludesThisProcess(StateFolder folder) {
    FolderFence fence = INSTALLED.get(folder.path());
    return fence != null && fence.replaced.getAsBoolean();
  }

  @Override
  public void close() {
    INSTALLED.remove(folder, this);
  }
}
