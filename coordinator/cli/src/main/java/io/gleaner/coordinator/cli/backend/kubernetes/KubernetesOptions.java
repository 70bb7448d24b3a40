package io.gleaner.coordinator.cli.backend.kubernetes;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.KubernetesBackend;
import io.gleaner.coordinator.backend.kubernetes.PodProgram;
import io.gleaner.coordinator.backend.kubernetes.RunSettings;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.options.BackendOptions;
import io.gleaner.coordinator.cli.options.ParallelismOptions;
import io.gleaner.coordinator.cli.options.WorkOptions;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.settings.JobSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code run --on kubernetes}. */
public final class KubernetesOptions implements BackendOptions {
  @Mixin private final ClusterAddressOptions address = new ClusterAddressOptions();
  @Mixin private final PodOptions pods = new PodOptions();

  @Option(
      names = "--pod-template",
      paramLabel = "FILE",
      description =
          "A pod manifest in YAML or JSON on which the workers' pods are based. Use it to add volumes, secrets, node selectors, tolerations, a service account and labels.")
  private @Nullable Path template;

  @Mixin private final ClusterServerOptions server = new ClusterServerOptions();

  @Override
  public String name() {
    return "kubernetes";
  }

  @Override
  public void refuseIfGiven() {
    ClusterAddressOptions.refuseIf(
        address.isGiven() || pods.isGiven() || template != null || server.isGiven());
  }

  @Override
  public @Nullable Integer releaseMaxArgs() {
    return address.takeMaxArgs();
  }

  @Override
  public void check(WorkOptions work, ParallelismOptions parallelism, Map<String, String> env) {
    CommonOptions.require(
        !work.settings().hasSoftware(),
        "--software cannot be used on Kubernetes: put the software into an image, and name that with --image.");
    work.checkWords();
    CommonOptions.require(
        !work.values().has(JobSettings.CONTAINER_ENGINE)
            && !work.values().has(JobSettings.CONTAINER_ARG),
        "Kubernetes starts the containers itself: use --pod-template instead of --container-engine and --container-arg.");
    String container = work.take(JobSettings.CONTAINER);
    if (container != null) {
      pods.useContainer(container);
    }
    CommonOptions.require(
        pods.hasImage() || template != null,
        "Which image shall the pods run? Give --image, such as python:3.13.");
    CommonOptions.require(parallelism.isExplicit(), "How many pods? Give -p N.");
  }

  @Override
  public boolean parallelismCountsItems() {
    return false;
  }

  @Override
  public WorkerBackend create(
      JobDescription job, SlotPlan plan, int backoffLimit, CommonOptions common) {
    Map<String, String> env = common.context.env();
    Optional<Endpoints> configured = pods.configuredServers(common);
    ClusterJob.WorkerPod pod = pods.pod(job, env);
    RunSettings settings =
        new RunSettings(
            template == null ? null : RunSettings.PodTemplate.read(template),
            job.handler(),
            server.settings(),
            /* privateServer= */ configured.isEmpty(),
            PodProgram.ofInstallation(env, /* javaHandler= */ job.command().isEmpty()));
    return new KubernetesBackend(
        stop -> address.connect(common.context, stop),
        configured,
        (name, servers) ->
            new ClusterJob(
                name,
                "",
                servers,
                plan.workers(),
                backoffLimit,
                job.policy().activeDeadline(),
                pod,
                pods.after()),
        settings);
  }
}
