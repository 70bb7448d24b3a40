package io.gleaner.coordinator.applied.display;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.client.Applier;
import io.gleaner.coordinator.applied.display.Tables.JobView;
import io.gleaner.coordinator.applied.objects.Event;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.StoredObject.Owner;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerRecord.PodPhase;
import io.gleaner.coordinator.applied.objects.WorkerRecord.ProgramRun;
import io.gleaner.coordinator.controller.cronjob.CronJobStatus;
import io.gleaner.coordinator.controller.job.JobCondition;
import io.gleaner.coordinator.controller.job.JobSpec;
import io.gleaner.coordinator.controller.job.JobStatus;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Formats objects as {@code kubectl describe} does, omitting the fields that only matter in a
 * cluster.
 */
public final class Description {
  private static final String NONE = "<none>";
  private static final String UNSET = "<unset>";

  /** Go's RFC1123Z: {@code Mon, 02 Jan 2006 15:04:05 -0700}. */
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss Z", Locale.ROOT);

  private final ZoneId zone;
  private final TabWriter out = TabWriter.describing();

  private Description(ZoneId zone) {
    this.zone = zone;
  }

  /** Returns the description of an object, including its events. */
  public static String of(StoredObject object, List<Event> events, ZoneId zone, Instant now) {
    Description text = new Description(zone);
    text.head(object);
    if (object.key().kind().holdsData()) {
      return text.out + ConfigDescription.contents(object);
    }
    if (object.key().kind() == Kind.CRON_JOB) {
      text.cronJob(object);
    } else {
      text.job(object, new JobView(object), now);
    }
    text.events(events, now);
    return text.out.toString();
  }

  /** Returns the description of a worker. */
  public static String of(WorkerRecord worker, ZoneId zone) {
    Description text = new Description(zone);
    text.worker(worker, worker.run());
    return text.out.toString();
  }

  private void head(StoredObject object) {
    field("Name", object.name());
    if (object.namespace().isNamed()) {
      field("Namespace", object.namespace().name());
    }
    if (object.key().kind() != Kind.CRON_JOB && !object.key().kind().holdsData()) {
      field("Selector", "batch.kubernetes.io/controller-uid=" + object.uid());
    }
    pairs(0, "Labels", object.manifest().at("/metadata/labels"), "=");
    ObjectNode annotations = object.manifest().deepCopy().withObject("/metadata/annotations");
    // Like kubectl, hide this annotation, because it repeats the whole object.
    annotations.remove(Applier.LAST_APPLIED);
    pairs(0, "Annotations", annotations, ": ");
    field("Controlled By", object.owner());
  }

  private void job(StoredObject job, JobView view, Instant now) {
    JsonNode spec = job.spec();
    JobStatus status = view.status();
    field("Parallelism", view.parallelism());
    field("Completions", view.completions() == null ? UNSET : view.completions());
    String mode = spec.path("completionMode").asText("NonIndexed");
    field("Completion Mode", mode);
    field("Suspend", spec.path("suspend").asBoolean(false));
    boolean hasLimitPerIndex = spec.has("backoffLimitPerIndex");
    int defaultLimit = hasLimitPerIndex ? Integer.MAX_VALUE : JobSpec.DEFAULT_BACKOFF_LIMIT;
    field("Backoff Limit", spec.path("backoffLimit").asInt(defaultLimit));
    ifSet("TTL Seconds After Finished", spec.path("ttlSecondsAfterFinished"), "");
    field("Start Time", status.startTime());
    field("Completed At", status.completionTime());
    field("Duration", status.completionTime() == null ? null : view.duration(now));
    ifSet("Active Deadline Seconds", spec.path("activeDeadlineSeconds"), "s");
    field(
        "Pods Statuses",
        "%s Active (%s Ready) / %s Succeeded / %s Failed"
            .formatted(status.active(), status.ready(), status.succeeded(), status.failed()));
    if (mode.equals("Indexed")) {
      field("Completed Indexes", job.status().path("completedIndexes").asText(NONE));
    }
    items(job.status());
    template(job);
    if (!status.conditions().isEmpty()) {
      out.line("Conditions:");
      row("Type", "Status", "Reason", "Message");
    }
    for (JobCondition it : status.conditions()) {
      row(it.type().text(), trueOrFalse(it.status()), it.reason(), it.message());
    }
  }

  /**
   * Writes a WorkQueueJob's item counts, results file and current problem, if its status has them.
   */
  private void items(JsonNode status) {
    JsonNode items = status.path("items");
    if (items.isObject()) {
      field(
          "Items",
          "%s Total / %s Filled / %s Done / %s Failed"
              .formatted(
                  items.path("total").asText("?"),
                  items.path("filled").asLong(),
                  items.path("done").asLong(),
                  items.path("failed").asLong()));
      field("Results", items.path("results").asText());
      ifSet("Missing Results", items.path("missingResults"), "");
    }
    ifSet("Trouble", status.path("trouble"), "");
  }

