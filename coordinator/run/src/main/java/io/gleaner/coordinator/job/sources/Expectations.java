package io.gleaner.coordinator.job.sources;

import io.gleaner.command.Code;
import io.gleaner.command.CommandReading;
import io.gleaner.command.SystemFolder;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.settings.IncidentalVariables;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.PythonHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The variables and files that a command and its scripts use on this machine, and that Gleaner does
 * not take along to another place. A script that lacks one there may go on with a default.
 */
public final class Expectations {
  private static final int MAX_NAMES = 20;

  private final JobDescription job;
  private final Map<String, String> env;
  private final CommandReading reading;

  /** Takes a Job's command. The Python package checks its own functions. */
  public Expectations(JobDescription job, Map<String, String> env) {
    this.job = job;
    this.env = new HashMap<>(env);
    CallerEnvironment.restore(this.env);
    this.reading =
        PythonHandler.isPickled(job.handler().handler()) ? CommandReading.NONE : job.reading(env);
  }

  /** Returns the variables that the code reads, that are set here, and that no option passes on. */
  public List<String> variables() {
    Map<String, String> exported = WorkSources.exported(job, env);
    return reading.variables().stream()
        .filter(name -> env.containsKey(name) && !exported.containsKey(name))
        .filter(name -> !IncidentalVariables.differsBetweenMachines(name))
        .filter(name -> !job.handler().setup().assigns(name))
        .filter(name -> reading.ownCode().stream().noneMatch(it -> it.assigned().contains(name)))
        .limit(MAX_NAMES)
        .toList();
  }

  /**
   * Returns the paths that the code spells out, that exist here and that no option sends. Those in
   * the home folder begin with a tilde.
   */
  public List<String> files() {
    return reading.certainCode().stream()
        .map(Code::fixedPaths)
        .flatMap(List::stream)
        .distinct()
        .filter(name -> name.startsWith("~") ? mattersInHome(name.substring(2)) : matters(name))
        .limit(MAX_NAMES)
        .toList();
  }

  /** A file that is missing here too is optional, and a cache is made where it is needed. */
  private boolean mattersInHome(String name) {
    return !name.startsWith(".cache") && Files.exists(Path.of(env.getOrDefault("HOME", "/"), name));
  }

  private boolean matters(String name) {
    Path path = Path.of(name);
    return !SystemFolder.isOnEveryHost(path)
        && Files.exists(path)
        && job.handler().send().files().stream().noneMatch(it -> (name + "/").startsWith(it + "/"))
        && !isSoftware(path);
  }

  private boolean isSoftware(Path path) {
    return job.handler().hasSoftware()
        && path.startsWith(
            Path.of(job.handler().get(JobSettings.SOFTWARE)).toAbsolutePath().normalize());
  }
}
