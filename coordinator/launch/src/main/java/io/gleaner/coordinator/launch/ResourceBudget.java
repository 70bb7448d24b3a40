package io.gleaner.coordinator.launch;

import io.gleaner.resources.Capacity;
import io.gleaner.settings.HandlerSettings;
import java.util.Map;
import java.util.function.Consumer;

/** Fits the local workers of a run into this machine's CPUs, memory and GPUs. */
public final class ResourceBudget {
  private ResourceBudget() {}

  /**
   * Returns the plan for items whose needs may be stated. Throws a configuration error if not even
   * one item fits.
   *
   * @param chosen whether the user chose the wanted plan. If so, it is only ever reduced, with a
   *     warning. Otherwise it is replaced by a plan for as many items as fit.
   * @param countsItems whether the plan may put any number of items into one worker
   */
  public static SlotPlan fit(
      SlotPlan wanted,
      boolean chosen,
      boolean countsItems,
      HandlerSettings handler,
      Map<String, String> env,
      Consumer<String> warning) {
    if (!handler.resources().isStated()) {
      return wanted;
    }
    Capacity capacity = Capacity.of(handler.resources(), env);
    if (handler.hasItemSizes() && (!chosen || wanted.onDemand())) {
      return forItemSizes(capacity, chosen, countsItems, handler);
    }
    // A plan that grows on demand asks for as many slots as are possible, not for a number.
    int slots =
        chosen
            ? capacity.fit(wanted.slots(), wanted.onDemand() ? text -> {} : warning)
            : capacity.defaultSlots(SlotPlan.MAX_PARALLELISM);
    return countsItems
        ? SlotPlan.ofSlots(slots, handler, wanted.onDemand())
        : new SlotPlan(-Math.floorDiv(-slots, handler.concurrency()), slots, false);
  }

  /**
   * Plans a single worker if possible, because each worker takes items for the whole machine, and
   * those of a second one would wait for room.
   *
   * @param unlimited whether the user has asked for as many items at once as possible
   */
  private static SlotPlan forItemSizes(
      Capacity capacity, boolean unlimited, boolean countsItems, HandlerSettings handler) {
    if (!countsItems) {
      int workers = handler.concurrency() > 1 ? 1 : capacity.defaultSlots(capacity.processors());
      return SlotPlan.ofWorkers(workers, handler);
    }
    int max = SlotPlan.ofSlots(1, handler, /* onDemand= */ false).maxPerWorker();
    int slots = unlimited ? capacity.fit(max, fewer -> {}) : capacity.defaultSlots(max);
    return SlotPlan.ofSlots(slots, handler, /* onDemand= */ false);
  }
}
