package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.spi.RemotePlace;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.Notices;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What the backend for other machines must know about a Job.
 *
 * @param parallelism the value that the caller has set, if any
 * @param fixedConcurrency whether a worker may run no more than the handler's number of items
 * @param servers the configured servers, or empty if the Job starts its own
 */
record BackendRequest(
    JobDescription job,
    OptionalInt parallelism,
    boolean fixedConcurrency,
    WorkerJvm jvm,
    Optional<Endpoints> servers,
    Map<String, String> env,
    Notices notices) {
  /** Creates the backend, which has not connected yet. */
  WorkerBackend backendFor(RemotePlace place) {
    return switch (place) {
      case RemotePlace.Ssh ssh -> new SshPlace(ssh).backend(this);
      case RemotePlace.Slurm slurm -> new SlurmPlace(slurm).backend(this);
      case RemotePlace.Kubernetes cluster -> new KubernetesPlace(cluster).backend(this);
    };
  }
}
