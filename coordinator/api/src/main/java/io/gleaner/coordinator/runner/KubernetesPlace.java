package io.gleaner.coordinator.runner;

import io.gleaner.container.Images;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.bundle.JavaRuntime;
import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.ClusterConnector;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.KubernetesBackend;
import io.gleaner.coordinator.backend.kubernetes.PodEndpoints;
import io.gleaner.coordinator.backend.kubernetes.PodProgram;
import io.gleaner.coordinator.backend.kubernetes.RunSettings;
import io.gleaner.coordinator.backend.kubernetes.RunSettings.PodTemplate;
import io.gleaner.coordinator.backend.kubernetes.RunSettings.ServerSettings;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.sources.Expectations;
import io.gleaner.coordinator.spi.RemotePlace;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.item.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Makes the backend for pods. */
record KubernetesPlace(RemotePlace.Kubernetes place) {
  boolean runs(String container) {
    return place.image().equals(Images.withoutScheme(container));
  }

  WorkerBackend backend(BackendRequest request) {
    if (request.job().handler().hasSoftware()) {
      throw new IllegalArgumentException(
          "software cannot be used on Kubernetes: put the software into the pods' image.");
    }
    int pods =
        request
            .parallelism()
            .orElseThrow(() -> new IllegalArgumentException("How many pods? Call parallelism."));
    return backend(request, pods);
  }

  private WorkerBackend backend(BackendRequest request, int pods) {
    JobDescription job = request.job();
    Optional<Endpoints> configured =
        request
            .servers()
            .map(outside ->
                PodEndpoints.inside(
                    outside,
                    Optional.ofNullable(place.clusterBroker()),
                    Optional.ofNullable(place.clusterLedger())));
    ClusterJob.WorkerPod pod =
        ClusterJob.WorkerPod.of(
                new ClusterJob.ContainerSettings(
                    place.image(), "IfNotPresent", place.pullSecret(), place.cpu(), place.memory()),
                job.handler(),
                job.command().stream().map(Bytes::text).toList(),
                /* manifest= */ null,
                request.env())
            .expecting(new Expectations(job, request.env()).variables());
    Cluster.ClusterAddress address =
        new Cluster.ClusterAddress(place.kubeconfig(), place.context(), place.namespace());
    Path podTemplate = place.podTemplate();
    return new KubernetesBackend(
        stop ->
            ClusterConnector.find(request.env())
                .connect(address, new RetryLoop(stop, request.notices())),
        configured,
        (name, servers) ->
            new ClusterJob(
                name,
                "",
                servers,
                pods,
                JobSpec.DEFAULT_BACKOFF_LIMIT,
                job.policy().activeDeadline(),
                pod,
                new ClusterJob.After(/* keep= */ false, /* ttl= */ null)),
        new RunSettings(
            podTemplate == null ? null : PodTemplate.read(podTemplate),
            job.handler(),
            new ServerSettings(
                Objects.requireNonNullElse(place.serverImage(), ServerSettings.DEFAULT.image()),
                Objects.requireNonNullElse(place.serverMemory(), ServerSettings.DEFAULT.memory()),
                Objects.requireNonNullElse(place.serverStorage(), ServerSettings.DEFAULT.storage()),
                place.serverStorageClass()),
            /* privateServer= */ configured.isEmpty(),
            program(request)));
  }

  private static PodProgram program(BackendRequest request) {
    WorkerJvm jvm = request.jvm();
    Class<?> handler = jvm.handler();
    List<Path> classPath = new ArrayList<>(jvm.classPath().stream().map(Path::of).toList());
    Path location = handler == null ? null : WorkerJvm.locationOf(handler);
    if (location != null) {
      classPath.add(location);
    }
    return new PodProgram(
        () -> classPath,
        jvm.javaOptions(),
        new JavaRuntime(request.env(), /* allModules= */ handler != null),
        location);
  }
}
