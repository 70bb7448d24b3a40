package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.slurm.SlurmBackend;
import io.gleaner.coordinator.backend.slurm.request.SbatchOptions;
import io.gleaner.coordinator.backend.slurm.request.SlurmSettings;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.gateway.GatewayAddress;
import io.gleaner.coordinator.spi.RemotePlace;
import io.gleaner.worker.cli.WorkerMain;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Makes the backend for a Slurm cluster. */
record SlurmPlace(RemotePlace.Slurm place) {
  /** Returns the settings, or throws a configuration error if one is invalid. */
  SlurmSettings settings() {
    SlurmSettings.Builder settings =
        SlurmSettings.builder()
            .options(SbatchOptions.of(place.options()))
            .cpuMemory(place.cpuMemory())
            .requeue(place.requeue());
    Optional.ofNullable(place.address()).map(GatewayAddress::parse).ifPresent(settings::address);
    Optional.ofNullable(place.folder()).ifPresent(settings::folder);
    Optional.ofNullable(place.idleTimeout()).ifPresent(settings::idleTimeout);
    Optional.ofNullable(place.maxPending()).ifPresent(settings::maxPending);
    return settings.build();
  }

  WorkerBackend backend(BackendRequest request) {
    List<String> classPath =
        request.jvm().classPath().stream().filter(entry -> new File(entry).exists()).toList();
    List<String> program = new ArrayList<>();
    program.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    program.addAll(request.jvm().javaOptions());
    program.addAll(
        List.of("-cp", String.join(File.pathSeparator, classPath), WorkerMain.class.getName()));
    return new SlurmBackend(
            new SlurmBackend.Request(
                request.job(),
                request.parallelism(),
                request.fixedConcurrency(),
                JobSpec.DEFAULT_BACKOFF_LIMIT,
                program),
            settings(),
            request.env())
        .reportingTo(request.notices()::remark);
  }
}
