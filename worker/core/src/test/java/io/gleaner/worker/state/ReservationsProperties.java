package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Size;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.BacklogEntry;
import io.gleaner.ledger.Grant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random Jobs on unequal workers, with the real state machines and the model of the ledger.
 * Each Job has some mixed items and then a long stream of small ones.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReservationsProperties {
  private static final int MIXED = 12;
  private static final int ITEMS = 150;
  private static final int SLOTS = 6;
  private static final long LONGEST = 4 * Model.GRID;

  /** Returns the seeds of the Jobs. {@link ReservationsFaultIT} runs more of them. */
  LongStream seeds() {
    return LongStream.of(0);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void withoutACoordinatorEveryItemThatFitsSomewhereStarts(long seed) {
    Run run = new Run(seed);
    run.finish();
    assertThat(run.world.ledger.done).containsExactlyElementsOf(run.fitting);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void laterItemsDelayAnItemByAtMostOneOfTheirDurations(long seed) {
    Run run = new Run(seed);
    run.model.ask(run.world, "u", run.sizes.feed(ITEMS));
    long earlierEnded = run.world.now;
    run.finish();
    for (long index : run.fitting) {
      long start = run.starts[(int) index];
      assertThat(start).as("the start of item %s", index).isBetween(0L, earlierEnded + LONGEST);
      earlierEnded = Math.max(earlierEnded, start + run.durations[(int) index]);
    }
  }

  /** One Job. It checks the capacities after each event, and the use of room before time passes. */
  private static final class Run {
    private final Random random;
    private final ModelSizes sizes;
    private final List<Long> fitting;
    private final long[] durations;
    private final long[] starts = new long[ITEMS];
    private final Model model;
    private final World world;

    Run(long seed) {
      random = new Random(seed * 0x9E3779B97F4A7C15L);
      List<Size> workers =
          Stream.generate(() -> size(random, 3)).limit(2 + random.nextInt(2)).toList();
      List<Size> items = new ArrayList<>(Collections.nCopies(ITEMS, new Size(1_000, 1, 0)));
      for (int i = 0; i < MIXED; i++) {
        items.set(i, i % 4 == 3 ? workers.get(random.nextInt(workers.size())) : size(random, 1));
      }
      sizes = new ModelSizes(workers, items, MIXED);
      fitting =
          LongStream.range(0, ITEMS)
              .filter(index -> workers.stream().anyMatch(items.get((int) index)::fitsIn))
              .boxed()
              .toList();
      durations =
          random
              .longs(ITEMS, 1, LONGEST / Model.GRID + 1)
              .map(steps -> steps * Model.GRID)
              .toArray();
      Arrays.fill(starts, -1);
      model = Model.whole(Setup.of(ITEMS).workers(workers.size()).slots(SLOTS).sized(sizes));
      world = model.start();
    }

    private static Size size(Random random, int least) {
      return new Size(
          1_000L * random.nextInt(least, 6),
          random.nextInt(least, 9),
          random.nextInt(4) < least ? 1_000 : 0);
    }

    void finish() {
      while (world.ledger.done.size() < fitting.size() && world.now <= ITEMS * LONGEST) {
        for (List<Runnable> events = events(); !events.isEmpty(); events = events()) {
          events.get(random.nextInt(events.size())).run();
          sizes.check(world);
          assertThat(world.asked).as("requests at one moment").isLessThan(1_000);
        }
        ProtocolInvariants.check(model, world);
        assertThat(world.violation).isNull();
        IntStream.range(0, world.workers.length).forEach(this::assertNoRoomIsWasted);
        model.passTime(world);
      }
    }

    /** Notes the starts of new handlers, and returns what can happen now. */
    private List<Runnable> events() {
      List<Runnable> events = new ArrayList<>();
      for (int i = 0; i < world.workers.length; i++) {
        int w = i;
        ModelWorker worker = world.workers[w];
        if (worker.running() && !worker.wire().isEmpty()) {
          events.add(() -> model.answer(world, w));
        }
        if (!world.ready.isEmpty() && worker.laneWithCredit() != 0) {
          events.add(() -> model.deliver(world, w, worker.laneWithCredit()));
        }
        for (Grant grant : worker.handlers().keySet()) {
          int index = (int) grant.index();
          if (starts[index] < 0) {
            starts[index] = world.now;
          } else if (world.now >= starts[index] + durations[index]) {
            events.add(() -> model.endHandler(world, w, grant, AttemptOutcome.Kind.DONE));
          }
        }
      }
      return events;
    }

    /**
     * A worker may leave room that an item could use only while it makes room for an earlier one.
     */
    private void assertNoRoomIsWasted(int w) {
      ModelWorker worker = world.workers[w];
      List<BacklogEntry> waiting =
          world.ledger.backlog.values().stream()
              .filter(entry -> starts[(int) entry.item().index()] < 0)
              .sorted(Comparator.comparingLong(BacklogEntry::rank))
              .toList();
      for (BacklogEntry entry : waiting) {
        boolean fits =
            worker.handlers().size() < SLOTS
                && sizes.inUse(worker).plus(entry.needs().size()).fitsIn(sizes.workers().get(w));
        assertThat(fits).as("%s has idle room for %s", worker.id(), entry).isFalse();
        BacklogEntry.Awaited awaited = world.ledger.awaited.get(entry.item().index());
        if (awaited != null && awaited.worker().equals(worker.id())) {
          return;
        }
      }
    }
  }
}
