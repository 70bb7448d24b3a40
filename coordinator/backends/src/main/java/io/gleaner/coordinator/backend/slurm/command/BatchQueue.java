package io.gleaner.coordinator.backend.slurm.command;

import io.gleaner.coordinator.batch.SlurmCommands;
import io.gleaner.coordinator.batch.SlurmJob;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists and ends the user's batch jobs. {@code Scheduler} describes the methods. */
public record BatchQueue(SlurmCommands slurm) {
  private static final Logger LOG = LoggerFactory.getLogger(BatchQueue.class);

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

  /** Returns the job with this plain id, unless Slurm does not know it or does not answer. */
  public Optional<SlurmJob> find(String id) {
    // Unlike %i, %A prints the plain id of an array's task.
    String format = "--format=" + SlurmJob.FORMAT.replace("%i", "%A");
    String listing = slurm.run(List.of("squeue", "--noheader", "--jobs=" + id, format)).text();
    return SlurmJob.parse(listing).stream().filter(job -> job.id().equals(id)).findAny();
  }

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
