package io.gleaner.coordinator.applied.display;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.coordinator.applied.display.Table.Column;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerRecord.PodPhase;
import io.gleaner.coordinator.applied.objects.WorkerRecord.ProgramRun;
import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterWorker;
import io.gleaner.coordinator.controller.cronjob.CronJobStatus;
import io.gleaner.coordinator.controller.job.JobStatus;
import io.gleaner.coordinator.controller.job.spec.JobStatusJson;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the tables of {@code gleaner get}. The columns follow Kubernetes' {@code
 * pkg/printers/internalversion}.
 */
public final class Tables {
  private static final String NONE = "<none>";

  private Tables() {}

  public static Table jobs(List<StoredObject> jobs, Instant now) {
    return Table.of(
        jobs.stream().map(JobView::new).toList(),
        3,
        new Column<>("NAME", view -> view.job().name()),
        new Column<>("STATUS", JobView::statusColumn),
        new Column<>("COMPLETIONS", JobView::completionsColumn),
        new Column<>("DURATION", view -> view.duration(now)),
        new Column<>("AGE", view -> age(view.job(), now)),
        new Column<>("CONTAINERS", view -> container(view.job(), "name")),
        new Column<>("IMAGES", view -> container(view.job(), "image")),
        new Column<>("SELECTOR", view -> "batch.kubernetes.io/controller-uid=" + view.job().uid()));
  }

  /** Lists WorkQueueJobs, with the columns of a Job and the number of finished items. */
  public static Table workQueueJobs(List<StoredObject> jobs, Instant now) {
    return Table.of(
        jobs.stream().map(JobView::new).toList(),
        1,
        new Column<>("NAME", view -> view.job().name()),
        new Column<>("STATUS", JobView::statusColumn),
        new Column<>("ITEMS", JobView::itemsColumn),
        new Column<>("COMPLETIONS", JobView::completionsColumn),
        new Column<>("DURATION", view -> view.duration(now)),
        new Column<>("AGE", view -> age(view.job(), now)),
        new Column<>("CONTAINERS", view -> container(view.job(), "name")));
  }

  public static Table cronJobs(List<StoredObject> cronJobs, Instant now) {
    return Table.of(
        cronJobs,
        3,
        new Column<>("NAME", StoredObject::name),
        new Column<>("SCHEDULE", job -> job.spec().path("schedule").asText()),
        new Column<>("TIMEZONE", job -> job.spec().path("timeZone").asText(NONE)),
        new Column<>(
            "SUSPEND", job -> Description.trueOrFalse(job.spec().path("suspend").asBoolean())),
        new Column<>("ACTIVE", job -> String.valueOf(job.status().path("active").size())),
        new Column<>("LAST SCHEDULE", job -> lastSchedule(job, now)),
        new Column<>("AGE", job -> age(job, now)),
        new Column<>("CONTAINERS", job -> container(job, "name")),
        new Column<>("IMAGES", job -> container(job, "image")),
        new Column<>("SELECTOR", job -> NONE));
  }

  public static Table configMaps(List<StoredObject> configMaps, Instant now) {
    return Table.of(
        configMaps,
        0,
        new Column<>("NAME", StoredObject::name),
        new Column<>("DATA", Tables::entryCount),
        new Column<>("AGE", object -> age(object, now)));
  }

  /** Lists Secrets, without their values. */
  public static Table secrets(List<StoredObject> secrets, Instant now) {
    return Table.of(
        secrets,
        0,
        new Column<>("NAME", StoredObject::name),
        new Column<>("TYPE", object -> object.manifest().path("type").asText()),
        new Column<>("DATA", Tables::entryCount),
        new Column<>("AGE", object -> age(object, now)));
  }

  private static String entryCount(StoredObject object) {
    JsonNode manifest = object.manifest();
    return String.valueOf(manifest.path("data").size() + manifest.path("binaryData").size());
  }

