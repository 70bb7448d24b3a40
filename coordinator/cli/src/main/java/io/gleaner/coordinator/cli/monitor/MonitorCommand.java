package io.gleaner.coordinator.cli.monitor;

import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.PageOptions;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.submitted.SharedServers;
import io.gleaner.coordinator.watch.page.PageServer;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.metrics.MetricsServer;
import io.gleaner.notation.JobName;
import io.gleaner.options.MetricsOptions;
import io.gleaner.statefolder.StateFolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "monitor",
    description = {
      "Serve the web page and the metrics of all Jobs on the servers.",
      "It runs until it is interrupted, collects no results, and outlasts an outage of the servers. Without --ui or --metrics, it serves the page. The Redis user must be allowed to run SCAN, and in a Redis Cluster also CLUSTER NODES."
    },
    footer = {
      "  gleaner monitor",
      "  gleaner monitor --ui --metrics 9464",
    })
public final class MonitorCommand extends CommonOptions implements Runnable {
  private static final Duration LONGEST_STOP = Duration.ofSeconds(4);

  @Mixin private final MetricsOptions metrics = new MetricsOptions();
  @Mixin private final PageOptions page = new PageOptions();

  @Option(
      names = "--ui-key-file",
      paramLabel = "FILE",
      description =
          "Read the web page's access key from FILE. The key needs at least 16 characters, which may be letters, digits or any of ._~+/=-. With this option, the monitor neither stores nor prints the key. Default: a key that the monitor creates and stores.")
  private @Nullable Path keyFile;

  @Option(
      names = "--read-only",
      description = "Serve the page without buttons, and refuse every action on a Job.")
  private boolean isReadOnly;

  @Override
  public void run() {
    Endpoints endpoints =
        endpoints()
            .orElseThrow(
                refusal(
                    "The monitor needs configured servers: give --broker and --ledger, or set GLEANER_BROKER and GLEANER_LEDGER."));
    page.check();
    Optional<String> key = Optional.ofNullable(keyFile).map(PageOptions::readKey);
    boolean servesPage = page.wanted() || key.isPresent() || !metrics.given();
    StopSignal stop =
        Interruption.listen(context, LONGEST_STOP, () -> "the monitor has stopped.").quietly().stop;
    MonitorMetrics text = new MonitorMetrics();
    try (SharedServers servers = new SharedServers(endpoints, "monitor");
        Monitor monitor = new Monitor(servers, context)) {
      monitor.start();
      try (MetricsServer answering =
              metrics.serve(() -> text.of(monitor.snapshot(), System.currentTimeMillis()));
          MonitorPage source = new MonitorPage(monitor, servers, context, isReadOnly);
          PageServer serving = servesPage ? serve(source, key) : null) {
        context.say("the monitor runs until it is stopped. No Job depends on it.");
        while (stop.pause(Monitor.INTERVAL)) {
          monitor.refresh();
          source.closeLeftPages();
        }
      }
    }
  }

  private PageServer serve(MonitorPage source, Optional<String> key) {
    if (key.isPresent()) {
      return page.serve(source, key.get(), context);
    }
    Path own = StateFolder.root(context.env()).resolve("monitor");
    return page.serve(source, new StateFolder(new JobName("monitor"), own), context);
  }
}
