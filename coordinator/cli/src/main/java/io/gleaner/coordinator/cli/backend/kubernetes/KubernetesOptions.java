package io.gleaner.coordinator.cli.backend.kubernetes;

import io.gleaner.config.Endpoints;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.options.BackendOptions;
import io.gleaner.coordinator.cli.options.ParallelismOptions;
import io.gleaner.coordinator.cli.options.WorkOptions;
import io.gleaner.coordinator.description.JobDescription;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.launch.WorkerBackend;
import io.gleaner.coordinator.launch.cluster.ClusterBackend;
import io.gleaner.coordinator.launch.cluster.ClusterJob;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** The options of {@code run --on kubernetes}. */
public final class KubernetesOptions implements BackendOptions {
  @Mixin private final ClusterAddressOptions address = new ClusterAddressOptions();
  @Mixin private final PodOptions pods = new PodOptions();

  @Override
  public String name() {
    return "kubernetes";
  }

  @Override
  public void refuseIfGiven() {
    ClusterAddressOptions.refuseIf(address.isGiven() || pods.isGiven());
  }

  @Override
  public @Nullable Integer releaseMaxArgs() {
    return address.takeMaxArgs();
  }

  @Override
  public void check(WorkOptions work, ParallelismOptions parallelism, Map<String, String> env) {
    work.checkWords();
    pods.image();
    CommonOptions.require(parallelism.isExplicit(), "How many pods? Give -p N.");
  }

  @Override
  public boolean parallelismCountsItems() {
    return false;
  }

  @Override
  public WorkerBackend create(
      JobDescription job, SlotPlan plan, int backoffLimit, CommonOptions common) {
    Endpoints servers = pods.servers(common);
    ClusterJob.WorkerPod pod = pods.pod(job);
    return new ClusterBackend(
        stop -> address.connect(common.context, stop),
        name ->
            new ClusterJob(
                name,
                "",
                servers,
                plan.workers(),
                backoffLimit,
                job.policy().activeDeadline(),
                pod,
                pods.after()));
  }
}
