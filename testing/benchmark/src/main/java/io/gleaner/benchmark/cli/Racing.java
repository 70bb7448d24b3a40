package io.gleaner.benchmark.cli;

import io.gleaner.benchmark.contender.Contender;
import io.gleaner.benchmark.contender.Contenders;
import io.gleaner.benchmark.contender.Site;
import io.gleaner.benchmark.measure.Measure;
import io.gleaner.benchmark.measure.Sample;
import io.gleaner.benchmark.report.Entry;
import io.gleaner.benchmark.report.Race;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lets the contenders take turns. One that fails is out, and the others go on. */
final class Racing {
  private final Site site;
  private final Consumer<String> say;

  Racing(Site site, Consumer<String> say) {
    this.site = site;
    this.say = say;
  }

  Race race(Measure measure, int repetitions) throws Exception {
    List<Lane> lanes = Contenders.of(measure, site).stream().map(Lane::new).toList();
    for (int repetition = 0; repetition < repetitions; repetition++) {
      for (Lane lane : lanes) {
        if (lane.absent == null && repetition < lane.contender.most()) {
          lane.turn(lane.contender.work().isEmpty() ? measure.title() : lane.contender.work());
        }
      }
    }
    return new Race(measure, lanes.stream().map(Lane::entry).toList());
  }

  /** A contender with what came of it so far. */
  private final class Lane {
    private final Contender contender;
    private final List<Sample> samples = new ArrayList<>();
    private @Nullable String absent;

    Lane(Contender contender) {
      this.contender = contender;
      this.absent = contender.missing().map(why -> "skipped: " + why).orElse(null);
    }

    void turn(String race) throws InterruptedException {
      String who = race + ": " + contender.name() + ": ";
      try {
        Sample sample = contender.turn().run();
        samples.add(sample);
        say.accept(
            who
                + sample.figures().entrySet().stream()
                    .map(each -> each.getKey().show(each.getValue()) + " " + each.getKey().title())
                    .collect(Collectors.joining(", ")));
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception e) {
        say.accept(who + "failed: " + e.getMessage());
        absent = "failed: " + String.valueOf(e.getMessage()).lines().findFirst().orElse("");
      }
    }

    Entry entry() {
      return new Entry(contender.name(), contender.goals(), samples, absent, contender.work());
    }
  }
}
