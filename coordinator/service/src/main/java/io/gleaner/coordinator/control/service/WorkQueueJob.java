package io.gleaner.coordinator.control.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.config.JobName;
import io.gleaner.coordinator.control.ProgramRunner.Program;
import io.gleaner.coordinator.control.RetryRequest;
import io.gleaner.coordinator.control.StoredObject;
import io.gleaner.coordinator.manifest.WorkQueueSpec;
import io.gleaner.coordinator.notify.EndNotice.EndListener;
import io.gleaner.failure.GleanerException;
import java.io.File;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** A WorkQueueJob. Its container has the command for each item, or none for a Java handler. */
record WorkQueueJob(
    StoredObject object,
    JobName name,
    String uid,
    WorkQueueSpec spec,
    Program container,
    @Nullable RetryRequest retry) {
  /** Reads what was validated when it was applied. */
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

  /** Whether somebody has asked for dead letters to be put back, and the status has no answer. */
  boolean owesAnswer(JsonNode status) {
    return retry != null && !retry.isAnswered(status.path("retried"));
  }

  /** Who is told of its end; null for nobody. */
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
