package io.gleaner.worker.handler.container;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Remembers the folders that a stream handler's items have needed, so that its next container lasts
 * for more items. Thread-safe.
 */
final class ItemFolders {
  private static final int MAX_REMEMBERED = 64;

  private final Set<Path> recent = new LinkedHashSet<>();

  /** Adds an item's folders, and returns what to mount for it and for the items before it. */
  synchronized List<Path> with(List<Path> needed) {
    needed.forEach(recent::remove);
    recent.addAll(needed);
    Mounts all = new Mounts(Path.of("/"), new TopLinks());
    recent.stream().filter(Files::exists).forEach(all::mount);
    all.joinNeighbours();
    List<Path> joined = all.paths();
    recent.retainAll(Set.copyOf(joined));
    recent.addAll(joined);
    recent.stream()
        .limit(Math.max(0, recent.size() - MAX_REMEMBERED))
        .toList()
        .forEach(recent::remove);
    return joined;
  }
}
