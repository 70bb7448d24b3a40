package io.gleaner.coordinator.job.sources;

import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.failure.Advice;
import io.gleaner.failure.Remedy;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.settings.JobSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The variables and files that a command and its scripts use on this machine, and that Gleaner does
 * not take along to another place. A script that lacks one there may go on with a default.
 */
public final class Expectations {
  /** These describe a machine or a login, so another place rightly has its own. */
  private static final Pattern OF_PLACE =
      Pattern.compile(
          "HOME|USER|LOGNAME|LANG|TZ|E?UID|IFS|PS[1-4]|.*PATH|VIRTUAL_ENV|(LC|CONDA|BASH)_.*|.*_HOME|(?i:.*_proxy)");

  private static final Pattern IN_SHELL = Pattern.compile("\\$\\{?([A-Za-z_]\\w*)");
  private static final Pattern IN_PROGRAM =
      Pattern.compile("(?:environ(?:\\.get)?|getenv|ENV)[(\\[{]\\s*['\"]?([A-Za-z_]\\w*)");
  private static final Pattern IN_HOME =
      Pattern.compile(
          "(?:(?<![\\w$])~|\\$HOME\"?|\\$\\{HOME}\"?)/([\\w.+/-]*\\w)(?=/|[\\s\"';|&)]|$)");
  private static final Pattern ABSOLUTE =
      Pattern.compile("(?<![\\w.:/})~\"-])\"?(/[\\w.+/-]*\\w)(?=/|[\\s\"';|&)]|$)");
  private static final Pattern OF_SYSTEM =
      Pattern.compile("/(usr|s?bin|lib\\w*|etc|dev|proc|sys|run)(/.*)?|(/var)?/tmp");
  private static final int MAX_NAMES = 20;

  private final JobDescription job;
  private final Map<String, String> env;

  private final String text;

  /** Reads the Job's command and scripts. */
  public Expectations(JobDescription job, Map<String, String> env) {
    this(job, env, CommandCode.of(job, env));
  }

  /** Takes code that has been read already. */
  public Expectations(JobDescription job, Map<String, String> env, CommandCode code) {
    this.job = job;
    this.env = new HashMap<>(env);
    CallerEnvironment.restore(this.env);

    this.text =
        Stream.concat(
                Stream.of(code.line()),
                code.scripts().stream().flatMap(CommandCode.Script::statements))
            .collect(Collectors.joining("\n"));
  }

  /** Returns the variables that the code reads, that are set here, and that no option passes on. */
  public List<String> variables() {
    Map<String, String> exported = WorkSources.exported(job, env);
    return Stream.concat(groups(IN_SHELL), groups(IN_PROGRAM))
        .distinct()
        .filter(name -> env.containsKey(name) && !exported.containsKey(name))
        .filter(name -> !Variables.isIncidental(name) && !OF_PLACE.matcher(name).matches())
        .filter(
            name ->
                job.handler().setup().variables().stream()
                    .noneMatch(it -> it.startsWith(name + "=")))
        .filter(name -> !assigns(name))
        .limit(MAX_NAMES)
        .toList();
  }

  /** Returns whether the code gives a variable a value that does not come from the variable. */
  private boolean assigns(String name) {
    return Pattern.compile(
            "\\b"
                + name
                + "=(?!\\S*\\$\\{?"
                + name
                + "\\b)|\\b(for|read(\\s+-\\w+)*)\\s+"
                + name
                + "\\b")
        .matcher(text)
        .find();
  }

  /**
   * Returns the paths that the code spells out, that exist here and that no option sends. Those in
   * the home folder begin with a tilde.
   */
  public List<String> files() {
    List<String> sent = job.handler().send().files();
    Stream<String> absolute =
        groups(ABSOLUTE)
            .filter(name -> !OF_SYSTEM.matcher(name).matches() && Files.exists(Path.of(name)))
            .filter(name -> sent.stream().noneMatch(it -> (name + "/").startsWith(it + "/")))
            .filter(name -> !isSoftware(name));
    return Stream.concat(
            groups(IN_HOME).filter(this::mattersInHome).map(name -> "~/" + name), absolute)
        .distinct()
        .limit(MAX_NAMES)
        .toList();
  }

  /** A file that is missing here too is optional, and a cache is made where it is needed. */
  private boolean mattersInHome(String name) {
    return !name.startsWith(".cache") && Files.exists(Path.of(env.getOrDefault("HOME", "/"), name));
  }

  private boolean isSoftware(String name) {
    return job.handler().hasSoftware()
        && Path.of(name)
            .startsWith(
                Path.of(job.handler().get(JobSettings.SOFTWARE)).toAbsolutePath().normalize());
  }

  private Stream<String> groups(Pattern pattern) {
    return pattern.matcher(text).results().map(found -> found.group(1));
  }

  /** Returns the notice about variables that a place lacks. */
  public static Advice aboutVariables(List<String> names, String place) {
    return Advice.of(
        "the command uses %s, which %s set here but not passed to %s. To pass %s on, %s.",
        String.join(" and ", names),
        names.size() == 1 ? "is" : "are",
        place,
        names.size() == 1 ? "it" : "them",
        Remedy.passVariables(names));
  }
}
