package io.gleaner.coordinator.backend.slurm;

import io.gleaner.coordinator.backend.slurm.request.SlurmSettings;
import io.gleaner.coordinator.gateway.GatewayAddress;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.policy.JobPolicy;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.StandInProgram;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The descriptions that the tests of this package share. */
public final class TestJobs {
  public static final SlurmSettings SETTINGS =
      SlurmSettings.builder().address(GatewayAddress.parse("127.0.0.1")).build();

  private TestJobs() {}

  /**
   * Writes shell scripts that stand in for Slurm's programs, and returns an environment with them
   * on its PATH. They find the folder in the variable "cluster".
   */
  public static Map<String, String> standIns(Path folder, Map<String, String> scripts)
      throws IOException {
    Path programs = Files.createDirectories(folder.resolve("bin"));
    for (Map.Entry<String, String> program : scripts.entrySet()) {
      Path file = programs.resolve(program.getKey());
      Files.writeString(
          file, "#!/bin/sh\ncluster='%s'\n%s\n".formatted(folder, program.getValue()));
      StandInProgram.makeExecutable(file);
    }
    return new HashMap<>(Map.of("PATH", programs + ":" + System.getenv("PATH")));
  }

  public static JobDescription stoppingWithin(Duration grace) {
    HandlerSettings handler =
        HandlerSettings.DEFAULT
            .with(JobSettings.GRACE, grace)
            .with(JobSettings.DRAIN, Duration.ZERO);
    return new JobDescription(
        ItemFormat.LINES, List.of(Bytes.utf8("true")), handler, JobPolicy.DEFAULT);
  }
}
