package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.control.RerunOptions;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.spi.Items;
import io.gleaner.coordinator.spi.JobRequest;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Shows what the runner makes of a request, without starting its Job. */
@NullMarked
public final class RequestedJob {
  private RequestedJob() {}

  public static JobDescription describe(JobRequest request, Items items) {
    return new JobStart(request).describe(items, /* fromQueue= */ false, RerunOptions.Mode.REPEAT);
  }

  public static Path locationOf(Class<?> handler) {
    return WorkerJvm.locationOf(handler);
  }
}
