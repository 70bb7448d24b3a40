package io.gleaner.worker.runtime;

import static io.gleaner.worker.runtime.Agenda.MILLI;
import static io.gleaner.worker.runtime.Agenda.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.Phase;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.retry.RetryPolicy;
import io.gleaner.worker.runtime.SimulatedHandler.Pipelining;
import io.gleaner.worker.runtime.SimulatedHandler.Work;
import io.gleaner.worker.runtime.SimulatedJob.Scenario;
import io.gleaner.worker.state.WorkerEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs whole Jobs with the real state machine and slots, on a simulated clock. {@link SimulatedJob}
 * and {@link WorkerChecks} check every start and every report. The variable GLEANER_TEST_SCHEDULES
 * takes a number of seeds, or a range such as 7-7.
 *
 * <p>Each seed chooses the workers, the items, the kind of handler, and whether hints are lost. It
 * then applies random controls and cuts of the network. The test checks these rules:
 *
 * <ul>
 *   <li>Each outcome is reported once, and no item runs again after its success unless a worker was
 *       cut off.
 *   <li>No item starts without a valid lease or while the slots are held. After a control, items
 *       start only for as long as its news may take to reach the worker.
 *   <li>No attempt is stopped because of another item.
 *   <li>No slot is idle for three seconds while an item could start. This is not checked under a
 *       rate, after a cut, without hints, or while a handler has items that it cannot give back.
 * </ul>
 */
class SchedulerSimulationTest {
  private static final int BUSY = 75;
  private static final int FATAL = 77;
  private static final String RULES = "75=Wait:2s 77=FailJob";
  private static final int LARGE_OUTPUT_BYTES = 300_000;

