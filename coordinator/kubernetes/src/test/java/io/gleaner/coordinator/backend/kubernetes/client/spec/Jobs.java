package io.gleaner.coordinator.backend.kubernetes.client.spec;

import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.gleaner.coordinator.backend.bundle.JavaRuntime;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob.WorkerPod;
import io.gleaner.coordinator.backend.kubernetes.PodProgram;
import io.gleaner.coordinator.backend.kubernetes.RunSettings;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.item.Needs;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.Specs;
import io.gleaner.notation.JobName;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Jobs to try. */
public final class Jobs {
  static final String PASSWORD = "s3cret";

  private Jobs() {}

  /** Returns the settings of a run with configured servers, one item per pod and no resources. */
  public static RunSettings settings(@Nullable String template) {
    return settings(template, handler(), /* privateServer= */ false);
  }

  public static RunSettings settings(
      @Nullable String template, HandlerSettings handler, boolean privateServer) {
    return new RunSettings(
        template == null ? null : new RunSettings.PodTemplate("pod.yaml", template),
        handler,
        RunSettings.ServerSettings.DEFAULT,
        privateServer,
        new PodProgram(
            () -> List.of(Path.of("src/main/resources")),
            List.of("-Xms32m"),
            new JavaRuntime(Map.of(), /* allModules= */ false),
            /* handler= */ null));
  }

  /** Returns the state of a Job that has not ended. */
  public static JobSnapshot summary(boolean suspended) {
    return summary(new JobView(Phase.ACTIVE, "", false, suspended, 1), 0);
  }

  /** Returns a Job of ten items that has this state. */
  public static JobSnapshot summary(JobView view, long done) {
    return new JobSnapshot(
        "thumbs",
        "u1",
        1,
        Specs.of("{}"),
        view,
        false,
        0,
        0,
        10,
        done,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        "run",
        0,
        List.of(),
        0,
        0,
        List.of(),
        -1,
        SoloWaiters.NONE);
  }

  public static HandlerSettings handler() {
    return HandlerSettings.DEFAULT.with(JobSettings.MAX_RESULT, 1024L);
  }

  public static ClusterJob of(List<String> command) {
    return of(command, null);
  }

  static ClusterJob of(List<String> command, @Nullable String template) {
    return of(command, template, /* maxLease= */ null);
  }

  static ClusterJob of(
      List<String> command, @Nullable String template, @Nullable Duration maxLease) {
    return new ClusterJob(
        new JobName("thumbs"),
        "u1",
        Endpoints.of("amqp://me:" + PASSWORD + "@broker", "redis://:" + PASSWORD + "@ledger"),
        4,
        6,
        Duration.ofMinutes(10),
        new WorkerPod(
            "me/worker:1",
            "IfNotPresent",
            null,
            null,
            "256Mi",
            List.of("--drain=5000ms"),
            command,
            Duration.ofSeconds(50),
            template,
            /* applied= */ template != null,
            /* entryPoint= */ List.of(),
            /* variables= */ Map.of(),
            maxLease),
        new ClusterJob.After(false, null));
  }

  /** Returns the settings for items that each have their own memory and GPUs. */
  public static HandlerSettings perItem() {
    return handler()
        .withPlaceholder(JobSettings.ITEM_MEMORY, "{memory}")
        .withPlaceholder(JobSettings.ITEM_GPUS, "{gpus}");
  }

  /** Returns a Job whose pods have these settings, and neither --cpu nor --memory. */
  public static ClusterJob running(HandlerSettings handler, @Nullable String manifest) {
    var container =
        new ClusterJob.ContainerSettings("me/worker:1", "IfNotPresent", null, null, null);
    return of(List.of())
        .withPod(WorkerPod.of(container, handler, List.of("true"), manifest, Map.of()));
  }

  /** Returns the sizes of a run's pods in a namespace whose limits are unknown. */
  public static PodSizing sizing(@Nullable String template, HandlerSettings handler) {
    RunPods pods =
        new RunPods(
            running(handler, null), settings(template, handler, /* privateServer= */ false));
    return new PodSizing(
        pods.forImage(ImageFacts.OWN_WORKER),
        handler,
        Optional.empty(),
        new ResourceRequirements());
  }

  public static Size gib(long memory, long gpus) {
    return new Size(0, memory << 30, gpus * 1000);
  }

  /** Returns the snapshot that the ledger gives of these waiting items. */
  public static Backlog backlog(List<Size> items) {
    Map<String, List<Backlog.Waiting>> classes = new TreeMap<>();
    for (int i = 0; i < items.size(); i++) {
      Needs needs = new Needs(items.get(i), 0);
      classes
          .computeIfAbsent(needs.sizeClass(), key -> new ArrayList<>())
          .add(new Backlog.Waiting(i, needs));
    }
    return new Backlog(
        items.size(),
        classes.values().stream()
            .map(all ->
                new Backlog.SizeClass(all.size(), all.stream().limit(Backlog.SAMPLE).toList()))
            .toList(),
        Map.of());
  }
}
