package io.gleaner.worker.state;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What an exploration starts from.
 *
 * @param items how many items the Job has
 * @param workers how many workers there are at once
 * @param slots how many items a worker runs at once
 * @param fillers how many fillers fill the Job, all with the same input
 * @param filled whether everything is filled and sealed before the first worker registers: far
 *     fewer states than when filling and draining overlap
 * @param relaunch whether another worker is started for one that has left while the Job is open
 * @param maxAttempts of an item
 * @param deadline the Job's active deadline, 0 for none; a lease is 15
 * @param alike whether items are taken for interchangeable: states that differ only in which item
 *     is which are one. A worker claims the lower index first where it can choose, so this leaves
 *     out the other choice
 * @param depth how many moves deep, 0 for all
 * @param ahead how many items a worker takes beyond those that run
 * @param slowDisk whether slots do not wait for barriers, as where Redis syncs once a second
 * @param speculate whether idle workers start stragglers a second time
 * @param chunk how many items a chunk has, 0 for none
 * @param step how long it is from one start to the next, 0 for a Job without a rate
 * @param finds how many more items the first one finds
 * @param sizes the sizes of workers and items, or null if the Job has no backlog
 * @param embedded whether the queue delivers requeued and unpacked items first, as the embedded one
 *     does
 * @param faults how often each may happen
 */
