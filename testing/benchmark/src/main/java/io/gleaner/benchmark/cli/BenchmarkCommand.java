package io.gleaner.benchmark.cli;

import io.gleaner.benchmark.contender.Checkout;
import io.gleaner.benchmark.contender.Contenders;
import io.gleaner.benchmark.contender.ManyWorkers;
import io.gleaner.benchmark.contender.QuietRun;
import io.gleaner.benchmark.contender.Site;
import io.gleaner.benchmark.contender.SubmittedJobs;
import io.gleaner.benchmark.contender.Workload;
import io.gleaner.benchmark.measure.CrowdFigures;
import io.gleaner.benchmark.measure.MachineLoad;
import io.gleaner.benchmark.measure.Measure;
import io.gleaner.benchmark.report.BenchmarkReport;
import io.gleaner.benchmark.report.Facts;
import io.gleaner.benchmark.report.Race;
import io.gleaner.benchmark.report.ServerTables;
import io.gleaner.benchmark.report.ThroughputPlot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the chosen measures and writes the report. */
@Command(
    name = "testing/bench",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures Gleaner side by side with its peers, and writes a report.",
      "A peer that is not installed is skipped, and the report says so."
    })
final class BenchmarkCommand implements Callable<Integer> {
  private static final int DEFAULT_REPETITIONS = 3;

  @Mixin private final Site site = new Site();

  @Option(
      names = "--measure",
      split = ",",
      paramLabel = "NAME",
      description = "Run only these measures, separated by commas: ${COMPLETION-CANDIDATES}.")
  private List<Measure> measures = List.of(Measure.values());

  @Option(
      names = "--work",
      paramLabel = "REGEX",
      description = "Run only the rows whose work contains this pattern.")
  private Pattern work = Pattern.compile("");

  @Option(
      names = "--peer",
      paramLabel = "REGEX",
      description = "Run only the peers whose name contains this pattern.")
  private Pattern peer = Pattern.compile("");

  @Option(
      names = "--repetitions",
      paramLabel = "N",
      description = "How often each program runs (" + DEFAULT_REPETITIONS + ").")
  private @Nullable Integer repetitions;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description =
          "Write the report to this file instead of standard output. Only the sections that were"
              + " measured are replaced.")
  private @Nullable Path report;

  @Option(names = "--commit", required = true, hidden = true)
  private String commit = "";

  @Option(names = "--versions", required = true, hidden = true)
  private String versions = "";

  @Option(names = "--server-versions", hidden = true)
  private String serverVersions = "No servers";

  @Spec private CommandSpec spec;

  private boolean failed;

  @Override
  public Integer call() throws Exception {
    if (repetitions() < 1) {
      throw new ParameterException(spec.commandLine(), "--repetitions must be at least 1.");
    }
    for (Checkout checkout : site.checkouts()) {
      prepare(checkout);
    }
    String page = report != null && Files.exists(report) ? Files.readString(report) : "";

    for (Measure measure : measures) {
      Racing racing = new Racing(measure.repetitions(repetitions()));
      String table = table(measure, racing);
      failed |= racing.failed();
      page = BenchmarkReport.withSection(page, measure, table, facts(measure, racing.load()));
      // Write after each measure, so that a later failure loses nothing.
      if (report != null) {
        Files.writeString(report, page);
      }
    }
    if (report == null) {
      System.out.write(page.getBytes(StandardCharsets.UTF_8));
      System.out.flush();
    }
    return failed ? 1 : 0;
  }

  /** Runs a measure and returns its figures. */
  private String table(Measure measure, Racing racing) throws Exception {
    if (measure.usesServers() && site.missingServers().isPresent()) {
      return "Skipped: " + site.missingServers().orElseThrow() + ".";
    }
    if (measure == Measure.WORKERS) {
      List<CrowdFigures> runs = new ManyWorkers(site).all();
      failed |= runs.stream().anyMatch(run -> run.afterKill().startsWith(CrowdFigures.FAILED));
      return tableWithPlot(runs);
    }
    if (measure == Measure.QUIET) {
      return ServerTables.quiet(
          QuietRun.commandsPerSecond(site, /* sizes= */ false),
          QuietRun.commandsPerSecond(site, /* sizes= */ true));
    }
    if (measure == Measure.CALLS) {
      return ServerTables.growth(new SubmittedJobs(site).calls());
    }
    List<Race> races = new ArrayList<>();
    for (Workload workload : Contenders.of(measure, site)) {
      if (work.matcher(workload.description()).find()) {
        races.add(racing.race(workload.withPeers(peer.asPredicate())));
      }
    }
    return BenchmarkReport.table(measure, races);
  }

  /** Returns the table of these runs, and writes their plot beside the report if that is a file. */
  private String tableWithPlot(List<CrowdFigures> runs) throws IOException {
    String table = ServerTables.workers(runs);
    if (report == null) {
      return table;
    }
    Files.writeString(report.resolveSibling(ThroughputPlot.FILE), ThroughputPlot.of(runs));
    return table + "\n\n![Throughput against workers](" + ThroughputPlot.FILE + ")";
  }

  /** Archives a version's classes, as an installation does, so that it starts as fast as there. */
  private void prepare(Checkout checkout) throws IOException, InterruptedException {
    Path program = checkout.program();
    if (!Files.isExecutable(program)) {
      throw new ParameterException(
          spec.commandLine(),
          program + " does not exist. Build that checkout: mvn package -DskipTests");
    }
    ProcessBuilder archive = new ProcessBuilder(program.toString(), "archive-classes").inheritIO();
    if (archive.start().waitFor() != 0) {
      throw new IOException(program + " archive-classes failed.");
    }
  }

  private int repetitions() {
    if (repetitions != null) {
      return repetitions;
    }
    return site.quick() ? 1 : DEFAULT_REPETITIONS;
  }

  /** Returns when, how and on which machine a measure was run. */
  private Facts facts(Measure measure, MachineLoad load) throws IOException {
    String how =
        "%s, `testing/bench --measure %s --repetitions %s%s"
            .formatted(
                commit,
                measure.name().toLowerCase(Locale.ROOT),
                measure == Measure.UNEVEN ? Measure.UNEVEN_SEEDS : repetitions(),
                site.quick() ? " --quick`: a tenth of the sizes" : "`");
    // The work of servers, and of hosts or a cluster on this machine, cannot be told from other
    // load.
    Facts facts =
        Facts.now(
            how,
            measure.usesServers() ? serverVersions : versions,
            measure.usesHosts() || measure.usesServers() || measure == Measure.KUBERNETES
                ? MachineLoad.NONE
                : load);
    return Contenders.note(measure, site).map(facts::with).orElse(facts);
  }
}
