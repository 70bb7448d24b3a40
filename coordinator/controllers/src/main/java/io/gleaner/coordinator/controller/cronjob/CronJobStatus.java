package io.gleaner.coordinator.controller.cronjob;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.controller.job.spec.JobStatusJson;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of a CronJob, with the field names of Kubernetes' CronJobStatus.
 *
 * @param active the names of the Jobs that were started and have not been seen to finish, oldest
 *     first
 * @param lastScheduleTime the scheduled time of the most recently started Job, or null if none has
 *     been started
 */
public record CronJobStatus(
    List<String> active, @Nullable Instant lastScheduleTime, @Nullable Instant lastSuccessfulTime) {
  /** The status of a CronJob that was never reconciled. */
  public static final CronJobStatus NEW = new CronJobStatus(List.of(), null, null);

  /** Converts this status to JSON in Kubernetes' format. */
  public ObjectNode json() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    if (!active.isEmpty()) {
      ArrayNode jobs = json.putArray("active");
      for (String name : active) {
        jobs.addObject().put("apiVersion", "batch/v1").put("kind", "Job").put("name", name);
      }
    }
    JobStatusJson.put(json, "lastScheduleTime", lastScheduleTime);
    JobStatusJson.put(json, "lastSuccessfulTime", lastSuccessfulTime);
    return json;
  }

  /** Parses JSON produced by {@link #json}. An empty object yields the status of a new CronJob. */
  public static CronJobStatus read(JsonNode json) {
    return new CronJobStatus(
        json.path("active").valueStream().map(job -> job.path("name").asText()).toList(),
        JobStatusJson.time(json, "lastScheduleTime"),
        JobStatusJson.time(json, "lastSuccessfulTime"));
  }
}