  private void cronJob(StoredObject cronJob) {
    JsonNode spec = cronJob.spec();
    field("Schedule", spec.path("schedule").asText());
    ifSet("Time Zone", spec.path("timeZone"), "");
    field("Concurrency Policy", spec.path("concurrencyPolicy").asText("Allow"));
    field("Suspend", trueOrFalse(spec.path("suspend").asBoolean()));
    field("Successful Job History Limit", spec.path("successfulJobsHistoryLimit").asText("3"));
    field("Failed Job History Limit", spec.path("failedJobsHistoryLimit").asText("1"));
    JsonNode deadline = spec.path("startingDeadlineSeconds");
    field("Starting Deadline Seconds", deadline.isMissingNode() ? UNSET : deadline.asText() + "s");
    field("Selector", UNSET);
    field("Parallelism", cronJob.jobSpec().path("parallelism").asText(UNSET));
    field("Completions", cronJob.jobSpec().path("completions").asText(UNSET));
    ifSet("Active Deadline Seconds", cronJob.jobSpec().path("activeDeadlineSeconds"), "s");
    template(cronJob);
    CronJobStatus status = CronJobStatus.read(cronJob.status());
    Instant last = status.lastScheduleTime();
    field("Last Schedule Time", last == null ? UNSET : last);
    field("Active Jobs", status.active().isEmpty() ? NONE : String.join(", ", status.active()));
  }

  private void worker(WorkerRecord worker, @Nullable ProgramRun run) {
    field("Name", worker.name());
    field("Node", worker.node());
    field("Start Time", worker.createdAt());
    field("Status", worker.status());
    field("Controlled By", worker.owner());
    field("Completion Index", worker.place().index());
    field("Log File", worker.logFile());
    out.line("Containers:");
    out.line(1, "worker:");
    field(2, "Process ID", run == null ? null : run.pid());
    boolean running = worker.phase() == PodPhase.RUNNING && run != null;
    boolean pending = worker.phase() == PodPhase.PENDING;
    field(2, "State", running ? "Running" : worker.phase().isEnd() ? "Terminated" : "Waiting");
    String waiting = worker.configError() == null ? "ContainerCreating" : WorkerRecord.CONFIG_ERROR;
    field(3, "Reason", running ? null : pending ? waiting : worker.phase().text());
    field(3, "Message", worker.configError());
    if (run != null) {
      field(3, "Exit Code", running ? null : run.exitCode());
      field(3, "Started", run.startedAt());
      field(3, "Finished", run.finishedAt());
    }
    field(2, "Ready", trueOrFalse(worker.phase() == PodPhase.RUNNING));
    field(2, "Restart Count", worker.restarts());
  }

  private void pairs(int level, String name, JsonNode object, String between) {
    if (object.isEmpty()) {
      field(level, name, NONE);
    }
    String label = name + ":";
    for (Map.Entry<String, JsonNode> pair : object.properties()) {
      out.line(level, label + "\t" + pair.getKey() + between + pair.getValue().asText());
      label = "";
    }
  }

  private void template(StoredObject object) {
    JsonNode container = object.container();
    out.line("Pod Template:");
    pairs(1, "Labels", object.jobSpec().at("/template/metadata/labels"), "=");
    out.line(1, "Containers:");
    out.line("   " + container.path("name").asText() + ":");
    field(2, "Image", container.path("image").asText(NONE));
    words("Command", container.path("command"));
    words("Args", container.path("args"));
    field(2, "Working Dir", container.path("workingDir").textValue());
    if (!container.path("envFrom").isEmpty()) {
      out.line(2, "Environment Variables from:");
      container.path("envFrom").forEach(source -> out.line(3, ConfigDescription.envFrom(source)));
    }
    out.line(2, "Environment:" + (container.path("env").isEmpty() ? "\t" + NONE : ""));
    for (JsonNode variable : container.path("env")) {
      field(3, variable.path("name").asText(), ConfigDescription.value(variable));
    }
  }

  private void words(String name, JsonNode words) {
    if (!words.isEmpty()) {
      out.line(2, name + ":");
      words.forEach(word -> word.asText().lines().forEach(line -> out.line(3, line)));
    }
  }

  private void events(List<Event> events, Instant now) {
    out.line("Events:" + (events.isEmpty() ? "\t" + NONE : ""));
    if (!events.isEmpty()) {
      row("Type", "Reason", "Age", "From", "Message");
      row("----", "------", "----", "----", "-------");
    }
    for (Event event : events.stream().sorted(Comparator.comparing(Event::last)).toList()) {
      String age = Ages.since(event.first(), now);
      if (event.count() > 1) {
        age = "%s (x%s over %s)".formatted(Ages.since(event.last(), now), event.count(), age);
      }
      row(event.type().text(), event.reason(), age, event.from(), event.message().strip());
    }
  }

  static String trueOrFalse(boolean value) {
    return value ? "True" : "False";
  }

  private void row(String... cells) {
    out.line(1, String.join("\t", cells));
  }

  private void field(String name, @Nullable Object value) {
    field(0, name, value);
  }

  /**
   * Writes a "name: value" line at the given indentation level, or nothing if the value is null.
   */
  private void field(int level, String name, @Nullable Object value) {
    if (value instanceof Instant time) {
      field(level, name, TIME.format(time.atZone(zone)));
    } else if (value instanceof Owner owner) {
      field(level, name, owner.key().kind().text() + "/" + owner.key().name());
    } else if (value != null) {
      out.line(level, name + ":\t" + value);
    }
  }

  private void ifSet(String name, JsonNode value, String unit) {
    if (!value.isMissingNode() && !value.isNull()) {
      field(name, value.asText() + unit);
    }
  }
}