record Setup(
    long items,
    int workers,
    int slots,
    int fillers,
    boolean filled,
    boolean relaunch,
    int maxAttempts,
    long deadline,
    boolean alike,
    int depth,
    int ahead,
    boolean slowDisk,
    boolean speculate,
    int chunk,
    long step,
    int finds,
    LeaseTerms leases,
    @Nullable ModelSizes sizes,
    boolean embedded,
    Map<ModelFault, Integer> faults) {
  /** Two workers of one slot, one filler, filled before. */
  static Setup of(long items, ModelFault... kinds) {
    Map<ModelFault, Integer> faults = new EnumMap<>(ModelFault.class);
    for (ModelFault kind : kinds) {
      faults.merge(kind, 1, Integer::sum);
    }
    return new Setup(
        items,
        2,
        1,
        1,
        true,
        false,
        9,
        0,
        false,
        0,
        0,
        false,
        false,
        0,
        0,
        0,
        LeaseTerms.FIXED,
        null,
        false,
        faults);
  }

  Setup overlapping() {
    return with(it -> it.filled = false);
  }

  Setup workers(int number) {
    return with(it -> it.workers = number);
  }

  Setup slots(int number) {
    return with(it -> it.slots = number);
  }

  Setup fillers(int number) {
    return with(it -> it.fillers = number);
  }

  Setup relaunching() {
    return with(it -> it.relaunch = true);
  }

  Setup attempts(int most) {
    return with(it -> it.maxAttempts = most);
  }

  Setup deadline(long time) {
    return with(it -> it.deadline = time);
  }

  Setup itemsAlike() {
    return with(it -> it.alike = true);
  }

  Setup deep(int moves) {
    return with(it -> it.depth = moves);
  }

  Setup oneIn(long time) {
    return with(it -> it.step = time);
  }

  Setup ahead(int number) {
    return with(it -> it.ahead = number);
  }

  Setup onSlowDisk() {
    return with(it -> it.slowDisk = true);
  }

  Setup speculating() {
    return with(it -> it.speculate = true);
  }

  Setup inChunksOf(int number) {
    return with(it -> it.chunk = number);
  }

  Setup finding(int number) {
    return with(it -> it.finds = number);
  }

  /** Lets leases grow beyond what settling waits out. */
  Setup growing() {
    return with(it -> it.leases = new LeaseTerms(Model.MAX_LEASE, leases.expiry()));
  }

  /** Makes the workers pause their handlers when a lease expires, as local ones do. */
  Setup pausing() {
    return with(it -> it.leases = new LeaseTerms(leases.maxMillis(), LeaseTerms.Expiry.PAUSE));
  }

  /**
   * Gives the items these units of CPUs and memory, of which the first worker has 2 and the second
   * 1.
   */
  Setup needing(int... units) {
    return sized(new ModelSizes(ModelSizes.units(2, 1), ModelSizes.units(units), 0));
  }

  Setup sized(ModelSizes given) {
    return with(it -> it.sizes = given);
  }

  /**
   * Returns this case for each kind of queue, or once if it has too few items to tell them apart.
   */
  Stream<Setup> onBothQueues() {
    return items == 1 ? Stream.of(this) : Stream.of(this, with(it -> it.embedded = true));
  }

  /** How many items the Job has in the end. */
  long all() {
    return items + finds;
  }

  private Setup with(Consumer<Draft> change) {
    Draft draft = new Draft(this);
    change.accept(draft);
    return draft.setup(items, faults);
  }

  /** What of it can be changed. */
  private static final class Draft {
    private int workers;
    private int slots;
    private int fillers;
    private boolean filled;
    private boolean relaunch;
    private int maxAttempts;
    private long deadline;
    private boolean alike;
    private int depth;
    private int ahead;
    private boolean slowDisk;
    private boolean speculate;
    private int chunk;
    private long step;
    private int finds;
    private LeaseTerms leases;
    private @Nullable ModelSizes sizes;
    private boolean embedded;

    private Draft(Setup from) {
      workers = from.workers;
      slots = from.slots;
      fillers = from.fillers;
      filled = from.filled;
      relaunch = from.relaunch;
      maxAttempts = from.maxAttempts;
      deadline = from.deadline;
      alike = from.alike;
      depth = from.depth;
      ahead = from.ahead;
      slowDisk = from.slowDisk;
      speculate = from.speculate;
      chunk = from.chunk;
      step = from.step;
      finds = from.finds;
      leases = from.leases;
      sizes = from.sizes;
      embedded = from.embedded;
    }

    private Setup setup(long items, Map<ModelFault, Integer> faults) {
      return new Setup(
          items,
          workers,
          slots,
          fillers,
          filled,
          relaunch,
          maxAttempts,
          deadline,
          alike,
          depth,
          ahead,
          slowDisk,
          speculate,
          chunk,
          step,
          finds,
          leases,
          sizes,
          embedded,
          faults);
    }
  }

  int times(ModelFault fault) {
    return faults.getOrDefault(fault, 0);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append(workers == 1 ? "1 worker" : workers + " workers");
    text.append(items == 1 ? ", 1 item" : ", " + items + " items");
    text.append(slots == 1 ? "" : ", " + slots + " slots");
    text.append(ahead == 0 ? "" : ", " + ahead + " ahead");
    text.append(slowDisk ? ", slow disk" : "");
    text.append(speculate ? ", speculating" : "");
    text.append(chunk == 0 ? "" : ", in chunks of " + chunk);
    text.append(step == 0 ? "" : ", a start in " + step);
    text.append(finds == 0 ? "" : ", finding " + finds);
    text.append(leases.maxMillis() == 0 ? "" : ", growing");
    text.append(leases.expiry() == LeaseTerms.Expiry.STOP ? "" : ", pausing");
    text.append(
        sizes == null
            ? ""
            : ", needing " + sizes.items().stream().map(size -> size.milliCpus() / 1_000).toList());
    text.append(embedded ? ", embedded queue" : "");
    text.append(fillers == 1 ? "" : ", " + fillers + " fillers");
    text.append(filled ? "" : ", overlapping").append(relaunch ? ", relaunching" : "");
    text.append(maxAttempts == 9 ? "" : ", attempts: " + maxAttempts);
    text.append(deadline == 0 ? "" : ", deadline: " + deadline);
    text.append(alike ? ", items interchangeable" : "");
    text.append(depth == 0 ? "" : ", at most " + depth + " moves");
    text.append(faults.isEmpty() ? ", no fault" : "; faults " + faults);
    return text.toString();
  }
}
