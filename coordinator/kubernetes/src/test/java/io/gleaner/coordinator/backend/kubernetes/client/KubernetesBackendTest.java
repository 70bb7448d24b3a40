package io.gleaner.coordinator.backend.kubernetes.client;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.WorkerBackendContract;
import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.KubernetesBackend;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Jobs;
import io.gleaner.failure.Notices;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;

/** The contract on a fake API server. This class plays the Job controller and the kubelet. */
class KubernetesBackendTest extends WorkerBackendContract {
  private static final String RUNNING = "{\"running\": {}}";

  /** The state of each pod's container, as JSON. */
  private final Map<String, String> pods = new TreeMap<>();

  private final FakeApiServer server = new FakeApiServer(null, true);
  private int created;

  KubernetesBackendTest() throws IOException {}

  @Override
  protected WorkerBackend backend() throws IOException {
    // A closing pool waits a whole grace period for pods that stay.
    server.deletePodsWithTheirJob();
    Cluster cluster = server.connect(folder, Notices.NONE);
    return new KubernetesBackend(
        stop -> cluster,
        Optional.empty(),
        (name, servers) -> Jobs.of(List.of("true")).withParallelism(WORKERS),
        Jobs.settings(null));
  }

  @Override
  @AfterEach
  protected void closeAll() {
    try (FakeApiServer closing = server) {
      super.closeAll();
    }
  }

  @Override
  protected Set<String> running() {
    var job = server.job();
    if (job == null || Objects.equals(job.getSpec().getSuspend(), true)) {
      pods.clear();
    } else if (pods.isEmpty()) {
      IntStream.range(0, WORKERS).forEach(_ -> pods.put("thumbs-" + ++created, RUNNING));
    }
    show();
    return pods.keySet().stream()
        .filter(pod -> Objects.equals(pods.get(pod), RUNNING))
        .collect(Collectors.toSet());
  }

  @Override
  protected void kill(String worker) {
    pods.put(worker, "{\"terminated\": {\"exitCode\": %s}}".formatted(KILLED));
    show();
  }

  /** The cluster removes the pods of a lost node without ever learning how they ended. */
  @Override
  protected boolean cutOff(String worker) {
    pods.remove(worker);
    show();
    return true;
  }

  private void show() {
    server.show(
        pods.entrySet().stream().map(pod -> pod(pod.getKey(), pod.getValue())).toList(), List.of());
  }

  private static String pod(String name, String state) {
    return """
    {"metadata": {"name": "%s"}, "spec": {"containers": [{"name": "worker", "image": "me/worker:1"}]},
     "status": {"phase": "%s", "containerStatuses": [{"name": "worker", "state": %s}]}}
    """
        .formatted(name, state.equals(RUNNING) ? "Running" : "Failed", state);
  }
}
