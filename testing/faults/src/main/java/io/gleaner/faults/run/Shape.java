package io.gleaner.faults.run;

import io.gleaner.faults.evidence.Fates;
import io.gleaner.faults.evidence.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The parameters of a Job under faults.
 *
 * @param items the number of items in the input
 * @param leaseMillis the Job's lease
 * @param launched the number of workers that the coordinator launches
 * @param lone the number of workers that the harness starts itself
 * @param concurrency how many items each worker runs at once
 * @param sparse whether there are only a few, mostly long items, so that a worker is usually idle
 *     and can take over an item at once
 * @param brief whether there are many, mostly short items, which are sent in small chunks
 * @param speculates whether idle workers start backup attempts of the longest-running items
 * @param sized whether each item states its CPUs, so that workers take items from the backlog
 * @param finds whether some items add new items to the Job
 * @param deaths what happens to items that always fail, if there are any
 * @param workload whether some items run for many leases
 */
public record Shape(
    int items,
    long leaseMillis,
    int launched,
    int lone,
    int concurrency,
    boolean sparse,
    boolean brief,
    boolean speculates,
    boolean sized,
    boolean finds,
    Deaths deaths,
    Workload workload) {
  /** The exit code with which a handler fails its item without further attempts. */
  static final int HOPELESS_EXIT = 42;

  /** How long a Job may take, in addition to its work, before it counts as stuck. */
  private static final long PATIENCE_MILLIS = 60_000;

  private static final int LONG_EVERY = 12;
  private static final int VERY_LONG_EVERY = 16;
  private static final int LAST_ONES = 6;

  /**
   * The length of the cycle of runs. Its even runs are ordinary, sparse, and with items that always
   * fail; its odd runs are brief.
   */
  private static final int TURN = 6;

  /** Runs whose numbers differ by this much are alike, except for how they handle dead letters. */
  static final int PERIOD = 2 * TURN;

  /** A brief run has this many times more items. */
  private static final int BRIEF_TIMES = 8;

  /**
   * In a brief run, one in this many items has an ordinary duration, which interrupts batching for
   * a while.
   */
  private static final int USUAL_EVERY = 400;

  private static final int SUICIDE_AT = 50;

  /** How long starting a brief item's handler may take on a busy machine. */
  private static final long BRIEF_MILLIS = 100;

  /** So high that faults never use up an item's attempts. */
  private static final int MANY_ATTEMPTS = 100;

  /** Low enough that a failing item soon uses them up, yet more than faults take from one item. */
  private static final int FEW_ATTEMPTS = 8;

  /** The item that always kills its worker. In a brief run, it is in the middle of a chunk. */
  private static final int DEADLY_INDEX = 20;

  private static final int DOOMED_EVERY = 40;
  private static final int WORKERS = 2;

  /** In a run whose items add new ones, one in this many items does so. */
  private static final int FINDER_EVERY = 10;

  private static final int FINDER_AT = 7;

  /** The number of items that handler.sh adds for each such item. */
  private static final int FOUND_EACH = 2;

  /**
   * Returns the parameters of a run.
   *
   * @param run the run's number in the soak
   * @param seed the run's own seed
   * @param items the number of items of an ordinary run
   */
  public static Shape of(int run, long seed, int items, long leaseMillis) {
    boolean brief = run % 2 == 1;
    boolean sparse = run % TURN == 2;
    boolean deadly = brief ? run % 4 == 1 : run % TURN == 4;
    Deaths deaths = deadly ? Deaths.ofTurn(run / 4) : Deaths.NONE;
    // Backup attempts need idle workers, so only sparse runs have them.
    boolean speculates = run % PERIOD == 2;
    boolean sized = !brief && run % PERIOD >= TURN;
    int concurrency = sparse ? 2 : 1 + new Random(seed).nextInt(2);
    if (deaths != Deaths.NONE) {
      // An item that kills its worker every time would use up its neighbour's attempts.
      concurrency = 1;
    }
    // These items fill most slots, but leave some idle as the run goes on.
    int few = 2 * WORKERS * concurrency + 2;
    int many = brief ? BRIEF_TIMES * items : items;
    return new Shape(
        sparse ? few : many,
        leaseMillis,
        WORKERS,
        WORKERS,
        concurrency,
        sparse,
        brief,
        speculates,
        sized,
        !sparse && deaths == Deaths.NONE,
        deaths,
        Workload.SHORT);
  }

  /**
   * Returns the parameters of a run with long and short items, of which every third has
   * checkpoints. The harness starts no workers itself, because they would take over the items of a
   * paused run.
   */
  public static Shape withLongItems(int run, int items, long leaseMillis) {
    return new Shape(
        items,
        leaseMillis,
        WORKERS,
        /* lone= */ 0,
        /* concurrency= */ 3,
        /* sparse= */ false,
        /* brief= */ false,
        /* speculates= */ false,
        /* sized= */ run % 3 == 2,
        /* finds= */ false,
        Deaths.NONE,
        run % 3 == 1 ? Workload.CHECKPOINTED : Workload.MIXED);
  }

  /** Returns the Job's final number of items, including those that other items add. */
  int all() {
    long finders = IntStream.range(0, items).filter(this::isFinder).count();
    return items + FOUND_EACH * (int) finders;
  }

  /**
   * Returns the items that a fault may cancel. Cancelling an item that adds others would change the
   * total. If some items always fail, none may be cancelled, because the number of dead letters
   * decides the verdict.
   */
  List<Integer> cancellable() {
    return IntStream.range(0, all())
        .filter(index -> deaths == Deaths.NONE && (index >= items || !isFinder(index)))
        .boxed()
        .toList();
  }

  private boolean isFinder(int index) {
    return finds && index % FINDER_EVERY == FINDER_AT;
  }

  int maxAttempts() {
    return deaths == Deaths.NONE ? MANY_ATTEMPTS : FEW_ATTEMPTS;
  }

  /** Returns the items whose handlers fail until they are repaired. */
  Set<Integer> doomed() {
    return IntStream.range(0, items)
        .filter(index -> !doom(index).isEmpty())
        .boxed()
        .collect(Collectors.toSet());
  }

  Fates fates() {
    return deaths.fates(doomed());
  }

  /**
   * Returns how an item always fails: "deadly" kills its worker, "failing" uses up its attempts,
   * and "hopeless" fails at once. Returns an empty string for all other items.
   */
  private String doom(int index) {
    if (deaths == Deaths.NONE) {
      return "";
    }
    if (index == DEADLY_INDEX) {
      return "deadly";
    }
    return switch (index % (brief ? BRIEF_TIMES * DOOMED_EVERY : DOOMED_EVERY)) {
      case 15 -> "failing";
      case 25 -> "hopeless";
      default -> "";
    };
  }

  /** Returns the items. Each has a duration and a flavour, which tells handler.sh how to behave. */
  List<Item> list(long seed) {
    Random random = new Random(seed + 1);
    if (workload.leasesGrow()) {
      return IntStream.range(0, items).mapToObj(index -> longOrShort(index, random)).toList();
    }
    List<Item> list = new ArrayList<>();
    for (int index = 0; index < items; index++) {
      boolean usual = index % USUAL_EVERY == 0 || index % USUAL_EVERY == SUICIDE_AT;
      if (brief && !usual && doom(index).isEmpty()) {
        list.add(new Item(0, isFinder(index) ? "finder" : "brief"));
        continue;
      }
      // The last items are long, so that late faults occur while other workers are idle.
      boolean large = index % LONG_EVERY == LONG_EVERY - 1 || index >= items - LAST_ONES;
      long millis =
          large ? random.nextLong(leaseMillis, leaseMillis * 5 / 2) : random.nextLong(20, 300);
      list.add(new Item(millis, flavour(index, random)));
    }
    return list;
  }

  /**
   * Returns an item that ends before its lease grows, or one that may outlast the longest lease.
   */
  private Item longOrShort(int index, Random random) {
    long maxLease = Workload.MAX_LEASES * leaseMillis;
    return index % VERY_LONG_EVERY == 0
        ? new Item(random.nextLong(maxLease / 2, 2 * maxLease), "long")
        : new Item(random.nextLong(leaseMillis * 3 / 2), harmlessFlavour(random));
  }

  private String flavour(int index, Random random) {
    String doom = doom(index);
    if (!doom.isEmpty()) {
      return doom;
    }
    if (isFinder(index)) {
      return "finder";
    }
    boolean suicide =
        brief ? index % USUAL_EVERY == SUICIDE_AT : index % 97 == (sparse ? 3 : SUICIDE_AT);
    if (suicide) {
      return "suicide";
    }
    return harmlessFlavour(random);
  }

  private static String harmlessFlavour(Random random) {
    return switch (random.nextInt(12)) {
      case 0 -> "flaky";
      case 1, 2 -> "stubborn";
      case 3, 4 -> "wordy";
      case 5, 6, 7, 8, 9 -> "graceful";
      default -> "plain";
    };
  }

  /** Returns how long the Job may take to end after the last fault has healed. */
  long boundMillis(List<Item> list) {
    long work = list.stream().mapToLong(item -> Math.max(item.millis(), BRIEF_MILLIS)).sum();
    // The coordinator needs extra time to restart the workers that the deadly item kills.
    long deadly = deaths == Deaths.NONE ? 0 : PATIENCE_MILLIS;
    // The longest item may have to wait for a grown lease, and then start again.
    long restart = workload.leasesGrow() ? 3 * Workload.MAX_LEASES * leaseMillis : 0;
    return PATIENCE_MILLIS + deadly + restart + 2 * work / ((long) WORKERS * concurrency);
  }

  record Item(long millis, String flavour) {
    String line() {
      return String.format(Locale.ROOT, "%d.%03d %s", millis / 1000, millis % 1000, flavour);
    }
  }
}
