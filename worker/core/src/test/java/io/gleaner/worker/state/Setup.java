package io.gleaner.worker.state;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One case for the model checker: a Job, its workers and the faults that may happen.
 *
 * @param items the number of items in the input
 * @param workers the number of concurrent workers
 * @param slots how many items a worker runs at once
 * @param fillers the number of fillers, which all have the same input
 * @param filled true if the Job is sealed before any worker registers, which saves many states
 * @param relaunch true if a worker that exits is replaced while the Job is active
 * @param maxAttempts the limit on each item's attempts
 * @param deadline the Job's active deadline, or 0 for none; a lease lasts {@link Model#LEASE}
 * @param alike true to merge states that differ only in the numbering of items. This skips some
 *     orders of claims, because a worker prefers the lower index
 * @param depth the maximum number of moves in a trace, or 0 for no limit
 * @param ahead how many items a worker prefetches
 * @param slowDisk true if barriers are so slow that slots do not wait for them
 * @param distant true if workers hold spares and overlap their exchanges
 * @param speculate true if idle workers start backup attempts
 * @param chunk the number of items in a chunk, or 0 for no chunks
 * @param step the minimum time between two starts, or 0 for no rate limit
 * @param finds how many new items the first item finds
 * @param sizes the sizes of workers and items, or null if the Job has no backlog
 * @param embedded true if requeued and unpacked items are delivered first, as by the embedded queue
 * @param faults how often each fault may happen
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
    boolean distant,
    boolean speculate,
    int chunk,
    long step,
    int finds,
    LeaseTerms leases,
    @Nullable ModelSizes sizes,
    boolean embedded,
    Map<ModelFault, Integer> faults) {
  /** Returns a case with a sealed Job and two workers that have one slot each. */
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

  Setup farAway() {
    return with(it -> it.distant = true);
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

  /** Lets leases grow longer than the settling period that follows a restart of Redis. */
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

  /** Returns the number of items, including those that will be found. */
  long all() {
    return items + finds;
  }

  private Setup with(Consumer<Draft> change) {
    Draft draft = new Draft(this);
    change.accept(draft);
    return draft.setup(items, faults);
  }

  /** A mutable copy of a case. */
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
    private boolean distant;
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
      distant = from.distant;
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
          distant,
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
    text.append(distant ? ", far away" : "");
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
