package io.gleaner.coordinator.backend.slurm.pool;

import io.gleaner.coordinator.batch.BatchJob;
import io.gleaner.coordinator.batch.SlurmCommands;
import io.gleaner.coordinator.launch.NoWorkersLeftException;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Puts the batch job in which a run was started back into Slurm's queue when its time is up, so
 * that the same script resumes the Job.
 */
public final class Requeue {
  /** After this many batch jobs in a row without progress, the run is not requeued again. */
  static final int MAX_IDLE_ROUNDS = 3;

  /** The file in the state folder that counts the batch jobs without progress. */
  private static final String NOTE = StateEntry.SLURM_REQUEUE.fileName();

  /**
   * The most time that a run keeps for closing its files and requeuing, before Slurm may kill it.
   */
  private static final long MAX_MARGIN_SECONDS = 30;

  /** How long before its end a run announces the handover, so that workers extend their leases. */
  private static final Duration NOTICE = Duration.ofSeconds(10);

  /** The notice that workers get even if the end comes as a surprise. */
  private static final Duration LEAST_NOTICE = Duration.ofSeconds(3);

  private static final Pattern END_TIME = Pattern.compile("\\sEndTime=([0-9]{1,15})\\s");
  private static final Pattern NOT_CANCELLED =
      Pattern.compile("\\sJobState=(RUNNING|TIMEOUT|COMPLETING Reason=TimeLimit)\\s");

  private final SlurmCommands slurm;
  private final String id;
  private final Duration margin;
  private volatile Instant endsAt;
  private volatile boolean decided;
  private @Nullable Instant announcedAt;

  private Requeue(SlurmCommands slurm, String id, Instant endsAt, Instant now) {
    this.slurm = slurm;
    this.id = id;
    this.endsAt = endsAt;
    long secondsLeft = Math.max(0, endsAt.getEpochSecond() - now.getEpochSecond());
    this.margin = Duration.ofSeconds(Math.min(MAX_MARGIN_SECONDS, secondsLeft / 10));
  }

  /** Finds the run's batch job, and throws a configuration error if requeuing it cannot work. */
  public static Requeue ofOwnJob(SlurmCommands slurm, JobName job, Instant now) {
    String id = BatchJob.idIn(slurm.env());
    GleanerException.refuseIf(
        job.isGenerated(),
        "--slurm-requeue needs a Job that the same command can resume: name it with --job.");
    String shown = id.isEmpty() ? "" : show(slurm, id);
    GleanerException.refuseIf(
        shown.isEmpty() || shown.contains(" BatchFlag=0 "),
        "--slurm-requeue is for a run that is itself a batch job: submit the command with sbatch, or leave the option out.");
    GleanerException.refuseIf(
        shown.contains(" Requeue=0 "),
        "Slurm does not allow job %s to be requeued, as --slurm-requeue asks: submit it with sbatch --requeue."
            .formatted(id));
    return new Requeue(slurm, id, endIn(shown), now);
  }

  private static Instant endIn(String shown) {
    Matcher end = END_TIME.matcher(shown);
    return end.find() ? Instant.ofEpochSecond(Long.parseLong(end.group(1))) : Instant.MAX;
  }

  private static String show(SlurmCommands slurm, String id) {
    return slurm.ask(List.of("scontrol", "show", "job", id));
  }

  /** Returns how long before the time limit of its batch job the run ends. */
  public Duration margin() {
    return margin;
  }

  /**
   * Asks Slurm for the job's end, which a suspension or an administrator may have moved. Any thread
   * may call this.
   */
  void refresh() {
    SlurmCommands.Output shown = slurm.run(List.of("scontrol", "show", "job", id));
    if (shown.succeeded()) {
      endsAt = endIn(shown.text());
    }
  }

  /**
   * Announces the handover when the end is near, and returns true once the run must end.
   *
   * @param leavesAllocations whether there are allocations that outlast the run's batch job
   */
  boolean advance(RunSetup setup, boolean leavesAllocations, Instant now) {
    if (announcedAt == null) {
      if (leavesAllocations && confirmsDue(now.plus(NOTICE))) {
        announcedAt = now;
        setup.folder().announceHandover(id, now.plus(NOTICE).plus(setup.longestLease()));
      }
    } else if (!isDue(now.plus(NOTICE))) {
      announcedAt = null;
      setup.folder().endHandover();
    }
    return (announcedAt == null || now.isAfter(announcedAt.plus(LEAST_NOTICE))) && confirmsDue(now);
  }

  private boolean confirmsDue(Instant time) {
    if (isDue(time)) {
      refresh();
    }
    return isDue(time);
  }

  private boolean isDue(Instant time) {
    return !time.plus(margin).isBefore(endsAt);
  }

  /**
   * Decides whether the batch job is requeued, and returns the error that ends the run either way.
   *
   * @param workContinues whether items have kept running elsewhere since the previous batch job
   */
  NoWorkersLeftException decide(JobSnapshot job, boolean workContinues, StateFolder state) {
    String progress = "%s %s %s:".formatted(id, job.done() + job.failed(), job.continuations());
    int idleRounds = 0;
    if (!workContinues) {
      String note = state.note(NOTE).orElse(id + " 0 0:0");
      if (note.matches(Pattern.quote(progress) + "[0-9]{1,9}")) {
        idleRounds = Integer.parseInt(note.substring(progress.length())) + 1;
      }
    }
    state.write(NOTE, progress + idleRounds);
    decided = idleRounds < MAX_IDLE_ROUNDS;
    return new NoWorkersLeftException(
        decided
            ? "The time of Slurm job %s is up.".formatted(id)
            : "Slurm job %s is not requeued again, because it has run %s times in a row without ending an item or saving a checkpoint. Submit it with a longer --time."
                .formatted(id, idleRounds));
  }

  public boolean isDecided() {
    return decided;
  }

  /** Requeues the job if that was decided. Slurm then kills this process, so it must come last. */
  public void carryOut(Notices notices) {
    try {
      // Slurm would also requeue a job that someone has just cancelled.
      if (decided && NOT_CANCELLED.matcher(show(slurm, id)).find()) {
        notices.remark(
            "requeuing Slurm job %s, which resumes this Job when it starts again.".formatted(id));
        slurm.ask(List.of("scontrol", "requeue", id));
      }
    } catch (GleanerException e) {
      notices.say(
          "Slurm job %s could not be requeued (%s). Submit it again."
              .formatted(id, e.getMessage()));
    }
  }
}
