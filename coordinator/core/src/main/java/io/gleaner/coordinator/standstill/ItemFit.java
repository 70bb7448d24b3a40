package io.gleaner.coordinator.standstill;

import static io.gleaner.resources.ItemResources.count;

import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds the waiting items that are too large for every worker, and says why. */
public final class ItemFit {
  private ItemFit() {}

  /**
   * Returns a clause for each such item of a snapshot, by index. It is empty if there is no worker.
   *
   * @param possible the capacities of workers that could be started, beside those that run
   */
  public static SortedMap<Long, String> reasons(Backlog backlog, List<Size> possible) {
    List<Size> workers = new ArrayList<>(backlog.workers().values());
    workers.addAll(possible);
    SortedMap<Long, String> reasons = new TreeMap<>();
    for (Backlog.Waiting item : backlog.next()) {
      Size size = item.stated();
      if (!workers.isEmpty() && workers.stream().noneMatch(size::fitsIn)) {
        reasons.put(item.index(), reason(size, workers.stream().reduce(Size.NONE, Size::max)));
      }
    }
    return reasons;
  }

  private static String reason(Size item, Size most) {
    String tooMuch = "fits on no worker: it needs %s, and the most that one has is %s";
    if (item.milliGpus() > most.milliGpus()) {
      return tooMuch.formatted(count(item.milliGpus(), "GPU"), count(most.milliGpus(), "GPU"));
    }
    if (item.memoryBytes() > most.memoryBytes()) {
      String needed = MemorySize.text(item.memoryBytes());
      String offered = MemorySize.text(most.memoryBytes());
      return tooMuch.formatted(
          needed + " of memory", offered.equals(needed) ? "less than that" : offered);
    }
    if (item.milliCpus() > most.milliCpus()) {
      return tooMuch.formatted(count(item.milliCpus(), "CPU"), count(most.milliCpus(), "CPU"));
    }
    return "fits on no worker: none has %s together".formatted(ItemResources.describe(item));
  }
}
