package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.contender.UnevenList.Host;
import io.gleaner.benchmark.measure.Measure;
import io.gleaner.benchmark.measure.Timing;
import io.gleaner.benchmark.process.InstalledPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Runs of items that differ in their durations and needs. Each repetition has another list. */
final class UnevenRuns {

  private static final Host MACHINE = new Host(16, 64);
  private static final Host LARGE = new Host(12, 48);
  private static final Host SMALL = new Host(4, 8);
  private static final String OWN_NEEDS =
      "--item-cpus {cpus} --item-memory {memory} --longest-first {seconds}";
  private static final String LARGEST_NEEDS =
      "--item-cpus %s --item-memory %sG".formatted(UnevenList.MAX_CPUS, UnevenList.MAX_GIB);
  private static final String SORT_LONGEST_FIRST =
      "{ read -r header; echo \"$header\"; LC_ALL=C sort -rn; }";

  private final Site site;
  private final SshRuns ssh;
  private final int items;
  private final List<UnevenList> lists = new ArrayList<>();
  private final List<Path> tables = new ArrayList<>();

  UnevenRuns(Site site) throws IOException {
    this.site = site;
    this.ssh = new SshRuns(site);
    this.items = site.size(200);
    for (int seed = 1; seed <= Measure.UNEVEN_SEEDS; seed++) {
      UnevenList list = UnevenList.generate(seed, items);
      lists.add(list);
      tables.add(Files.write(site.folder().resolve("uneven-" + seed + ".csv"), list.table()));
    }
  }

  List<Workload> all() {
    String local = "--worker-cpus %s --worker-memory %sG".formatted(MACHINE.cpus(), MACHINE.gib());
    // Both hosts get the same command, so it looks at the host's name.
    String remote =
        "--ssh \"$1,$2\" --setup \"case \\$(uname -n) in $(ssh -n \"$1\" uname -n)) %s;; *) %s;; esac\""
            .formatted(export(LARGE), export(SMALL));
    return List.of(
        workload("on one machine", List.of(MACHINE), local, "-j" + MACHINE.slotsForLargest()),
        workload(
            "on two SSH hosts",
            List.of(LARGE, SMALL),
            remote,
            "-M -S \"%s/$1\"".formatted(LARGE.slotsForLargest())));
  }

  private static String export(Host host) {
    return "export GLEANER_WORKER_CPUS=%s GLEANER_WORKER_MEMORY=%sG"
        .formatted(host.cpus(), host.gib());
  }

  private Workload workload(
      String where, List<Host> hosts, String options, String parallelOptions) {
    boolean isRemote = hosts.size() > 1;
    Optional<String> missing = isRemote ? ssh.noHosts() : Optional.empty();
    String gleaner = "\"$GLEANER_PROGRAM\" run --csv - " + options + " %s -- sleep {seconds}";
    String parallel =
        "%s | parallel --header : --colsep , %s sleep {seconds}"
            .formatted(SORT_LONGEST_FIRST, parallelOptions);
    Iterator<UnevenList> simulated = lists.iterator();
    OverlappingRuns peers = new OverlappingRuns();
    return Workload.of(
        items,
        "uneven items " + where,
        site.checkouts().stream()
            .map(each -> {
              Callable<Timing> runs =
                  runs(gleaner.formatted(OWN_NEEDS), each, new OverlappingRuns());
              return new Contender(
                  each.name(),
                  missing,
                  () -> {
                    if (isRemote) {
                      ssh.installOnce(each);
                    }
                    return runs.call();
                  });
            }),
        new Contender(
            "a simulated longest-first schedule",
            missing,
            () -> new Timing(simulated.next().simulatedSeconds(hosts), /* stopped= */ false)),
        new Contender(
            "Gleaner in input order, sized for the largest",
            missing,
            runs(gleaner.formatted(LARGEST_NEEDS), site.current(), peers)),
        new Contender(
            "GNU parallel, longest first, sized for the largest",
            missing.or(() -> InstalledPrograms.missing("parallel")),
            runs(parallel, site.current(), peers)));
  }

  /** Returns what gives the time of a command line for one list after another. */
  private Callable<Timing> runs(String line, Checkout checkout, OverlappingRuns together) {
    Iterator<Callable<Timing>> runs =
        tables.stream()
            .map(table ->
                together.add(() -> new Script(line, table, List.of()).time(site, checkout)))
            .toList()
            .iterator();
    return () -> runs.next().call();
  }
}
