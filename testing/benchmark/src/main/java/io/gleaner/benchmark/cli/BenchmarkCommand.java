package io.gleaner.benchmark.cli;

import io.gleaner.benchmark.contender.Contenders;
import io.gleaner.benchmark.contender.Site;
import io.gleaner.benchmark.measure.MachineLoad;
import io.gleaner.benchmark.measure.Measure;
import io.gleaner.benchmark.process.MachineClock;
import io.gleaner.benchmark.report.BenchmarkReport;
import io.gleaner.benchmark.report.Facts;
import io.gleaner.benchmark.report.Race;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the races and writes the report. */
@Command(
    name = "testing/bench",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures Gleaner side by side with its peers, on a RabbitMQ and a Redis of its own, and"
          + " writes a report.",
      "Without options it measures all but the curves, which takes some forty minutes. A peer that"
          + " is not there is skipped, and the report says so."
    })
final class BenchmarkCommand implements Callable<Integer> {
  private static final int REPETITIONS = 5;
  private static final int OF_CURVES = 2;

  @Mixin private final Site site = new Site();

  @Option(
      names = "--measure",
      split = ",",
      description =
          "Only these, separated by commas: ${COMPLETION-CANDIDATES}. The other sections of an existing report are kept.")
  private @Nullable List<Measure> chosen;

  @Option(
      names = "--curves",
      description =
          "Only the curves, over the time that items take and the numbers of items and of workers.")
  private boolean curves;

  @Option(
      names = "--repetitions",
      description = "Of each contender, taking turns (5; 2 of curves; 1 if quick).")
  private @Nullable Integer repetitions;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Where the report goes; standard output without it.")
  private @Nullable Path report;

  @Option(names = "--commit", required = true, hidden = true)
  private String commit = "";

  @Option(names = "--versions", required = true, hidden = true)
  private String versions = "";

  @Option(names = "--embedded-versions", required = true, hidden = true)
  private String embeddedVersions = "";

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    Path before = site.before().orElse(site.gleaner());
    if (!Files.isExecutable(before)) {
      String why =
          before + " is not there. Build that checkout: mvn package -DskipTests -P'!strict'";
      throw new ParameterException(spec.commandLine(), why);
    }
    if (repetitions != null && repetitions < 1) {
      throw new ParameterException(spec.commandLine(), "--repetitions must be at least 1.");
    }
    Racing racing = new Racing(site, BenchmarkCommand::say);
    MachineClock clock = MachineClock.start(site.servers());
    String page = report != null && Files.exists(report) ? Files.readString(report) : "";
    List<Race> races = new ArrayList<>();
    boolean whole = true;
    for (Measure measure : measures()) {
      MachineClock sectionClock = MachineClock.start(site.servers());
      Race race = racing.race(measure, repetitions(measure));
      races.add(race);
      whole &= race.entries().stream().allMatch(each -> notFailed(each.absent()));
      page =
          chosen == null
              ? BenchmarkReport.of(facts(races, clock.load()), races)
              : BenchmarkReport.withSection(page, facts(List.of(race), sectionClock.load()), race);
      // Write after each measure, so that a later failure loses nothing.
      if (report != null) {
        Files.writeString(report, page);
      }
    }
    if (report == null) {
      System.out.write(page.getBytes(StandardCharsets.UTF_8));
      System.out.flush();
    }
    return whole ? 0 : 1;
  }

  private List<Measure> measures() {
    return chosen != null
        ? chosen
        : Stream.of(Measure.values()).filter(each -> each.curve() == curves).toList();
  }

  private int repetitions(Measure measure) {
    if (repetitions != null) {
      return repetitions;
    }
    return site.quick() ? 1 : measure.curve() ? OF_CURVES : REPETITIONS;
  }

  private static boolean notFailed(@Nullable String absent) {
    return absent == null || absent.startsWith("skipped");
  }

  /** Returns when, how and on what the races were measured. */
  private List<String> facts(List<Race> races, MachineLoad load) throws IOException {
    Measure first = races.get(0).measure();
    String selection =
        chosen != null
            ? " --measure " + first.name().toLowerCase(Locale.ROOT)
            : curves ? " --curves" : "";
    String how =
        "%s, `testing/bench%s --repetitions %s%s"
            .formatted(
                commit,
                selection,
                repetitions(first),
                site.quick() ? " --quick`: a tenth of the sizes" : "`");
    boolean embedded = races.stream().allMatch(race -> race.measure().embedded());
    // SSH hosts may be containers on this machine, whose work cannot be told from other load.
    MachineLoad others = first == Measure.SSH ? new MachineLoad(0) : load;
    List<String> facts =
        new ArrayList<>(Facts.now(how, embedded ? embeddedVersions : versions, others));
    for (Race race : races) {
      Contenders.note(race.measure(), site).ifPresent(facts::add);
    }
    return facts;
  }

  private static void say(String sentence) {
    System.err.println(
        LocalTime.now(Clock.systemUTC()).truncatedTo(ChronoUnit.SECONDS) + " " + sentence);
  }
}
