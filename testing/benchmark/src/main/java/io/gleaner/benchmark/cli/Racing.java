package io.gleaner.benchmark.cli;

import io.gleaner.benchmark.contender.Contender;
import io.gleaner.benchmark.contender.Workload;
import io.gleaner.benchmark.measure.MachineLoad;
import io.gleaner.benchmark.measure.Timing;
import io.gleaner.benchmark.process.MachineClock;
import io.gleaner.benchmark.report.Entry;
import io.gleaner.benchmark.report.Race;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Runs the contenders of a measure in turns. If one fails, the others continue without it. */
final class Racing {
  private final int repetitions;
  private MachineLoad load = MachineLoad.NONE;
  private boolean failed;

  Racing(int repetitions) {
    this.repetitions = repetitions;
  }

  Race race(Workload workload) throws InterruptedException {
    List<Lane> lanes = workload.contenders().stream().map(Lane::new).toList();
    for (int repetition = 0; repetition < repetitions; repetition++) {
      for (Lane lane : lanes) {
        if (lane.absent == null && (repetition == 0 || !lane.contender.once())) {
          lane.run(workload.description());
        }
      }
    }
    return new Race(
        workload.description(), lanes.stream().map(Lane::entry).toList(), workload.isRate());
  }

  /** Returns the load that other programs put on the machine during the runs so far. */
  MachineLoad load() {
    return load;
  }

  /** Returns true if a contender has failed. One that is not installed is only skipped. */
  boolean failed() {
    return failed;
  }

  /** A contender and its results so far. */
  private final class Lane {
    private final Contender contender;
    private final List<Timing> timings = new ArrayList<>();
    private @Nullable String absent;

    Lane(Contender contender) {
      this.contender = contender;
      this.absent = contender.missing().map(why -> "skipped: " + why).orElse(null);
    }

    void run(String work) throws InterruptedException {
      String prefix = work + ": " + contender.name() + ": ";
      try {
        MachineClock clock = new MachineClock();
        Timing timing = contender.run().call();
        timings.add(timing);
        // The CPU time of killed processes is not credited to us, and would look like other load.
        if (!timing.stopped()) {
          load = load.plus(clock.load());
        }
        System.err.printf(Locale.ROOT, "%s%.4f s%n", prefix, timing.seconds());
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception e) {
        System.err.println(prefix + "failed: " + e.getMessage());
        absent = "failed: " + String.valueOf(e.getMessage()).lines().findFirst().orElse("");
        failed = true;
      }
    }

    Entry entry() {
      return new Entry(contender.name(), timings, absent);
    }
  }
}
