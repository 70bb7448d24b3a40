package io.gleaner.coordinator.applied.objects;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.failure.GleanerException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts, inspects and stops the programs of workers. The programs keep running when the
 * coordinator exits, and the next coordinator finds them by the worker's uid.
 */
public interface ProgramRunner {
  /**
   * Starts a worker's program at most once for each value of {@link WorkerRecord#restarts}, so the
   * call can safely be repeated. Throws a transient {@code GleanerException} if the process cannot
   * be created.
   *
   * @return a warning if the program had to start without some of its mounts
   */
  Optional<String> start(WorkerRecord worker, Program program);

  /**
   * Returns the state of the worker's current run, or empty if that run has not started. A run is
   * reported as finished only when all its processes are gone.
   */
  Optional<WorkerRecord.ProgramRun> look(WorkerRecord worker);

  /**
   * Asks the program to exit (SIGTERM), or prevents it from starting. Returns false if the caller
   * must try again.
   */
  boolean stop(WorkerRecord worker);

  /** Kills the program and all the processes that it has started (SIGKILL). */
  void kill(WorkerRecord worker);

  /** Deletes the emptyDirs of a worker that has ended and will not be restarted. */
  void unmount(WorkerRecord worker);

  /** Deletes the files of a worker that has ended, including its log. */
  void forget(WorkerRecord worker);

  String logFile(String workerUid);

  /**
   * The program that a worker runs: the parts of a pod template's container that apply to a local
   * process.
   *
   * @param env variables to add to the coordinator's own environment
   * @param workingDir the working directory, or null for the coordinator's
   * @param graceSeconds how long the program may take to exit after it is asked to stop
   * @param tied true if the program's standard input is a pipe that closes when the coordinator
   *     exits, for a program that is useless without it; false for an empty standard input
   */
  public record Program(
      String container,
      List<String> command,
      Map<String, String> env,
      @Nullable String workingDir,
      List<Mount> mounts,
      long graceSeconds,
      boolean tied) {
    /** Kubernetes' default terminationGracePeriodSeconds. */
    public static final long DEFAULT_GRACE_SECONDS = 30;

    /**
     * Returns a Job's program with only the variables that have a literal value in its manifest.
     * For a WorkQueueJob, the command is the one to run for each item, or empty for a Java handler.
     */
    public static Program of(StoredObject job) {
      Map<String, String> env = new LinkedHashMap<>();
      for (JsonNode variable : job.container().path("env")) {
        if (variable.path("valueFrom").isEmpty()) {
          String value = VariableReferences.expand(variable.path("value").asText(""), env);
          env.put(variable.path("name").asText(), value);
        }
      }
      return of(job, env);
    }

    /** Returns a Job's program with these variables, which are also expanded in its command. */
    public static Program of(StoredObject job, Map<String, String> env) {
      JsonNode container = job.container();
      // There is no image to supply an entry point, so args without a command become the command.
      List<String> command =
          Stream.of("command", "args")
              .flatMap(part -> container.path(part).valueStream())
              .map(word -> VariableReferences.expand(word.asText(), env))
              .toList();
      String name = container.path("name").asText();
      GleanerException.refuseIf(
          command.isEmpty() && job.key().kind() != Kind.WORK_QUEUE_JOB,
          "The container " + name + " has no command, and there is no image to ask for one.");
      JsonNode grace = job.spec().at("/template/spec/terminationGracePeriodSeconds");
      String folder = container.path("workingDir").textValue();
      List<Mount> mounts = Mount.allOf(job.spec().at("/template/spec"));
      return new Program(
          name, command, env, folder, mounts, grace.asLong(DEFAULT_GRACE_SECONDS), false);
    }

    /** Leaves out the command and the variables, which may hold the values of Secrets. */
    @Override
    public String toString() {
      return "Program of container " + container;
    }
  }
}
