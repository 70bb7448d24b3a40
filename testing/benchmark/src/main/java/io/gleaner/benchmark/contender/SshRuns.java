package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Column;
import io.gleaner.benchmark.measure.Goal;
import io.gleaner.benchmark.measure.Sample;
import io.gleaner.benchmark.process.InstalledPrograms;
import io.gleaner.benchmark.process.Running;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Whole runs on SSH hosts, and the time until a host gives its first result. */
final class SshRuns {
  private static final double NANOS_PER_MILLI = 1e6;
  private static final Pattern NANOS = Pattern.compile("first result after ([0-9]+) ns");

  /** The start of a script in which $0 is Gleaner, and $1 and $2 are the hosts. */
  private static final String GLEANER = "env -u GLEANER_BROKER -u GLEANER_LEDGER \"$0\" run ";

  private final Site site;
  private final Optional<String> noHosts;
  private boolean hostsAreKnown;

  SshRuns(Site site) {
    this.site = site;
    this.noHosts =
        site.sshHosts().size() == 2
            ? Optional.empty()
            : Optional.of("--ssh-hosts does not name two hosts");
  }

  List<Contender> all() {
    String items = "seq " + site.some(1_000) + " | ";
    return List.of(
        whole("Gleaner, run --ssh", noHosts, items + GLEANER + "--ssh \"2/$1,2/$2\" -- true"),
        whole(
                "parallel -M -S",
                noHosts.or(() -> InstalledPrograms.missing("parallel")),
                items + "parallel -M -S \"2/$1,2/$2\" true")
            .goal(Column.RUN, Goal.Kind.RATIO_AT_MOST, 0.2),
        firstResult("Gleaner, a known host", "$1", /* known= */ true),
        firstResult("Gleaner, a new host with Java", "$2", /* known= */ false),
        firstResult("Gleaner, a new host without Java", "$1", /* known= */ false));
  }

  private Contender whole(String name, Optional<String> missing, String script) {
    return new Contender(
        name,
        missing,
        () -> {
          installOnce();
          long began = System.nanoTime();
          run(script);
          return Sample.of(Column.RUN, (System.nanoTime() - began) / NANOS_PER_MILLI);
        });
  }

  private Contender firstResult(String name, String host, boolean known) {
    return new Contender(
        name,
        noHosts,
        () -> {
          installOnce();
          String folder = "gleaner-bench-" + UUID.randomUUID();
          String output =
              run(
                  "began=$(date +%s%N); "
                      + GLEANER
                      + "--ssh \"%s\" %s -- echo ::: 1"
                          .formatted(host, known ? "" : "--remote-dir " + folder)
                      + " | { read -r _ && echo first result after $(($(date +%s%N) - began)) ns && cat; }"
                      + (known ? "" : " && ssh \"%s\" rm -r %s".formatted(host, folder)));
          Matcher nanos = NANOS.matcher(output);
          if (!nanos.find()) {
            throw new IllegalStateException("There was no result: " + output);
          }
          return Sample.of(Column.FIRST_RESULT, Long.parseLong(nanos.group(1)) / NANOS_PER_MILLI);
        });
  }

  private void installOnce() throws InterruptedException {
    if (!hostsAreKnown) {
      // The first run on a host installs Gleaner, and the second archives its classes.
      for (int round = 0; round < 2; round++) {
        run("for host; do " + GLEANER + "--ssh \"$host\" -- true ::: 1 || exit; done");
      }
      hostsAreKnown = true;
    }
  }

  private String run(String script) throws InterruptedException {
    List<String> hosts = site.sshHosts();
    List<String> command =
        List.of("sh", "-c", script, site.gleaner().toString(), hosts.get(0), hosts.get(1));
    try (Running running = site.start("ssh", command)) {
      running.await();
      return running.output();
    }
  }
}
