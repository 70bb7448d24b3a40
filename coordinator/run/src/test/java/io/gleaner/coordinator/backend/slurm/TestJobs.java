package io.gleaner.coordinator.backend.slurm;

import io.gleaner.coordinator.backend.slurm.gateway.GatewayAddress;
import io.gleaner.coordinator.items.input.ItemFormat;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.description.JobPolicy;
import io.gleaner.item.Bytes;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.time.Duration;
import java.util.List;

/** The descriptions that the tests of this package share. */
final class TestJobs {
  static final SlurmSettings SETTINGS =
      new SlurmSettings(
          SbatchOptions.of(List.of()),
          GatewayAddress.parse("127.0.0.1"),
          null,
          SlurmSettings.IDLE_TIMEOUT,
          SlurmSettings.MAX_PENDING);

  private TestJobs() {}

  static JobDescription stoppingWithin(Duration grace) {
    HandlerSettings handler =
        HandlerSettings.DEFAULT
            .with(JobSettings.GRACE, grace)
            .with(JobSettings.DRAIN, Duration.ZERO);
    return new JobDescription(
        ItemFormat.LINES, List.of(Bytes.utf8("true")), handler, JobPolicy.DEFAULT);
  }
}
