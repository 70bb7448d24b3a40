package io.gleaner.coordinator.applied.display;

import io.gleaner.coordinator.applied.display.Tables.JobView;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerRecord.PodPhase;
import java.time.Instant;
import java.util.List;

/**
 * Draws an object with the Jobs and workers that it owns, as the {@code kubectl tree} plugin does.
 */
public final class Tree {
  private final List<StoredObject> jobs;
  private final List<WorkerRecord> workers;
  private final Instant now;
  private final TabWriter text = TabWriter.describing();

  private Tree(List<StoredObject> jobs, List<WorkerRecord> workers, Instant now) {
    this.jobs = jobs;
    this.workers = workers;
    this.now = now;
    text.line("NAME\tREADY\tREASON\tSTATUS\tAGE");
  }

  /**
   * Returns the tree below {@code root}. Entries of {@code jobs} and {@code workers} that do not
   * belong to it are ignored.
   */
  public static String of(
      StoredObject root, List<StoredObject> jobs, List<WorkerRecord> workers, Instant now) {
    Tree tree = new Tree(jobs, workers, now);
    tree.object(root, "", "");
    return tree.text.toString();
  }

  private void object(StoredObject object, String first, String rest) {
    boolean hasStatus = object.key().kind() != Kind.CRON_JOB && !object.key().kind().holdsData();
    String name = first + object.key().kind().text() + "/" + object.name();
    row(name, "-", "", hasStatus ? new JobView(object).statusColumn() : "", object.createdAt());
    List<StoredObject> children = jobs.stream().filter(job -> job.belongsTo(object)).toList();
    List<WorkerRecord> own =
        workers.stream().filter(worker -> worker.owner().equals(object.asOwner())).toList();
    int left = children.size() + own.size();
    for (StoredObject child : children) {
      left--;
      object(child, rest + (left > 0 ? "├─" : "└─"), rest + (left > 0 ? "│ " : "  "));
    }
    for (WorkerRecord worker : own) {
      left--;
      worker(worker, rest + (left > 0 ? "├─" : "└─"));
    }
  }

  private void worker(WorkerRecord worker, String first) {
    String reason =
        switch (worker.phase()) {
          case PENDING, BACKING_OFF ->
              worker.configError() == null ? "ContainersNotReady" : WorkerRecord.CONFIG_ERROR;
          case RUNNING -> "";
          case SUCCEEDED -> "PodCompleted";
          case FAILED -> "PodFailed";
        };
    String ready = Description.trueOrFalse(worker.phase() == PodPhase.RUNNING);
    row(first + "Worker/" + worker.name(), ready, reason, worker.status(), worker.createdAt());
  }

  private void row(String name, String ready, String reason, String status, Instant since) {
    text.line(String.join("\t", name, ready, reason, status, Ages.since(since, now)));
  }
}
