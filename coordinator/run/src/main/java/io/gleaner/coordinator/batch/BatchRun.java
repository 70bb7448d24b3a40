package io.gleaner.coordinator.batch;

import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.util.Map;
import java.util.Optional;

/**
 * The note in a state folder which says that the Job's last run was a Slurm batch job. Such a run
 * may come back by itself when Slurm requeues the job, and is resumed by submitting its script.
 */
public record BatchRun(StateFolder folder, BatchJob job, Stage stage) {
  private static final String FILE = StateEntry.SLURM_BATCH_JOB.fileName();

  /** How far the run has come. */
  public enum Stage {
    /** The run is under way, or was stopped before the Job had ended. */
    BEGUN,
    /** The run has left in order to requeue its batch job. */
    REQUEUING,
    /** The run has seen the Job end, so a later start of its batch job is a new run. */
    ENDED
  }

  /** Returns whether this process was started by a batch script, and not by a person. */
  public static boolean isInBatchScript(Map<String, String> env) {
    return ownJob(env).isPresent();
  }

  private static Optional<BatchJob> ownJob(Map<String, String> env) {
    // Remote desktops and notebooks are batch jobs too, but their users have a terminal.
    return BatchJob.of(env)
        .filter(job -> !Terminal.isStandardInput() && !Terminal.isStandardError());
  }

  /** Returns the note, or empty if there is none or it is damaged. */
  public static Optional<BatchRun> read(StateFolder folder) {
    return folder
        .note(FILE)
        .filter(
            text -> text.matches("(BEGUN|REQUEUING|ENDED) " + BatchJob.ID + " [0-9]{1,9}( \\S+)?"))
        .map(text -> (text + " ").split(" ", -1))
        .map(words ->
            new BatchRun(
                folder,
                new BatchJob(words[1], Integer.parseInt(words[2]), words[3]),
                Stage.valueOf(words[0])));
  }

  /** Returns the note if Slurm is going to start the run again. */
  public static Optional<BatchRun> queued(StateFolder folder, Map<String, String> env) {
    return read(folder).filter(run -> run.isQueued(env));
  }

  /**
   * Notes how far this process's run has come. A run outside a batch job removes an earlier run's
   * note, unless that run is still to come back.
   */
  public static void record(StateFolder folder, Map<String, String> env, Stage stage) {
    Optional<BatchJob> own = ownJob(env);
    if (own.isPresent()) {
      BatchJob job = own.get();
      folder.write(
          FILE, "%s %s %s %s\n".formatted(stage, job.id(), job.restarts(), job.partition()));
    } else if (stage == Stage.BEGUN && read(folder).filter(run -> !run.isQueued(env)).isPresent()) {
      folder.delete(FILE);
    }
  }

  /** Returns whether this process is the noted run, which Slurm has started again. */
  public boolean isContinuedBy(Map<String, String> env) {
    return stage != Stage.ENDED
        && BatchJob.of(env)
            .filter(own -> own.id().equals(job.id()) && own.restarts() > job.restarts())
            .isPresent();
  }

  /** Asks Slurm whether it has requeued the job, or has started it again and its run is to come. */
  public boolean isQueued(Map<String, String> env) {
    if (stage == Stage.ENDED || BatchJob.idIn(env).equals(job.id())) {
      return false;
    }
    return switch (job.ask(new SlurmCommands(env))) {
      case REQUEUED -> true;
      case NOT_REQUEUED, NO_ANSWER -> stage == Stage.REQUEUING;
      case GONE -> false;
    };
  }

  /** Returns whether this process is in a Slurm job of the partition that the noted run had. */
  public boolean sharesPartitionWith(Map<String, String> env) {
    return job.partition().equals(env.get("SLURM_JOB_PARTITION"));
  }

  /** Returns the id of the batch job. */
  public String id() {
    return job.id();
  }

  /** Returns a phrase such as "Slurm job 12 in the partition long". */
  public String describe() {
    return "Slurm job "
        + job.id()
        + (job.partition().isEmpty() ? "" : " in the partition " + job.partition());
  }

  /** Returns a clause that says how to resume the Job as a batch job. */
  public String resubmission() {
    return "submit the script of Slurm job %s again%s"
        .formatted(
            job.id(), folder.job().isGenerated() ? ", with --job " + folder.job() + " added" : "");
  }

  /** Returns a sentence that says how to run the Job's failed items again as a batch job. */
  public String retrySentence() {
    return "To try again, run gleaner retry %s, and then %s."
        .formatted(folder.job(), resubmission());
  }

  /** Returns a sentence for the run itself, which stops before the Job has ended. */
  public String resumeSentence() {
    return stage == Stage.REQUEUING
        ? "The next start of Slurm job %s resumes the Job.".formatted(job.id())
        : "To resume, %s, unless Slurm requeues it.".formatted(resubmission());
  }

  /** Returns a sentence which says that the run is queued. */
  public String waitingSentence() {
    return "The run of job %s is waiting to start again as Slurm job %s."
        .formatted(folder.job(), job.id());
  }

  /** Returns the command that takes the queued run out of Slurm's queue. */
  public String cancelCommand() {
    return "scancel " + job.id();
  }
}