  static IntStream seeds() {
    boolean soak = !System.getenv().getOrDefault("GLEANER_TEST_SOAK", "").isEmpty();
    String[] ends =
        System.getenv().getOrDefault("GLEANER_TEST_SCHEDULES", soak ? "2000" : "60").split("-", -1);
    return IntStream.rangeClosed(
        ends.length == 1 ? 1 : Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aRandomJobKeepsEveryRule(int seed) {
    RandomJob random = new RandomJob(seed);

    random.job.runToEnd();

    LedgerState end = random.job.server.state();
    assertThat(end.phase).isEqualTo(random.hasFailedTheJob ? Phase.FAILED : Phase.COMPLETE);
    if (!random.hasFailedTheJob) {
      assertThat(end.dead.keySet()).isEqualTo(end.cancelled);
    }
  }

  @ParameterizedTest
  @EnumSource
  void anOutageCostsNoAttemptAndAboutOneCallForEachSlotAndPause(Pipelining pipelining) {
    List<Long> refused = new ArrayList<>();
    SimulatedJob[] job = new SimulatedJob[1];
    LongFunction<Work> work =
        index -> {
          long now = job[0].agenda.now();
          boolean isDown = now > 2 * SECOND && now < 11 * SECOND;
          if (isDown) {
            refused.add(index);
          }
          return new Work(2 * MILLI, isDown ? BUSY : 0, 0);
        };
    job[0] = new SimulatedJob(near(20_000, pipelining), spec(512, 1, 0, RULES), work);
    job[0].addWorker(4);
    job[0].addWorker(4);

    job[0].runToEnd();

    assertThat(job[0].server.state().done).hasSize(20_000);
    assertThat(refused).hasSizeBetween(5, 5 * 8);
  }

  @Test
  void aWaitRuleThatNoItemUsesCostsNoTime() {
    assertThat(microsFor(spec(512, 1, 0, RULES))).isEqualTo(microsFor(spec(512, 1, 0, "")));
  }

  private static long microsFor(LedgerSpec spec) {
    SimulatedJob job =
        new SimulatedJob(near(10_000, Pipelining.NONE), spec, index -> new Work(2 * MILLI, 0, 0));
    job.addWorker(32);
    job.runToEnd();
    return job.agenda.now();
  }

  @Test
  void thousandsOfWaitingRetriesHoldUpNoUntriedItem() {
    Set<Long> tried = new HashSet<>();
    long[] lastFirstAttempt = {0};
    SimulatedJob[] job = new SimulatedJob[1];
    LongFunction<Work> work =
        index -> {
          boolean isFirst = tried.add(index);
          lastFirstAttempt[0] = isFirst ? job[0].agenda.now() : lastFirstAttempt[0];
          return new Work(MILLI, isFirst && index % 4 > 0 ? 1 : 0, 0);
        };
    job[0] = new SimulatedJob(near(8_000, Pipelining.NONE), spec(512, 2, 60_000, ""), work);
    job[0].addWorker(8);

    job[0].runToEnd();

    assertThat(job[0].server.state().retries).isEqualTo(6_000);
    assertThat(lastFirstAttempt[0]).isLessThan(10 * SECOND);
  }

  @Test
  void aNewRateNeitherStallsTheJobNorUnpacksItsQueue() {
    List<Long> starts = new ArrayList<>();
    SimulatedJob[] job = new SimulatedJob[1];
    LongFunction<Work> work =
        index -> {
          starts.add(job[0].agenda.now());
          return new Work(2 * MILLI, 0, 0);
        };
    Scenario rabbit =
        new Scenario(
            20_000, Pipelining.NONE, 200, /* losesHints= */ false, /* unpacksToFront= */ false);
    LedgerSpec spec = spec(512, 1, 0, "");
    job[0] = new SimulatedJob(rabbit, spec, work);
    job[0].addWorker(8);
    long lead = job[0].lead;
    job[0].agenda.after(
        SECOND, () -> job[0].send(new LedgerRequest.Amend(lead, spec.withStepMicros(2 * MILLI))));
    job[0].agenda.after(11 * SECOND, () -> job[0].send(new LedgerRequest.Amend(lead, spec)));

    job[0].runToEnd();

    for (long from = 2 * SECOND + 100 * MILLI; from < 11 * SECOND; from += SECOND) {
      long begin = from;
      assertThat(starts.stream().filter(at -> at >= begin && at < begin + SECOND).count())
          .isBetween(450L, 510L);
    }
    assertThat(job[0].queue.unpacked()).isLessThan(4 * 512);
  }

  private static Scenario near(int items, Pipelining pipelining) {
    return new Scenario(
        items, pipelining, 200, /* losesHints= */ false, /* unpacksToFront= */ true);
  }

  private static LedgerSpec spec(int chunk, int attempts, long delayMillis, String rules) {
    RetryPolicy retry =
        new RetryPolicy(attempts, delayMillis, delayMillis, FailurePolicy.parse(rules));
    return new LedgerSpec("", 15_000, retry, -1, Integer.MAX_VALUE, -1, -1, false, chunk, 0);
  }

  /** A Job with random items, workers and controls. */
  private static final class RandomJob {
    private final Random random;
    private final SimulatedJob job;
    private final int chunk;
    private final long usualMicros;
    private final double slowShare;
    private final double failingShare;
    private final int slowFrom;
    private final int largeFrom;
    private final Set<Long> failedOnce = new HashSet<>();
    private long busyUntil;
    private long busyItem = -1;
    private boolean failsTheJob;
    private boolean hasFailedTheJob;

    RandomJob(int seed) {
      random = new Random(seed * 0x9E3779B97F4A7C15L);
      chunk = oneOf(8, 32, 128, 512);
      usualMicros = oneOf(50, 2_000, 10_000, 60_000);
      slowShare = oneOf(0.0, 0.0, 0.01);
      failingShare = oneOf(0.0, 0.0, 0.05);
      int items = 3 * chunk + 100 + random.nextInt(800);
      slowFrom = oneOf(items, random.nextInt(items));
      largeFrom = oneOf(items, items, random.nextInt(items));
      Scenario scenario =
          new Scenario(
              items,
              oneOf(Pipelining.values()),
              oneOf(100, 2_000),
              random.nextInt(4) == 0,
              random.nextBoolean());
      job = new SimulatedJob(scenario, spec(chunk, 1_000, 300, oneOf("", RULES)), this::work);
      int slots = 0;
      for (int i = random.nextInt(3); i >= 0; i--) {
        slots += job.addWorker(oneOf(1, 2, 4, 8, 32)).size();
      }
      long expectedMicros = items * Math.max(usualMicros, 300) / slots;
      for (int i = random.nextInt(5); i > 0; i--) {
        job.agenda.after(20 * MILLI + (long) (random.nextDouble() * expectedMicros), this::control);
      }
    }

    private Work work(long index) {
      long micros = (long) (usualMicros * (0.5 + random.nextDouble()));
      if (random.nextDouble() < slowShare || (index >= slowFrom && index < slowFrom + 12)) {
        micros = oneOf(200 * MILLI, 700 * MILLI, 5 * SECOND);
      }
      int exitCode = 0;
      if (failsTheJob) {
        exitCode = FATAL;
        hasFailedTheJob = true;
      } else if (hasRules()
          && job.agenda.now() < busyUntil
          && (busyItem < 0 || busyItem == index)) {
        exitCode = BUSY;
      } else if (random.nextDouble() < failingShare && failedOnce.add(index)) {
        exitCode = 1;
      }
      boolean isLarge = index >= largeFrom && index < largeFrom + 40;
      return new Work(micros, exitCode, isLarge ? LARGE_OUTPUT_BYTES : 4);
    }

    private void control() {
      SimulatedWorker worker = job.workers.get(random.nextInt(job.workers.size()));
      long duration = oneOf(100 * MILLI, 3 * SECOND, 20 * SECOND);
      switch (random.nextInt(9)) {
        case 0 -> worker.post(new WorkerEvent.Resized(oneOf(1, 3, 16)));
        case 1 -> {
          worker.post(new WorkerEvent.StopAsked(oneOf(0, 10_000)));
          job.addWorker(4);
        }
        case 2 -> job.cancel(Math.max(0, job.firstRunningItem()) + oneOf(0, 5, chunk));
        case 3 -> drainFor(duration);
        case 4 -> {
          amend(job.server.state().spec.withStepMicros(5 * MILLI));
          job.agenda.after(duration, () -> amend(job.server.state().spec.withStepMicros(0)));
        }
        case 5 -> amend(spec(chunk, 1_000, 300, RULES));
        case 6 -> worker.cutFor(duration);
        case 7 -> failsTheJob |= random.nextBoolean() && hasRules();
        default -> {
          busyUntil = job.agenda.now() + duration;
          busyItem = oneOf(-1L, job.firstRunningItem() + 5);
        }
      }
    }

    private boolean hasRules() {
      return job.server.state().spec.retry().failures().pauses();
    }

    /**
     * Suspends the Job once its running items have ended, and later resumes it with new workers.
     */
    private void drainFor(long duration) {
      job.send(new LedgerRequest.Drain(job.lead));
      job.agenda.after(
          duration,
          () -> {
            job.send(new LedgerRequest.Suspend(job.lead, false));
            job.addWorker(4);
          });
    }

    private void amend(LedgerSpec spec) {
      job.send(new LedgerRequest.Amend(job.lead, spec));
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
      return choices[random.nextInt(choices.length)];
    }
  }
}
