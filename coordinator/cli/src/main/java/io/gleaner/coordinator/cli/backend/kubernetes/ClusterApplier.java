package io.gleaner.coordinator.cli.backend.kubernetes;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.manifest.Manifest;
import io.gleaner.coordinator.applied.manifest.WorkQueueSpec;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.Namespace;
import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.DeadPods;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.NamedJobHome;
import io.gleaner.coordinator.control.RunRequest;
import io.gleaner.coordinator.control.StoredInputRules;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.input.FileItemSource;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.lifecycle.JobHome;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import io.gleaner.queue.amqp.QueueType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;

/**
 * Applies WorkQueueJobs to a cluster: fills them from here, and leaves their workers to the
 * cluster.
 */
public final class ClusterApplier {
  private final Supplier<Cluster> connector;
  private final PodOptions pods;
  private final CommonOptions common;

  private ClusterApplier(Supplier<Cluster> connector, PodOptions pods, CommonOptions common) {
    this.connector = connector;
    this.pods = pods;
    this.common = common;
  }

  /** The options of {@code apply --on kubernetes}. */
  public static final class Options {
    @Mixin private final ClusterOptions cluster = new ClusterOptions();
    @Mixin private final PodOptions pods = new PodOptions();

    /** Returns the applier for the cluster that the options name, or nothing if they name none. */
    public Optional<ClusterApplier> applier(CommonOptions common) {
      Optional<Supplier<Cluster>> connector = cluster.connector(common.context);
      ClusterAddressOptions.refuseIf(connector.isEmpty() && pods.isGiven());
      return connector.map(connect -> new ClusterApplier(connect, pods, common));
    }
  }

  /** Checks all manifests and then applies them, unless it is a dry run. It may be repeated. */
  public void apply(List<Manifest> manifests, boolean dryRun) {
    Endpoints inside = pods.servers(common);
    List<Wanted> read = manifests.stream().map(manifest -> wanted(manifest, inside)).toList();
    try (Cluster there = connector.get()) {
      manifests.forEach(manifest -> warnOfOtherNamespace(manifest, there));
      List<Wanted> all = read.stream().map(wanted -> sized(wanted, there)).toList();
      all.forEach(wanted -> there.check(wanted.job()));
      for (Wanted wanted : all) {
        String done = dryRun ? "not applied (dry run)" : apply(wanted, there);
        common.context.println("workqueuejob.gleaner.io/" + wanted.job().name() + " " + done);
      }
    }
  }

  private void warnOfOtherNamespace(Manifest manifest, Cluster there) {
    Namespace used = new Namespace(Objects.requireNonNullElse(there.address().namespace(), ""));
    if (used.differsFrom(manifest.namespace())) {
      String warning =
          "Warning: %s names the namespace %s, but is applied to %s. Choose the namespace with -n.";
      common.context.err().println(warning.formatted(manifest.key(), manifest.namespace(), used));
    }
  }

  private record Wanted(WorkQueueSpec spec, ClusterJob job) {}

  private Wanted wanted(Manifest manifest, Endpoints servers) {
    String name = manifest.key().name();
    require(
        manifest.key().kind() == Kind.WORK_QUEUE_JOB,
        name + " is not a WorkQueueJob: use kubectl to apply it to a cluster.");
    ObjectNode json = manifest.spec();
    require(
        !json.path("suspend").asBoolean() && !json.has("podFailurePolicy"),
        name + " has suspend or podFailurePolicy, which --on kubernetes does not take.");
    require(
        !json.has("onEnd") && !json.has("onEndUrl"),
        name
            + " has onEnd or onEndUrl, but with --on kubernetes no process stays to send the notification.");
    WorkQueueSpec read = WorkQueueSpec.read(json, false);
    ItemSource items = items(read);
    StoredInputRules stored = new StoredInputRules(common.locator(), new JobName(name));
    WorkQueueSpec spec = read.withKeysOf(items, stored::areStrict);
    spec.check(items, stored::areStrict).forEach(common.context::say);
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
            pods.pod(spec, json.path("template")),
            pods.afterApplied(ttl == null ? null : Duration.ofSeconds(ttl)));
    return new Wanted(spec, job);
  }

  /** No process stays to start larger pods later, so every pod must be able to hold any item. */
  private static Wanted sized(Wanted wanted, Cluster there) {
    WorkQueueSpec spec = wanted.spec();
    if (!spec.handler().hasItemSizes()) {
      return wanted;
    }
    try (ItemSource source = items(spec);
        ItemCursor items = source.items()) {
      return new Wanted(spec, there.sizedFor(wanted.job(), spec.handler(), items));
    }
  }

  private String apply(Wanted wanted, Cluster there) {
    JobName name = wanted.job().name();
    RunRequest request =
        new RunRequest(
            "apply",
            QueueType.QUORUM,
            /* newCommand= */ false,
            earlier ->
                wanted
                    .spec()
                    .continuing(earlier.stored().map(JobSnapshot::spec))
                    .ledger(items(wanted.spec())));
    JobHome home = NamedJobHome.on(common.locator().shared(name), request);
    try (JobRun run = JobRun.openToFill(home, new StopSignal())) {
      JobSession session = run.session();
      if (session.summary().ended()) {
        return "unchanged: " + Verdict.sentence(session.summary());
      }
      WorkQueueSpec spec = wanted.spec().continuing(Optional.of(session.spec()));
      spec.items().cut().cleaning().notices().deliverTo(common.context::say);
      try {
        run.startFilling(items(spec), common.context).fill(true);
      } catch (GleanerException e) {
        run.discardIfUnsortable(e);
        throw e;
      }
      there.address().noteIn(run.files());
      // Replacing the Kubernetes Job deletes its pods, and with them the proof of their end.
      try (DeadPods deadPods = new DeadPods(there, session)) {
        boolean made = there.submit(wanted.job().withUid(session.uid()));
        deadPods.freeItems(session.summary());
        return !made ? "unchanged" : session.opened().created() ? "created" : "configured";
      }
    }
  }

  private static ItemSource items(WorkQueueSpec spec) {
    String file = spec.items().file();
    return file == null
        ? ItemSource.of(spec.items().list())
        : FileItemSource.open(Path.of(file), spec.items().cut());
  }
}
