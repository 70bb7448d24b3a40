package io.gleaner.worker.handler.posix;

import java.util.ArrayList;
import java.util.List;

/** A change that posix_spawn(3) makes to a child's file descriptors. */
sealed interface FileAction {
  /** The first descriptor after standard input, output and error. */
  int FIRST_AFTER_STANDARD = 3;

  record Duplicate(int from, int to) implements FileAction {}

  record Close(int descriptor) implements FileAction {}

  /** Closes this descriptor and all higher ones. */
  record CloseFrom(int descriptor) implements FileAction {}

  /**
   * Returns the actions that close all descriptors above 2 except these, which must be in ascending
   * order. There is no action for a range, and closing each number below a high descriptor would
   * take hundreds of system calls. The kept ones therefore move down while the rest are closed.
   */
  static List<FileAction> keepingOnly(List<Integer> kept) {
    List<FileAction> actions = new ArrayList<>();
    List<FileAction> wayBack = new ArrayList<>();
    int low = FIRST_AFTER_STANDARD;
    for (int descriptor : kept) {
      if (descriptor != low) {
        actions.add(new Duplicate(descriptor, low));
        // The highest descriptor is moved back first, because its temporary number may be the
        // original number of a lower one.
        wayBack.addAll(0, List.of(new Duplicate(low, descriptor), new Close(low)));
      }
      low++;
    }
    actions.add(new CloseFrom(low));
    actions.addAll(wayBack);
    return actions;
  }
}
