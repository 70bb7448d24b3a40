package io.gleaner.coordinator.launch;

import io.gleaner.config.LocalWorkers;
import io.gleaner.disk.AttemptFolder;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.notation.JobName;
import io.gleaner.options.HiddenAssignments;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which a worker is started.
 *
 * @param endpoints the servers, which contain passwords and are therefore never passed as arguments
 * @param options further options for the worker program; only the assignments of {@code --env} may
 *     contain secrets
 * @param commandFile the file that holds the command to run for each item, or null if there is none
 */
public record WorkerOrder(
    JobName job,
    String uid,
    Endpoints endpoints,
    List<String> options,
    @Nullable Path commandFile) {

  /** Returns this order for a worker that writes its streams directly to the coordinator's disk. */
  public WorkerOrder writingTo(AttemptFolder attempts) {
    return with("--attempts-folder=" + attempts.path());
  }

  /** Returns this order for a worker that runs on the run's machine and dies with the run. */
  public WorkerOrder besideRun(AttemptFolder attempts, LocalWorkers records) {
    return writingTo(attempts).with("--local-workers=" + records.folder());
  }

  private WorkerOrder with(String option) {
    List<String> all = new ArrayList<>(options);
    all.add(option);
    return new WorkerOrder(job, uid, endpoints, all, commandFile);
  }

  /**
   * Returns the command line of a worker on this machine, starting with {@code program}. A {@code
   * tied} worker exits when its standard input is closed.
   */
  public List<String> command(List<String> program, String id, boolean tied) {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of("worker", "--job", job.value(), "--uid", uid, "--id", id));
    if (tied) {
      command.add("--launched");
    }
    command.addAll(HiddenAssignments.of(options).options());
    if (commandFile != null) {
      command.addAll(List.of("--command-file", commandFile.toString()));
    }
    return command;
  }

  /** Returns the environment variables to which the {@link #command} refers. */
  public Map<String, String> assignments() {
    return HiddenAssignments.of(options).variables();
  }

  /** Returns the environment variables that give the worker the addresses of its servers. */
  public Map<String, String> environment() {
    String broker = endpoints.broker().toString();
    String ledger = endpoints.ledger().toString();
    return Map.of(Endpoints.BROKER_VARIABLE, broker, Endpoints.LEDGER_VARIABLE, ledger);
  }
}
