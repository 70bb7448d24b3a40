package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Timing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Runs that bring a conda environment to an SSH host, against doing that by hand. */
final class SoftwareRuns {
  /** The folder on the host that has the environment of the runs by hand, and Gleaner's files. */
  private static final String FOLDER = "gleaner-bench-software";

  private static final String RUN = "\"$GLEANER_PROGRAM\" run --ssh \"$2\" --remote-dir " + FOLDER;
  private static final String ITEM =
      " -- python3 -c 'import os, sys; print(os.path.isdir(sys.prefix + \"/conda-meta\"))' ::: 1";
  private static final String INSTALLED =
      RUN + " --setup 'PATH=$HOME/%s/env/bin:$PATH'".formatted(FOLDER) + ITEM;

  private final Site site;
  private final String withSoftware;
  private final String byHand;
  private final Optional<String> missing;
  private final Set<Checkout> installed = new HashSet<>();

  SoftwareRuns(Site site) {
    String environment = site.condaEnvironment().map(Path::toString).orElse("");
    this.site = site;
    this.withSoftware = RUN + " --software '" + environment + "'" + ITEM;
    this.byHand =
        """
        '%1$s/bin/conda-pack' -q -f --n-threads=-1 -p '%1$s' -o env.tar.gz && scp -q env.tar.gz "$2:%2$s/" &&
        ssh "$2" 'mkdir %2$s/env && cd %2$s/env && tar -xzf ../env.tar.gz && bin/python bin/conda-unpack' &&
        """
                .formatted(environment, FOLDER)
            + INSTALLED;
    this.missing =
        environment.isEmpty()
            ? Optional.of("--conda-environment is not given")
            : new SshRuns(site).noHosts();
  }

  /** The second workload uses the copies that the first has left on the host. */
  List<Workload> all() {
    return List.of(
        Workload.of(
            1,
            "item, first run",
            site.gleaners(missing, each -> timeWithout("*/prepared", withSoftware, each)),
            new Contender(
                "`conda-pack`, `scp` and `tar`",
                missing,
                () -> timeWithout("env", byHand, site.current()))),
        Workload.of(
            1,
            "item, second run",
            site.gleaners(missing, each -> checked(withSoftware).time(site, each)),
            site.peer("already installed", missing, checked(INSTALLED))));
  }

  /** Times a line after removing a copy of the environment from the host. */
  private Timing timeWithout(String copy, String line, Checkout checkout)
      throws IOException, InterruptedException {
    // The first run on a host installs Gleaner, and the second archives its classes.
    String before =
        (RUN + " -- true ::: 1 && ").repeat(installed.add(checkout) ? 2 : 0)
            + "ssh \"$2\" 'rm -rf %s/%s; sync'".formatted(FOLDER, copy);
    new Script(before, Script.NO_INPUT, List.of()).time(site, checkout);
    return checked(line).time(site, checkout);
  }

  private static Script checked(String line) {
    return new Script(line, Script.NO_INPUT, List.of("True"));
  }
}
