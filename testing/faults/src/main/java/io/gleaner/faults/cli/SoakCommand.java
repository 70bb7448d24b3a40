package io.gleaner.faults.cli;

import io.gleaner.faults.process.ProcFs;
import io.gleaner.faults.report.SoakReport;
import io.gleaner.faults.run.RunOutcome;
import io.gleaner.faults.run.Soak;
import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.ContainerBackend;
import io.gleaner.faults.servers.Fsync;
import io.gleaner.faults.servers.NativeBackend;
import io.gleaner.faults.servers.SshHosts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs Jobs under faults for a given time, checks each, and writes a report. */
@Command(
    name = "soak",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    showDefaultValues = true,
    description = "Runs Jobs on real servers under a seeded schedule of faults, and checks each.",
    footer = {
      "",
      "With --person: people at terminals, with options of their own (--person --help).",
      "Exit codes: 0 no violation, 1 a violation or an error, 2 usage."
    })
final class SoakCommand implements Callable<Integer> {
  /**
   * The soak gives up after this many consecutive runs that could not be judged, because the
   * servers are then assumed to be broken.
   */
  private static final int HOPELESS = 3;

  enum BackendKind {
    NATIVE,
    CONTAINERS
  }

  @Mixin private final SoakOptions general = new SoakOptions();

  @Option(names = "--items", description = "How many items a Job has.")
  private int items = 200;

  @Option(names = "--lease-millis", description = "The lease of the Jobs.")
  private long leaseMillis = 3_000;

  @Option(names = "--backend", description = "native (installed here) or containers (by docker).")
  private BackendKind kind = BackendKind.NATIVE;

  @Option(names = "--rabbitmq-image", description = "The broker's image.")
  private String rabbitImage = "rabbitmq:4.3-management";

  @Option(names = "--redis-image", description = "The ledger's image.")
  private String redisImage = "redis:8";

  @Option(names = "--appendfsync", description = "When Redis syncs: always or everysec.")
  private Fsync fsync = Fsync.ALWAYS;

  @Option(
      names = "--ssh",
      description = "Run the workers on SSH test hosts, which crash and are cut off.")
  private boolean ssh;

  @Option(
      names = "--long-items",
      description = "Mix long and short items, let leases grow, and inject long outages.")
  private boolean longItems;

  @Override
  public Integer call() throws IOException {
    if (!ProcFs.available()) {
      System.err.println("soak: needs /proc, to see processes as they are");
      return 2;
    }
    if (ssh && SshHosts.missing().isPresent()) {
      System.err.println("soak: " + SshHosts.missing().orElseThrow());
      return 2;
    }
    Path folder = general.folder();
    List<RunOutcome> outcomes = new ArrayList<>();
    Backend backend =
        kind == BackendKind.NATIVE
            ? NativeBackend.create(fsync)
            : ContainerBackend.create(rabbitImage, redisImage, fsync);
    // On Ctrl-C or SIGTERM, the hook waits until the current run has stopped its processes.
    SoakStop interruption = new SoakStop();
    Runtime.getRuntime().addShutdownHook(interruption.hook());
    try (backend;
        SshHosts hosts = ssh ? new SshHosts() : null) {
      backend.start();
      if (hosts != null) {
        hosts.start();
      }
      Soak soak =
          new Soak(
              general.gleaner(),
              backend,
              hosts,
              general.seed(),
              items,
              leaseMillis,
              folder,
              interruption::asked);
      SoakFactsFinder facts =
          new SoakFactsFinder(
              List.of(backend.broker().version(), backend.ledger().version()),
              general.gleaner(),
              command(),
              leaseMillis);
      general.begin();
      for (int run = general.first(); goesOn(run, outcomes, interruption); run++) {
        RunOutcome outcome = judged(soak, run);
        outcomes.add(outcome);
        System.out.println(RunLine.of(outcome));
        general.report(SoakReport.of(facts.facts(), outcomes));
      }
    } catch (CancellationException e) {
      System.err.println("soak: " + e.getMessage());
      return 1;
    } finally {
      interruption.over();
    }
    return outcomes.stream().allMatch(outcome -> outcome.violations().isEmpty()) ? 0 : 1;
  }

  /** Performs one run. An error becomes a failed outcome, so that the soak continues. */
  private RunOutcome judged(Soak soak, int run) {
    try {
      return longItems ? soak.runWithLongItems(run) : soak.run(run);
    } catch (CancellationException e) {
      throw e;
    } catch (RuntimeException e) {
      return RunOutcome.failed(run, e, soak.folder());
    }
  }

  private boolean goesOn(int run, List<RunOutcome> outcomes, SoakStop interruption) {
    int last = outcomes.size();
    boolean hopeless =
        last >= HOPELESS
            && outcomes.subList(last - HOPELESS, last).stream().noneMatch(RunOutcome::judged);
    return general.beginsWith(run) && !hopeless && !interruption.asked();
  }

  private String command() {
    String servers =
        kind == BackendKind.NATIVE
            ? "--backend native"
            : "--backend containers --rabbitmq-image %s --redis-image %s"
                .formatted(rabbitImage, redisImage);
    return "testing/soak --minutes %d --seed %d --items %d --lease-millis %d --appendfsync %s %s"
        .formatted(
            general.minutes(),
            general.seed(),
            items,
            leaseMillis,
            fsync.name().toLowerCase(Locale.ROOT),
            servers + (ssh ? " --ssh" : "") + (longItems ? " --long-items" : ""));
  }
}
