package io.gleaner.coordinator.backend.slurm.scheduler;

import io.gleaner.coordinator.backend.slurm.command.BatchQueue;
import io.gleaner.coordinator.backend.slurm.command.DeathCheck;
import io.gleaner.coordinator.backend.slurm.folder.RunFolder;
import io.gleaner.coordinator.backend.slurm.request.AllocationSize;
import io.gleaner.coordinator.backend.slurm.request.Shape;
import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.batch.SizeLimit;
import io.gleaner.coordinator.batch.SlurmCommands;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.notation.JobName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Submits each worker as a batch job of its own. */
public final class BatchScheduler implements Scheduler {
  private static final Logger LOG = LoggerFactory.getLogger(BatchScheduler.class);

  /** Matches the answer of {@code sbatch --parsable}, around which a site may print more. */
  private static final Pattern JOB_ID = Pattern.compile("(?m)^([0-9]+)(?:;\\S+)?$");

  private static final Pattern SUBMIT_LIMIT = Pattern.compile("(Max|Grp)SubmitJob");
  private static final Pattern PERSONAL_LIMIT =
      Pattern.compile("AssocMaxSubmitJobLimit|MaxSubmitJobPerUser");

  private final SlurmCommands slurm;
  private final BatchQueue queue;
  private final JobName job;
  private final AllocationSize size;
  private final RunFolder folder;
  private final Set<String> avoided = new ConcurrentSkipListSet<>();

  private final int maxSlots;

  /** Whether an allocation may have fewer slots, as it may unless -p counts workers. */
  private final boolean mayShrink;

  public BatchScheduler(
      SlurmCommands slurm,
      JobName job,
      AllocationSize size,
      int maxSlots,
      boolean mayShrink,
      RunFolder folder) {
    this.slurm = slurm;
    this.queue = new BatchQueue(slurm);
    this.job = job;
    this.size = size;
    this.maxSlots = maxSlots;
    this.mayShrink = mayShrink;
    this.folder = folder;
  }

  @Override
  public int room() {
    return maxSlots;
  }

  @Override
  public boolean halvingEases(SizeLimit limit, int slots) {
    return mayShrink && size.halvingEases(limit, slots);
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
  public boolean isElastic() {
    return true;
  }

  @Override
  public Submission submit(String worker, WorkerPlan plan) {
    Shape shape = plan.shape();
    AllocationSize rules = shape == null ? size : size.forItem(shape.capacity());
    int slots = shape == null ? plan.items() : 1;
    SlurmCommands.Output output = slurm.run(command(worker, rules, slots));
    Matcher id = JOB_ID.matcher(output.text());
    if (output.succeeded() && id.find()) {
      return new Submission.Accepted(id.group(1));
    }
    String message = output.error().isEmpty() ? "sbatch printed no job id" : output.error();
    if (SUBMIT_LIMIT.matcher(message).find()) {
      return new Submission.OverLimit(message, PERSONAL_LIMIT.matcher(message).find());
    }
    return output.isTemporaryFailure()
        ? new Submission.Failed(message)
        : new Submission.Rejected(rules.withAdvice(message, slots));
  }

  /** Returns the command line, in which later options override earlier ones. */
  private List<String> command(String worker, AllocationSize rules, int slots) {
    List<String> command = new ArrayList<>(List.of("sbatch", "--job-name=gleaner-" + job));
    command.addAll(rules.options().words());
    String log = folder.log(worker).toString().replace("%", "%%");
    command.addAll(
        List.of(
            "--no-requeue",
            "--parsable",
            "--nodes=1",
            "--ntasks=1",
            "--open-mode=append",
            "--output=" + log,
            "--error=" + log));
    command.addAll(rules.request(slots));
    excludedNodes().ifPresent(nodes -> command.add("--exclude=" + nodes));
    command.addAll(folder.scriptCall(worker));
    return command;
  }

  private Optional<String> excludedNodes() {
    return avoided.isEmpty() || size.options().has("nodelist")
        ? Optional.empty()
        : Optional.of(
            Stream.concat(size.options().value("exclude").stream(), avoided.stream())
                .collect(Collectors.joining(",")));
  }

  @Override
  public void keepOffAvoidedNodes(List<String> ids) {
    excludedNodes()
        .ifPresent(nodes -> {
          for (String id : ids) {
            SlurmCommands.Output output =
                slurm.run(List.of("scontrol", "update", "JobId=" + id, "ExcNodeList=" + nodes));
            LOG.debug("Excluding {} for job {}: {}", nodes, id, output);
          }
        });
  }

  @Override
  public List<SlurmJob> list() {
    return queue.list();
  }

  @Override
  public Set<String> confirmDead(Map<String, DeathCheck.Trace> workers) {
    return new DeathCheck(slurm).confirm(workers);
  }

  @Override
  public void stop(List<String> ids) {
    queue.stop(ids);
  }

  @Override
  public void cancel(List<String> ids) {
    queue.cancel(ids);
  }
}
