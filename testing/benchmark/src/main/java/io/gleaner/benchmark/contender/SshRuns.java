package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Timing;
import io.gleaner.benchmark.process.InstalledPrograms;
import io.gleaner.benchmark.process.Running;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Whole runs on SSH hosts, and the time until a host gives its first result. */
final class SshRuns {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final Pattern NANOS = Pattern.compile("first result after ([0-9]+) ns");
  private static final String GLEANER = "\"$GLEANER_PROGRAM\" run ";
  private static final String WITHOUT_JAVA = "$1";
  private static final String WITH_JAVA = "$2";

  private final Site site;
  private final Optional<String> noHosts;
  private final Set<Checkout> installed = new HashSet<>();

  SshRuns(Site site) {
    this.site = site;
    this.noHosts =
        site.sshHosts().size() == 2
            ? Optional.empty()
            : Optional.of("--ssh-hosts does not name two hosts");
  }

  List<Workload> all() {
    return List.of(
        wholeRun(),
        firstResult("a known host", WITHOUT_JAVA, /* known= */ true),
        firstResult("a new host with Java", WITH_JAVA, /* known= */ false),
        firstResult("a new host without Java", WITHOUT_JAVA, /* known= */ false));
  }

  private Workload wholeRun() {
    int items = site.size(1_000);
    String list = "seq " + items + " | ";
    Script gleaner = silent(list + GLEANER + "--ssh \"2/$1,2/$2\" -- true");
    return Workload.of(
        items,
        "× `true` on two hosts, 2 at once on each",
        site.gleaners(
            noHosts,
            each -> {
              installOnce(each);
              return gleaner.time(site, each);
            }),
        site.peer(
            "`parallel -M -S`",
            noHosts.or(() -> InstalledPrograms.missing("parallel")),
            silent(list + "parallel -M -S \"2/$1,2/$2\" true")));
  }

  private Workload firstResult(String description, String host, boolean known) {
    return Workload.of(
        1,
        "item on " + description,
        site.gleaners(noHosts, each -> timeFirstResult(each, host, known)));
  }

  private Timing timeFirstResult(Checkout checkout, String host, boolean known)
      throws IOException, InterruptedException {
    installOnce(checkout);
    String folder = "gleaner-bench-" + UUID.randomUUID();
    String line =
        "began=$(date +%s%N); "
            + GLEANER
            + "--ssh \"%s\" %s -- echo ::: 1".formatted(host, known ? "" : "--remote-dir " + folder)
            + " | { read -r _ && echo first result after $(($(date +%s%N) - began)) ns && cat; }"
            + (known ? "" : " && ssh \"%s\" rm -r %s".formatted(host, folder));
    try (Running running = site.start(checkout, line, Script.NO_INPUT)) {
      running.await();
      Matcher nanos = NANOS.matcher(running.output());
      if (!nanos.find()) {
        throw running.failed("it printed no result");
      }
      return new Timing(Long.parseLong(nanos.group(1)) / NANOS_PER_SECOND, /* stopped= */ false);
    }
  }

  Optional<String> noHosts() {
    return noHosts;
  }

  void installOnce(Checkout checkout) throws IOException, InterruptedException {
    if (installed.add(checkout)) {
      // The first run on a host installs Gleaner, and the second archives its classes.
      String twice = "for host in \"$@\" \"$@\"; do %s --ssh \"$host\" -- true ::: 1 || exit; done";
      silent(twice.formatted(GLEANER)).time(site, checkout);
    }
  }

  private static Script silent(String line) {
    return new Script(line, Script.NO_INPUT, List.of());
  }
}
