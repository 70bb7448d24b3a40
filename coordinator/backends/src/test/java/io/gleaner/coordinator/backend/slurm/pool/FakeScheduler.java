package io.gleaner.coordinator.backend.slurm.pool;

import io.gleaner.coordinator.backend.slurm.command.DeathCheck;
import io.gleaner.coordinator.backend.slurm.folder.RunFolder;
import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.backend.slurm.scheduler.Scheduler;
import io.gleaner.coordinator.batch.SizeLimit;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Size;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A Slurm whose jobs do what the test says. */
final class FakeScheduler implements Scheduler {
  final List<Job> jobs = new ArrayList<>();
  final List<SlurmJob> others = new ArrayList<>();
  final List<String> stopped = new ArrayList<>();
  final List<String> avoided = new ArrayList<>();
  final List<String> redirected = new ArrayList<>();
  final Set<String> nodesDown = new HashSet<>();

  /** Gives the answer to a submission, or null to accept it. */
  Supplier<@Nullable Submission> refusal = () -> null;

  /** Gives the reason why a pending job waits, or null to leave its reason as it is. */
  Function<Job, @Nullable String> reasons = job -> null;

  boolean elastic = true;
  boolean answering = true;
  int submissions;
  int requestedSlots;
  Size requestedCapacity = Size.NONE;
  int listings;
  long bootTime;
  private final RunFolder folder;

  FakeScheduler(RunFolder folder) {
    this.folder = folder;
  }

  final class Job {
    final String id = Integer.toString(jobs.size() + 1);
    final String worker;
    final WorkerPlan plan;
    final int slots;
    String state = "PENDING";
    String reason = "None";
    SlurmJob.Times times = new SlurmJob.Times(100, 200);

    Job(String worker, WorkerPlan plan) {
      this.worker = worker;
      this.plan = plan;
      this.slots = plan.range().size();
    }

    Size capacity() {
      return plan.requireShape().capacity();
    }

    void start() {
      state = "RUNNING";
      report("started node" + id);
    }

    void exit(int code) {
      report("exit " + code);
      state = code == 0 || code == 75 ? "COMPLETED" : "FAILED";
    }

    void report(String line) {
      append(".status", line);
    }

    void append(String suffix, String line) {
      try {
        Files.writeString(
            folder.files().file(worker + suffix), line + "\n", StandardOpenOption.APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    boolean isLive() {
      return state.matches("PENDING|RUNNING|SUSPENDED");
    }
  }

  List<Job> live() {
    return jobs.stream().filter(Job::isLive).toList();
  }

  @Override
  public int room() {
    return elastic || avoided.isEmpty() ? 4 : 0;
  }

  @Override
  public boolean halvingEases(SizeLimit limit, int slots) {
    return elastic && slots > 1;
  }

  @Override
  public void avoid(String node) {
    avoided.add(node);
  }

  @Override
  public void allow(String node) {
    avoided.remove(node);
  }

  @Override
  public void keepOffAvoidedNodes(List<String> ids) {
    redirected.addAll(ids);
  }

  @Override
  public Set<String> confirmDead(Map<String, DeathCheck.Trace> workers) {
    return workers.entrySet().stream()
        .filter(it -> isDead(it.getValue()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private boolean isDead(DeathCheck.Trace trace) {
    return bootTime > trace.startedAt()
        || !(trace.nodeFailed() || nodesDown.contains(trace.node()));
  }

  @Override
  public Submission submit(String worker, WorkerPlan plan) {
    submissions++;
    requestedSlots = plan.range().size();
    requestedCapacity = plan.shape() == null ? Size.NONE : plan.requireShape().capacity();
    Submission refused = refusal.get();
    if (refused != null) {
      return refused;
    }
    Job job = new Job(worker, plan);
    jobs.add(job);
    return new Submission.Accepted(job.id);
  }

  @Override
  public List<SlurmJob> list() {
    listings++;
    if (!answering) {
      throw GleanerException.unreachable("squeue failed: Socket timed out", null);
    }
    for (Job job : live()) {
      job.reason = Objects.requireNonNullElse(reasons.apply(job), job.reason);
    }
    List<SlurmJob> all = new ArrayList<>(others);
    jobs.forEach(job ->
        all.add(
            new SlurmJob(
                job.id,
                job.state,
                job.reason,
                "main",
                folder.scriptCall(job.worker).get(0),
                job.times)));
    return all;
  }

  @Override
  public void stop(List<String> ids) {
    stopped.addAll(ids);
    live().stream()
        .filter(job -> job.state.equals("PENDING") && ids.contains(job.id))
        .forEach(job -> job.state = "CANCELLED");
  }

  @Override
  public void cancel(List<String> ids) {
    live().stream().filter(job -> ids.contains(job.id)).forEach(job -> job.state = "CANCELLED");
  }

  @Override
  public boolean isElastic() {
    return elastic;
  }
}
