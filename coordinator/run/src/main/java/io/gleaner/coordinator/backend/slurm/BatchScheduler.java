package io.gleaner.coordinator.backend.slurm;

import io.gleaner.config.JobName;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Submits each worker as a batch job of its own. */
final class BatchScheduler implements Scheduler {
  private static final Logger LOG = LoggerFactory.getLogger(BatchScheduler.class);

  /** Matches the answer of {@code sbatch --parsable}, around which a site may print more. */
  private static final Pattern JOB_ID = Pattern.compile("(?m)^([0-9]+)(?:;\\S+)?$");

  private static final Pattern SUBMIT_LIMIT = Pattern.compile("(Max|Grp)SubmitJob");
  private static final Pattern PERSONAL_LIMIT =
      Pattern.compile("AssocMaxSubmitJobLimit|MaxSubmitJobPerUser");

  private final SlurmCommands slurm;
  private final JobName job;
  private final AllocationSize size;
  private final RunFolder folder;
  private final Set<String> avoided = new ConcurrentSkipListSet<>();

  private final int maxSlots;

  /** Whether an allocation may have fewer slots, as it may unless -p counts workers. */
  private final boolean mayShrink;

  BatchScheduler(
      SlurmCommands slurm,
      JobName job,
      AllocationSize size,
      int maxSlots,
      boolean mayShrink,
      RunFolder folder) {
    this.slurm = slurm;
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
  public boolean isElastic() {
    return true;
  }

  @Override
  public Submission submit(String worker, int slots) {
    SlurmCommands.Output output = slurm.run(command(worker, slots));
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
        : new Submission.Rejected(message);
  }

  /** Returns the command line, in which later options override earlier ones. */
  private List<String> command(String worker, int slots) {
    List<String> command = new ArrayList<>(List.of("sbatch", "--job-name=gleaner-" + job));
    command.addAll(size.options().words());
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
    command.addAll(size.request(slots));
    if (!avoided.isEmpty() && !size.options().has("nodelist")) {
      List<String> nodes =
          Stream.concat(size.options().value("exclude").stream(), avoided.stream()).toList();
      command.add("--exclude=" + String.join(",", nodes));
    }
    command.addAll(folder.scriptCall(worker));
    return command;
  }

  @Override
  public List<SlurmJob> list() {
    return SlurmJob.parse(
        slurm.ask(
            List.of(
                "squeue",
                "--noheader",
                "--all",
                "--federation",
                "--me",
                "--states=all",
                "--format=" + SlurmJob.FORMAT)));
  }

  @Override
  public void stop(List<String> ids) {
    // In this order, a job that starts between the two commands is not missed. A signal for the
    // batch script alone spares the running items, and the job ends as COMPLETED. For SIGTERM,
    // Slurm would log the job as cancelled.
    for (List<String> options :
        List.of(
            List.of("--state=PENDING"), List.of("--state=RUNNING", "--batch", "--signal=USR1"))) {
      SlurmCommands.Output output = slurm.run(scancel(options, ids));
      LOG.debug("scancel {} {}: {}", options, ids, output);
    }
  }

  @Override
  public void cancel(List<String> ids) {
    try {
      slurm
          .prepare(scancel(List.of(), ids))
          .redirectOutput(Redirect.DISCARD)
          .redirectError(Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      LOG.warn("Slurm jobs {} could not be cancelled: {}", ids, e.getMessage());
    }
  }

  private static List<String> scancel(List<String> options, List<String> ids) {
    return Stream.of(List.of("scancel", "--quiet"), options, ids).flatMap(List::stream).toList();
  }
}
