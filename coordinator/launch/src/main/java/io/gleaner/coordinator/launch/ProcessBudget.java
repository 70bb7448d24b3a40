package io.gleaner.coordinator.launch;

import io.gleaner.failure.GleanerException;
import io.gleaner.process.ProcessLimit;
import java.util.function.Consumer;

/**
 * Fits the local workers of a run into the system's limit on processes and threads. A single worker
 * does that itself, but several share the limit, and each would take all the room that it finds.
 */
public final class ProcessBudget {
  /** Room for the embedded Redis and for the threads that the coordinator has yet to start. */
  private static final int RESERVED = 48;

  /** Room for the threads of a worker's JVM and for its guard. */
  private static final int PER_WORKER = 40;

  /** The additional threads that a worker needs if it runs in its own JVM. */
  private static final int OWN_JVM = 20;

  private ProcessBudget() {}

  /**
   * Throws a configuration error if there is no room to run even one item. Commands would then fail
   * when they fork, and the run itself could hang for lack of a thread.
   *
   * @param inProcess whether the only worker runs inside this JVM
   */
  public static void requireRoom(boolean inProcess) {
    int needed = RESERVED + ProcessLimit.PER_COMMAND + (inProcess ? 0 : OWN_JVM);
    requireRoom(needed, ProcessLimit.roomOfUser(needed), ProcessLimit.roomOfControlGroup());
  }

  static void requireRoom(int needed, long byUser, long byGroup) {
    long missing = needed - Math.min(byUser, byGroup);
    GleanerException.refuseIf(
        missing > 0,
        "The limit on processes %s leaves too little room to run an item. It also counts threads. Raise it by at least %s, or end other programs."
            .formatted(limitName(byUser, byGroup), missing));
  }

  private static String limitName(long byUser, long byGroup) {
    return byUser <= byGroup ? "(ulimit -u)" : "of this container or service (pids.max)";
  }

  /** Returns the plan if it fits, or else warns and returns the largest one that does. */
  public static SlotPlan fit(SlotPlan wanted, Consumer<String> warning) {
    if (wanted.workers() == 1) {
      return wanted;
    }
    long byUser = ProcessLimit.roomOfUser(needs(wanted.workers(), wanted.slots()));
    long byGroup = ProcessLimit.roomOfControlGroup();
    SlotPlan plan = within(wanted, Math.min(byUser, byGroup));
    // A plan that grows on demand asks for as many slots as are possible, not for a number.
    if (plan.slots() < wanted.slots() && !wanted.onDemand()) {
      warning.accept(
          "running only %s items at once instead of %s, because of the limit on processes %s. Raise it to run more."
              .formatted(plan.slots(), wanted.slots(), limitName(byUser, byGroup)));
    }
    return plan;
  }

  /**
   * Returns the plan with the most slots, at least one, that needs no more than {@code room}
   * processes. No worker gets more slots than the largest worker of the wanted plan has.
   */
  static SlotPlan within(SlotPlan wanted, long room) {
    if (needs(wanted.workers(), wanted.slots()) <= room) {
      return wanted;
    }
    SlotPlan best = new SlotPlan(1, 1, wanted.onDemand(), wanted.maxPerWorker());
    for (int workers = 1; workers <= wanted.workers(); workers++) {
      long affordable = (room - needs(workers, 0)) / ProcessLimit.PER_COMMAND;
      long slots = Math.min(affordable, (long) workers * wanted.size(0));
      if (slots > best.slots()) {
        best =
            new SlotPlan(
                workers,
                (int) Math.min(slots, wanted.slots()),
                wanted.onDemand(),
                wanted.maxPerWorker());
      }
    }
    return best;
  }

  private static long needs(int workers, int slots) {
    return RESERVED + (long) PER_WORKER * workers + (long) ProcessLimit.PER_COMMAND * slots;
  }
}
