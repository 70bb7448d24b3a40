package io.gleaner.coordinator.backend.kubernetes.client;

import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.ClusterRuns;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer;
import io.gleaner.coordinator.backend.kubernetes.RunSettings;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.KubernetesCluster;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.Permissions;
import io.gleaner.coordinator.backend.kubernetes.client.redis.RedisServer;
import io.gleaner.coordinator.backend.kubernetes.client.spec.ImageFacts;
import io.gleaner.coordinator.backend.kubernetes.client.spec.RunPods;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.notation.JobName;
import java.util.ArrayList;
import java.util.List;

/** Checks and starts the runs that stay attached to a cluster. */
record KubernetesRuns(KubernetesCluster cluster) implements ClusterRuns {
  @Override
  public void check(ClusterJob job, RunSettings settings) {
    RunPods pods = new RunPods(job, settings);
    ClusterJob workers = pods.forImage(ImageFacts.OWN_WORKER);
    List<Permissions.Permission> needed = new ArrayList<>(Permissions.NEEDED);
    if (settings.privateServer()) {
      needed.addAll(Permissions.FOR_SERVER);
      needed.addAll(Permissions.FOR_VOLUME);
    }
    cluster.check(workers, needed);
    if (settings.privateServer()) {
      cluster.admission().requireRoomForServer(pods, workers);
    }
  }

  @Override
  public WorkerPool pool(ClusterJob job, RunSettings settings, PoolListener listener) {
    return new AnyImagePool(cluster, new RunPods(job, settings), listener);
  }

  @Override
  public ClusterServer server(JobName job, ClusterServer.Login login) {
    return RedisServer.ofJob(cluster, job, login);
  }
}
