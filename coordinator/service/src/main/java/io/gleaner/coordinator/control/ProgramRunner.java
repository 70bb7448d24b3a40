package io.gleaner.coordinator.control;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.failure.GleanerException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs workers' programs. They run on without the coordinator; the next one finds them by uid. */
public interface ProgramRunner {
  /**
   * Starts a worker's program, unless this start, of {@code restarts}, was made before: so it may
   * be asked again. Transient if there can be no process.
   */
  void start(WorkerRecord worker, Program program);

  /** The worker's current start, if it was made. Once that has ended, nothing is left of it. */
  Optional<WorkerRecord.ProgramRun> look(WorkerRecord worker);

  /** Asks the program to end (SIGTERM), or never to start; false if that is to be tried again. */
  boolean stop(WorkerRecord worker);

  /** Ends the program and all that it has started (SIGKILL). */
  void kill(WorkerRecord worker);

  /** Removes what is kept of a worker that has ended: its log too. */
  void forget(WorkerRecord worker);

  String logFile(String workerUid);

  /**
   * What a worker runs: the container of a pod template, as far as it means something here.
   *
   * @param env variables to be added to the coordinator's own
   * @param workingDir where it runs; null for the coordinator's folder
   * @param graceSeconds how long it may take to end when asked to
   * @param tied whether its standard input ends with the coordinator, rather than being empty: for
   *     a program that is of no use without it
   */
  public record Program(
      String container,
      List<String> command,
      Map<String, String> env,
      @Nullable String workingDir,
      long graceSeconds,
      boolean tied) {
    /** Kubernetes' default terminationGracePeriodSeconds. */
    public static final long DEFAULT_GRACE_SECONDS = 30;

    /** A variable as Kubernetes replaces it in command and args; two dollars stand for one. */
    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([^)]*)\\)");

    /** That of a valid Job. A WorkQueueJob's command is each item's; a Java handler has none. */
    public static Program of(StoredObject job) {
      JsonNode container = job.container();
      Map<String, String> env = new LinkedHashMap<>();
      for (JsonNode variable : container.path("env")) {
        env.put(variable.path("name").asText(), expand(variable.path("value").asText(""), env));
      }
      // Without an image to ask for its entry point, args alone are the command.
      List<String> command =
          Stream.of("command", "args")
              .flatMap(part -> container.path(part).valueStream())
              .map(word -> expand(word.asText(), env))
              .toList();
      String name = container.path("name").asText();
      GleanerException.refuseIf(
          command.isEmpty() && job.key().kind() != Kind.WORK_QUEUE_JOB,
          "The container " + name + " has no command, and there is no image to ask for one.");
      JsonNode grace = job.spec().at("/template/spec/terminationGracePeriodSeconds");
      String folder = container.path("workingDir").textValue();
      return new Program(name, command, env, folder, grace.asLong(DEFAULT_GRACE_SECONDS), false);
    }

    /** Kubernetes' expansion: what is no known variable stays as it is. */
    private static String expand(String text, Map<String, String> env) {
      return REFERENCE
          .matcher(text)
          .replaceAll(
              found -> {
                String name = found.group(1);
                String value = name == null ? "$" : env.get(name);
                return Matcher.quoteReplacement(value == null ? found.group() : value);
              });
    }
  }
}
