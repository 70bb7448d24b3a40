package io.gleaner.coordinator.cli.kubectl;

import io.gleaner.coordinator.applied.loop.CoordinatorService;
import io.gleaner.coordinator.applied.loop.WorkQueueContext;
import io.gleaner.coordinator.applied.loop.WorkQueueContext.QueueServers;
import io.gleaner.coordinator.applied.process.ProcessRunner;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.PageOptions;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.coordinator.embedded.EmbeddedServers;
import io.gleaner.coordinator.launch.WorkerProgram;
import io.gleaner.coordinator.owner.StateLock;
import io.gleaner.coordinator.watch.page.PageServer;
import io.gleaner.coordinator.watch.progress.JobMetrics;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.metrics.MetricsServer;
import io.gleaner.options.MetricsOptions;
import io.gleaner.platform.ThisHost;
import io.gleaner.statefolder.StateFolder;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "coordinator",
    description = "Run applied Jobs and CronJobs, until interrupted.",
    footer = "  gleaner coordinator")
public final class CoordinatorCommand extends CommonOptions implements Runnable {
  private static final Duration LONGEST_STOP = Duration.ofSeconds(4);

  @Mixin private final MetricsOptions metrics = new MetricsOptions();
  @Mixin private final PageOptions page = new PageOptions();

  @Override
  public void run() {
    StopSignal stop =
        Interruption.listen(context, LONGEST_STOP, () -> "interrupted; the workers run on.").stop;
    StateFolder folder = ControlPlane.folder(context.env());
    Optional<Endpoints> configured = endpoints();
    // Waiting as a standby would be useless, because the other coordinator's embedded servers end
    // with it.
    require(
        configured.isPresent() || EmbeddedServers.find(folder).isEmpty(),
        "A coordinator runs on this machine already, and runs all that is applied.");
    if (configured.isEmpty()) {
      StateLock.evictSilentOwner(folder, new StopSignal(), context);
    }
    try (EmbeddedServers own =
        configured.isPresent() ? null : EmbeddedServers.start(folder, context.env())) {
      run(own == null ? configured.orElseThrow() : own.endpoints(), own, stop);
    }
  }

  private void run(Endpoints servers, @Nullable EmbeddedServers own, StopSignal stop) {
    StateFolder folder = ControlPlane.folder(context.env()).create();
    Clock clock = Clock.tickMillis(ZoneId.systemDefault());
    WorkQueueContext queues =
        new WorkQueueContext(
            QueueServers.at(servers, own != null),
            servers,
            own == null ? null : clock.instant(),
            ControlPlane.items(context.env()),
            WorkerProgram.ofDistribution(context.env()).command(),
            context.holder(),
            ThisHost.name());
    ProcessRunner runner = new ProcessRunner(folder.createFolder("workers"), context.env(), clock);
    try (ControlPlane open = ControlPlane.at(servers, "coordinator");
        ObjectsPage source = new ObjectsPage(open, servers, context, new HashMap<>());
        PageServer serving = page.wanted() ? page.serve(source, folder, context) : null) {
      CoordinatorService service =
          new CoordinatorService(open.objects(), open.workers(), runner, queues, clock, context);
      JobMetrics text = new JobMetrics();
      try (MetricsServer answering = metrics.serve(() -> text.text(service.seen()))) {
        context.say("the coordinator runs; Ctrl-C stops it, and leaves the workers running.");
        while (!stop.requested()) {
          if (own != null) {
            own.requireUp();
          }
          service.await(service.tick());
        }
      }
      service.stepDown();
    }
  }
}
