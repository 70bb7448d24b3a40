package io.gleaner.coordinator.applied.loop;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.manifest.WorkQueueSpec;
import io.gleaner.coordinator.applied.objects.ProgramRunner.Program;
import io.gleaner.coordinator.applied.objects.RetryRequest;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.lifecycle.notify.EndNotice.EndListener;
import io.gleaner.failure.GleanerException;
import io.gleaner.notation.JobName;
import java.io.File;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * A stored WorkQueueJob in parsed form. Its {@code container} has the command to run for each item,
 * or an empty command for a Java handler.
 */
record WorkQueueJob(
    StoredObject object,
    JobName name,
    String uid,
    WorkQueueSpec spec,
    Program container,
    @Nullable RetryRequest retry) {
  /** Parses a stored object, which was validated when it was applied. */
  static WorkQueueJob of(StoredObject object) {
    if (!(object.spec() instanceof ObjectNode spec)) {
      throw GleanerException.configuration("It has no spec.");
    }
    JsonNode retry = object.manifest().at("/metadata/annotations").path(RetryRequest.ANNOTATION);
    return new WorkQueueJob(
        object,
        new JobName(object.name()),
        object.uid(),
        WorkQueueSpec.read(spec, true),
        Program.of(object),
        retry.isTextual() ? RetryRequest.parse(retry.asText()) : null);
  }

  /**
   * Returns true if the Job has a request to retry dead letters that the status does not answer
   * yet.
   */
  boolean hasPendingRetry(JsonNode status) {
    return retry != null && !retry.isAnswered(status.path("retried"));
  }

  /** Returns the command or URL to notify when the Job ends, or null if there is none. */
  @Nullable EndListener endListener() {
    if (spec.onEndUrl() != null) {
      return EndListener.url(URI.create(spec.onEndUrl()));
    }
    String folder = container.workingDir();
    return spec.onEnd() == null
        ? null
        : EndListener.command(spec.onEnd(), folder == null ? null : new File(folder));
  }
}
