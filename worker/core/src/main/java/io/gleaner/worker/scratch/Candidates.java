package io.gleaner.worker.scratch;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * New files in a folder that several slots share. A running item may yet remove them, so one counts
 * as left only if it outlives all attempts that ran when it was seen. Not thread-safe.
 */
final class Candidates {
  /** Limits the files that are checked after each attempt. */
  private static final int MAX_FILES = 256;

  private final List<Path> files;
  private final Set<Integer> slots;

  Candidates(List<Path> seen, Set<Integer> busySlots) {
    files = new ArrayList<>(seen.subList(0, Math.min(seen.size(), MAX_FILES)));
    slots = new HashSet<>(busySlots);
  }

  /** Notes that a slot is between two attempts. */
  void ended(int slot, Predicate<Path> isInput) {
    if (slots.remove(slot)) {
      files.removeIf(file -> !Files.exists(file) || isInput.test(file));
    }
  }

  boolean isEmpty() {
    return files.isEmpty();
  }

  /** Returns a file that has been left, if that is certain. */
  Optional<Path> left() {
    return slots.isEmpty() ? files.stream().findFirst() : Optional.empty();
  }
}
