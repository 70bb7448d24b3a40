package io.gleaner.coordinator.backend.slurm.scheduler;

import io.gleaner.coordinator.backend.slurm.command.BatchQueue;
import io.gleaner.coordinator.backend.slurm.command.DeathCheck;
import io.gleaner.coordinator.backend.slurm.folder.RunFolder;
import io.gleaner.coordinator.backend.slurm.request.Resources;
import io.gleaner.coordinator.backend.slurm.request.Shape;
import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.batch.SizeLimit;
import io.gleaner.coordinator.batch.SlurmCommands;
import io.gleaner.coordinator.batch.SlurmJob;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs each worker through {@code srun}, as a step of the job that this run is part of. */
public final class StepScheduler implements Scheduler {
  private static final Logger LOG = LoggerFactory.getLogger(StepScheduler.class);

  private final SlurmCommands slurm;
  private final SurroundingJob job;
  private final Resources item;
  private final int maxSlots;
  private final RunFolder folder;
  private final Map<String, Step> steps = new LinkedHashMap<>();
  private final UsableNodes nodes = new UsableNodes();
  private int started;

  private record Step(String worker, String node, int slots, Process srun) {}

  public StepScheduler(
      SlurmCommands slurm, SurroundingJob job, Resources item, int maxSlots, RunFolder folder) {
    this.slurm = slurm;
    this.job = job;
    this.item = item;
    this.maxSlots = maxSlots;
    this.folder = folder;
    job.nodes().forEach((name, share) -> nodes.add(name, share.resources()));
  }

  public UsableNodes nodes() {
    return nodes;
  }

  @Override
  public synchronized int room() {
    return Math.min(maxSlots, emptiestNode().map(this::freeSlots).orElse(0));
  }

  private Optional<String> emptiestNode() {
    return usableNodes().max(Comparator.comparingInt(this::freeSlots));
  }

  private Stream<String> usableNodes() {
    return nodes.names().stream();
  }

  /** Returns the resources of each usable node that has no worker. */
  public synchronized List<Resources> freeNodes() {
    return usableNodes().filter(node -> usedSlots(node) == 0).map(this::resources).toList();
  }

  /** Returns a node with room for the worker. One with a shape needs a whole node of that size. */
  private Optional<String> nodeFor(WorkerPlan plan) {
    Shape shape = plan.shape();
    return shape == null
        ? emptiestNode().filter(node -> freeSlots(node) >= plan.items())
        : usableNodes()
            .filter(
                node -> usedSlots(node) == 0 && resources(node).capacity().equals(shape.capacity()))
            .findFirst();
  }

  private int usedSlots(String node) {
    return steps.values().stream()
        .filter(step -> step.node().equals(node) && step.srun().isAlive())
        // srun outlives its worker by a moment.
        .filter(step -> folder.isWanted(step.worker()))
        .mapToInt(Step::slots)
        .sum();
  }

  private int freeSlots(String node) {
    int used = usedSlots(node);
    // Each step sees all of the node's GPUs, so two workers would hand out the same ones.
    return used > 0 && item.gpus() > 0 ? 0 : resources(node).slotsFor(item) - used;
  }

  private Resources resources(String node) {
    return nodes.resources(node);
  }

  @Override
  public boolean halvingEases(SizeLimit limit, int slots) {
    return false;
  }

  @Override
  public synchronized void avoid(String node) {
    nodes.leaveOut(node);
  }

  @Override
  public synchronized void allow(String node) {
    nodes.readmit(node);
  }

  /** Does nothing, because a step's node is fixed when it is submitted. */
  @Override
  public void keepOffAvoidedNodes(List<String> ids) {}

  @Override
  public boolean isElastic() {
    return false;
  }

  @Override
  public synchronized Submission submit(String worker, WorkerPlan plan) {
    String node = nodeFor(plan).orElse(null);
    if (node == null) {
      return new Submission.TooLarge();
    }
    List<String> command =
        new ArrayList<>(
            List.of(
                "srun",
                "--jobid=" + job.id(),
                "--job-name=" + DeathCheck.stepName(worker),
                "--nodes=1",
                "--ntasks=1",
                "--nodelist=" + node,
                "--mpi=none",
                "--export=ALL"));
    command.addAll(job.stepRequest(node));
    command.add("/bin/bash");
    command.addAll(folder.scriptCall(worker));
    command.add("step");
    ProcessBuilder srun =
        slurm
            .prepare(command)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(folder.log(worker).toFile()));
    // This run may itself be a step that holds the CPUs. Unlike --overlap, old versions accept
    // this.
    srun.environment().put("SLURM_OVERLAP", "1");
    try {
      String id = job.id() + " (worker " + ++started + ")";
      steps.put(id, new Step(worker, node, plan.items(), srun.start()));
      return new Submission.Accepted(id);
    } catch (IOException e) {
      return new Submission.Failed("srun cannot be started: " + e.getMessage());
    }
  }

  /** Each step has the times of the surrounding job, and is suspended with it. */
  @Override
  public List<SlurmJob> list() {
    Optional<SlurmJob> whole = new BatchQueue(slurm).find(job.id());
    String alive = whole.filter(SlurmJob::isSuspended).map(SlurmJob::state).orElse("RUNNING");
    SlurmJob.Times times = whole.map(SlurmJob::times).orElse(SlurmJob.Times.UNKNOWN);
    List<SlurmJob> jobs = new ArrayList<>();
    synchronized (this) {
      steps.forEach(
          (id, step) -> jobs.add(new SlurmJob(id, state(step.srun(), alive), "", "", "", times)));
    }
    return jobs;
  }

  @Override
  public Set<String> confirmDead(Map<String, DeathCheck.Trace> workers) {
    return new DeathCheck(slurm).confirm(workers);
  }

  private static String state(Process srun, String alive) {
    return srun.isAlive() ? alive : srun.exitValue() == 0 ? "COMPLETED" : "FAILED";
  }

  /** Closes standard input, because Slurm would send a signal to the running items too. */
  @Override
  public synchronized void stop(List<String> ids) {
    for (Process srun : processes(ids)) {
      try {
        srun.getOutputStream().close();
      } catch (IOException e) {
        LOG.debug("srun has already exited", e);
      }
    }
  }

  @Override
  public synchronized void cancel(List<String> ids) {
    // srun answers SIGTERM by killing its step.
    processes(ids).forEach(Process::destroy);
  }

  private List<Process> processes(List<String> ids) {
    return ids.stream().flatMap(id -> Stream.ofNullable(steps.get(id))).map(Step::srun).toList();
  }
}
