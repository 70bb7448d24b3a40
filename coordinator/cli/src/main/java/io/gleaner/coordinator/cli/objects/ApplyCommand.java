package io.gleaner.coordinator.cli.objects;

import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.JobServers;
import io.gleaner.coordinator.cli.backend.kubernetes.PodOptions;
import io.gleaner.coordinator.cli.context.Verdict;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.config.Endpoints;
import io.gleaner.config.JobName;
import io.gleaner.coordinator.control.Kind;
import io.gleaner.coordinator.input.FileItemSource;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.FileItemSource;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.job.JobSpec;
import io.gleaner.coordinator.launch.cluster.Cluster;
import io.gleaner.coordinator.launch.cluster.ClusterJob;
import io.gleaner.coordinator.manifest.Manifest;
import io.gleaner.coordinator.manifest.WorkQueueSpec;
import io.gleaner.coordinator.fill.Filler;
import io.gleaner.coordinator.session.JobFiles;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.session.QueueAccess;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.ledger.JobSummary;
import io.gleaner.coordinator.fill.Filler;
import io.gleaner.coordinator.session.JobFiles;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.session.QueueAccess;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.item.WorkItem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "apply",
    description = {
      "Create or update the Jobs, CronJobs, WorkQueueJobs, ConfigMaps and Secrets in files.",
      "Nothing is applied if there is a mistake in any of them."
    },
    footer = {
      "  gleaner apply -f pi.yaml",
      "  cat pi.yaml | gleaner apply -f - --dry-run",
      "  gleaner apply -f thumbs.yaml --on kubernetes -n batch"
    })
public final class ApplyCommand extends CommonOptions implements Runnable {
  @Mixin private final ManifestFiles files = new ManifestFiles();
  @Mixin private final PodOptions cluster = new PodOptions();
  @Mixin private final Submission submission = new Submission();

  @Override
  public void run() {
    require(!files.names.isEmpty(), "Give -f FILE, or -f - for standard input.");
    // Before there is any server: mistakes are told without one.
    List<Manifest> manifests = files.read(context, cluster.onKubernetes());
    if (cluster.onKubernetes()) {
      applyToCluster(manifests);
      return;
    }
    cluster.requireNone();
    submission.apply(manifests, this);
  }

  private record Wanted(WorkQueueSpec spec, ClusterJob job) {}

  /** Fills WorkQueueJobs from here, and leaves their workers to the cluster. May be repeated. */
  private void applyToCluster(List<Manifest> manifests) {
    require(!submission.hasFormat(), "-o cannot be used with --on kubernetes.");
    if (submission.isClientDryRun()) {
      submission.apply(manifests, this);
      return;
    }
    Endpoints inside = cluster.servers(this);
    List<Wanted> all = manifests.stream().map(manifest -> wanted(manifest, inside)).toList();
    try (Cluster there = cluster.connect(context)) {
      all.forEach(wanted -> there.check(wanted.job()));
      for (Wanted wanted : all) {
        String done = submission.isDryRun() ? "not applied (dry run)" : apply(wanted, there);
        context.println("workqueuejob.gleaner.io/" + wanted.job().name() + " " + done);
      }
    }
  }

  private Wanted wanted(Manifest manifest, Endpoints servers) {
    String name = manifest.key().name();
    require(
        manifest.key().kind() == Kind.WORK_QUEUE_JOB,
        name + " is no WorkQueueJob: kubectl applies it to a cluster.");
    ObjectNode json = manifest.spec();
    require(
        !json.path("suspend").asBoolean() && !json.has("podFailurePolicy"),
        name + " has suspend or podFailurePolicy, which --on kubernetes does not take.");
    require(
        !json.has("onEnd") && !json.has("onEndUrl"),
        name + " has onEnd or onEndUrl, but with --on kubernetes nobody stays to tell of its end.");
    WorkQueueSpec read = WorkQueueSpec.read(json, false);
    ItemSource items = items(read);
    WorkQueueSpec spec = read.withKeysOf(items);
    spec.check(items).forEach(context::say);
    JobSpec wanted = spec.job();
    Long deadline = wanted.activeDeadlineSeconds();
    Integer ttl = wanted.ttlSecondsAfterFinished();
    ClusterJob job =
        new ClusterJob(
            new JobName(name),
            "",
            servers,
            wanted.parallelism(),
            wanted.backoffLimit(),
            deadline == null ? null : Duration.ofSeconds(deadline),
            cluster.pod(spec, json.path("template")),
            cluster.afterApplied(ttl == null ? null : Duration.ofSeconds(ttl)));
    return new Wanted(spec, job);
  }

  private String apply(Wanted wanted, Cluster there) {
    JobName name = wanted.job().name();
    try (JobServers servers = JobServers.configured(name, this);
        QueueAccess queue = servers.queue("apply");
        JobSession session =
            servers.open(
                "apply",
                found -> wanted.spec().continuing(found.map(JobSummary::spec)).ledger(),
                false,
                new StopSignal(),
                queue)) {
      if (session.summary().ended()) {
        return "unchanged: " + Verdict.sentence(session.summary());
      }
      session.lead();
      JobFiles files = servers.files(session.uid()).prepare();
      WorkQueueSpec spec = wanted.spec().continuing(Optional.of(session.spec()));
      spec.items().cut().cleaning().notices().deliverTo(context::say);
      new Filler(session, queue, items(spec), files, new StopSignal(), context::say).fill(true);
      there.address().noteIn(files);
      boolean made = there.submit(wanted.job().withUid(session.uid()));
      return !made ? "unchanged" : session.opened().created() ? "created" : "configured";
    }
  }

  private static ItemSource items(WorkQueueSpec spec) {
    String file = spec.items().file();
    return file == null
        ? ItemSource.of(spec.items().list())
        : FileItemSource.open(Path.of(file), spec.items().cut());
  }
}
