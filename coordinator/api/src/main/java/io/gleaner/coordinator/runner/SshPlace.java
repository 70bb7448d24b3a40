package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.ssh.SshBackend;
import io.gleaner.coordinator.backend.ssh.SshHost;
import io.gleaner.coordinator.backend.ssh.SshSettings;
import io.gleaner.coordinator.backend.ssh.WorkerSoftware;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.launch.WorkerProgram;
import io.gleaner.coordinator.spi.RemotePlace;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntUnaryOperator;

/** Makes the backend for SSH hosts. */
record SshPlace(RemotePlace.Ssh place) {
  WorkerBackend backend(BackendRequest request) {
    SshSettings settings =
        new SshSettings(
            SshHost.parseAll(place.hosts()),
            place.remoteDir(),
            place.setup(),
            Objects.requireNonNullElse(place.maxWait(), SshSettings.DEFAULT_MAX_WAIT),
            request.parallelism(),
            IntUnaryOperator.identity(),
            request.fixedConcurrency(),
            JobSpec.DEFAULT_BACKOFF_LIMIT);
    WorkerJvm jvm = request.jvm();
    List<String> launch = new ArrayList<>(jvm.javaOptions());
    launch.add(WorkerProgram.MAIN_CLASS);
    // The caller's classes, such as its logging, may need the Java that they are running on.
    WorkerSoftware software =
        new WorkerSoftware(
            jvm.classPath().stream().map(Path::of).toList(),
            launch,
            Runtime.version().feature(),
            jvm::program);
    return new SshBackend(request.job(), settings, software, request.env());
  }
}
