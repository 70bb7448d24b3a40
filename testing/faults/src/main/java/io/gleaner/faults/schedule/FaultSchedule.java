package io.gleaner.faults.schedule;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Computes the faults of each run of a soak, as a pure function of the soak's seed. */
public final class FaultSchedule {
  /** The maximum number of faults in one run. */
  public static final int FAULTS_A_RUN = 14;

  /**
   * Each run advances the deck by this many faults. A run often ends before its last faults are
   * injected, so the next run begins with those.
   */
  private static final int STEP = 9;

  private static final int SHORTEST_GAP = 300;
  private static final int LONGEST_GAP = 1_500;
  private static final double OVERLAPPING = 0.2;

  private FaultSchedule() {}

  /** Derives a run's own seed from the soak's seed. */
  public static long seedOf(long seed, int run) {
    return new Random(seed * 1_000_003 + run).nextLong();
  }

  /**
   * Returns the faults of a run.
   *
   * @param run the run's number in the soak, from 0
   * @param kinds the number of kinds of fault
   */
  public static List<Planned> of(long seed, int run, int kinds) {
    Deck deck = new Deck(seed, kinds);
    for (int i = 0; i < run * STEP; i++) {
      deck.next();
    }
    Random random = new Random(seedOf(seed, run));
    List<Planned> planned = new ArrayList<>();
    for (int i = 0; i < FAULTS_A_RUN; i++) {
      planned.add(
          new Planned(
              deck.next(),
              random.nextInt(SHORTEST_GAP, LONGEST_GAP),
              random.nextDouble(),
              random.nextDouble() < OVERLAPPING,
              random.nextLong()));
    }
    return planned;
  }
}
