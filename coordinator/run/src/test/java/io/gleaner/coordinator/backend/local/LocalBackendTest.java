package io.gleaner.coordinator.backend.local;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.WorkerBackendContract;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.policy.JobPolicy;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.launch.WorkerProgram;
import io.gleaner.item.Bytes;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

class LocalBackendTest extends WorkerBackendContract {
  /** Stands in for a worker: records its pid under its id, which is $7, and waits. */
  private static final String WORKER =
      "echo $$ >\"$0/$7.new\"; mv \"$0/$7.new\" \"$0/$7.pid\"; exec cat";

  @Override
  protected WorkerBackend backend() {
    HandlerSettings handler =
        HandlerSettings.DEFAULT
            .with(JobSettings.GRACE, Duration.ofSeconds(5))
            .with(JobSettings.DRAIN, Duration.ZERO);
    return new LocalBackend(
        new JobDescription(
            ItemFormat.LINES, List.of(Bytes.utf8("true")), handler, JobPolicy.DEFAULT),
        SlotPlan.ofWorkers(WORKERS, handler),
        6,
        job -> new WorkerProgram(List.of("sh", "-c", WORKER, folder.toString())));
  }

  @Override
  protected Set<String> running() throws IOException {
    Set<String> workers = new HashSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.pid")) {
      for (Path file : files) {
        String worker = file.toFile().getName().replace(".pid", "");
        process(worker).ifPresent(alive -> workers.add(worker));
      }
    }
    return workers;
  }

  @Override
  protected void kill(String worker) throws IOException {
    process(worker).orElseThrow().destroyForcibly();
  }

  @Override
  protected boolean cutOff(String worker) {
    return false;
  }

  private Optional<ProcessHandle> process(String worker) throws IOException {
    return ProcessHandle.of(
        Long.parseLong(Files.readString(folder.resolve(worker + ".pid")).strip()));
  }
}