  /** Lists local workers as {@code kubectl get pods} lists pods. */
  public static Table workers(List<WorkerRecord> workers, Instant now) {
    return Table.of(
        workers,
        4,
        new Column<>("NAME", WorkerRecord::name),
        new Column<>("READY", worker -> worker.phase() == PodPhase.RUNNING ? "1/1" : "0/1"),
        new Column<>(
            "STATUS",
            worker -> worker.configError() == null ? worker.status() : WorkerRecord.CONFIG_ERROR),
        new Column<>("RESTARTS", worker -> restarts(worker, now)),
        new Column<>("AGE", worker -> Ages.since(worker.createdAt(), now)),
        new Column<>("IP", worker -> NONE),
        new Column<>("NODE", WorkerRecord::node),
        new Column<>("NOMINATED NODE", worker -> NONE),
        new Column<>("READINESS GATES", worker -> NONE));
  }

  /** Lists the workers that run as pods in a Kubernetes cluster. */
  public static Table clusterWorkers(List<ClusterWorker> workers, Instant now) {
    return Table.of(
        workers,
        2,
        new Column<>("NAME", ClusterWorker::name),
        new Column<>("JOB", ClusterWorker::job),
        new Column<>("READY", worker -> worker.ready() ? "1/1" : "0/1"),
        new Column<>("STATUS", ClusterWorker::status),
        new Column<>("RESTARTS", worker -> String.valueOf(worker.restarts())),
        new Column<>("AGE", worker -> Ages.since(worker.createdAt(), now)),
        new Column<>("IP", worker -> worker.ip().isEmpty() ? NONE : worker.ip()),
        new Column<>("NODE", worker -> worker.node().isEmpty() ? NONE : worker.node()));
  }

  private static String restarts(WorkerRecord worker, Instant now) {
    ProgramRun run = worker.run();
    if (worker.restarts() == 0 || run == null) {
      return String.valueOf(worker.restarts());
    }
    Instant last = run.finishedAt() == null ? run.startedAt() : run.finishedAt();
    return "%s (%s ago)".formatted(worker.restarts(), Ages.since(last, now));
  }

  private static String lastSchedule(StoredObject cronJob, Instant now) {
    Instant last = CronJobStatus.read(cronJob.status()).lastScheduleTime();
    return last == null ? NONE : Ages.since(last, now);
  }

  private static String age(StoredObject object, Instant now) {
    return Ages.since(object.createdAt(), now);
  }

  private static String container(StoredObject object, String field) {
    return object.container().path(field).asText();
  }

  /** Computes the displayed values of a Job from its manifest and its status. */
  record JobView(StoredObject job, JobStatus status) {
    JobView(StoredObject job) {
      this(job, JobStatusJson.read(job.status()));
    }

    @Nullable Integer completions() {
      JsonNode spec = job.spec();
      if (spec.has("completions")) {
        return spec.get("completions").intValue();
      }
      boolean queue = job.key().kind() == Kind.WORK_QUEUE_JOB;
      return queue || spec.has("parallelism") ? null : Integer.valueOf(1);
    }

    int parallelism() {
      return job.spec().path("parallelism").asInt(1);
    }

    String completionsColumn() {
      return status.completions(completions(), parallelism());
    }

    /** Returns "finished/total" for the items. The total is a question mark until it is known. */
    String itemsColumn() {
      JsonNode items = job.status().path("items");
      long ended = items.path("done").asLong() + items.path("failed").asLong();
      return ended + "/" + (items.has("total") ? items.path("total").asText() : "?");
    }

    String statusColumn() {
      return status.word(job.deletion() != null);
    }

    /**
     * Returns how long the Job has run. As in kubectl, the duration of a failed Job keeps growing,
     * because it has no completionTime.
     */
    String duration(Instant now) {
      Instant start = status.startTime();
      Instant end = status.completionTime();
      return start == null ? "" : Ages.human(Duration.between(start, end == null ? now : end));
    }
  }
}
