package io.gleaner.process;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The environment that Gleaner was called with, as far as it differs from the JVM's.
 *
 * <p>{@code bin/gleaner} changes some variables for the JVM: it sets a UTF-8 locale where the user
 * has only ASCII, and it removes options that are meant for the user's own Java programs. It saves
 * each original in {@code GLEANER_SAVED_<name>}, as {@code =value}, or as an empty string if the
 * variable was not set. It also records the limit on open files and the inherited descriptors. The
 * user's commands get all of these back.
 */
public final class CallerEnvironment {
  /**
   * The environment variable that holds the caller's soft limit on open files. It must be saved
   * because the JVM raises its own soft limit to the hard limit.
   */
  public static final String OPEN_FILES = "GLEANER_CALLER_OPEN_FILES";

  /**
   * The environment variable that holds the id of the process that the user started, followed by
   * the file descriptors above 2 that it inherited.
   */
  public static final String DESCRIPTORS = "GLEANER_CALLER_DESCRIPTORS";

  /** Begins the names of the variables that bring a worker the assignments of {@code --env}. */
  public static final String ASSIGNMENT = "GLEANER_ASSIGNMENT_";

  private static final String SAVED = "GLEANER_SAVED_";

  /** The variables from which a JVM takes options. Later ones override earlier ones. */
  private static final List<String> JAVA_OPTIONS =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private CallerEnvironment() {}

  /** Changes a copy of this process's environment back to what the caller had. */
  public static void restore(Map<String, String> env) {
    for (String saved : List.copyOf(env.keySet())) {
      if (saved.startsWith(SAVED)) {
        String name = saved.substring(SAVED.length());
        String original = String.valueOf(env.remove(saved));
        if (original.isEmpty()) {
          env.remove(name);
        } else {
          env.put(name, original.substring(1));
        }
      }
    }
    env.remove(OPEN_FILES);
    env.remove(DESCRIPTORS);
    env.keySet().removeIf(name -> name.startsWith(ASSIGNMENT));
  }

  /**
   * Sets a variable in a worker's environment, or only for its commands if it was changed for the
   * JVM.
   */
  public static void setForCommands(Map<String, String> env, String name, String value) {
    if (env.containsKey(SAVED + name)) {
      env.put(SAVED + name, "=" + value);
    } else {
      env.put(name, value);
    }
  }

  /**
   * Adjusts the environment of a worker that is started without {@code bin/gleaner}, in the way
   * that script would.
   *
   * @param variables the variables that the worker gets in addition to the {@linkplain #restore
   *     restored} environment; this map is modified
   * @param javaHandler whether the worker runs the user's Java code, in which case it keeps the
   *     user's Java options
   */
  public static void prepareForWorker(Map<String, String> variables, boolean javaHandler) {
    prepareForWorker(System.getenv(), variables, javaHandler);
  }

  static void prepareForWorker(
      Map<String, String> own, Map<String, String> variables, boolean javaHandler) {
    Map<String, String> wanted = new HashMap<>(own);
    restore(wanted);
    wanted.putAll(variables);
    own.forEach((name, value) -> {
      if (own.containsKey(SAVED + name)) {
        variables.put(SAVED + name, wanted.containsKey(name) ? "=" + wanted.get(name) : "");
        variables.put(name, value);
      }
    });
    openFiles(own).ifPresent(limit -> variables.put(OPEN_FILES, Long.toString(limit)));
    for (String name : javaHandler ? List.<String>of() : JAVA_OPTIONS) {
      if (wanted.containsKey(name)) {
        variables.put(SAVED + name, "=" + wanted.get(name));
        variables.put(name, "");
      }
    }
  }

  /** Returns the caller's soft limit on open files, if an environment records one. */
  public static OptionalLong openFiles(Map<String, String> env) {
    String limit = env.getOrDefault(OPEN_FILES, "");
    return limit.matches("[0-9]{1,18}")
        ? OptionalLong.of(Long.parseLong(limit))
        : OptionalLong.empty();
  }

  /** Returns a command line that runs {@code command} with the caller's limit on open files. */
  public static List<String> withCallerLimits(Map<String, String> env, List<String> command) {
    List<String> words = new ArrayList<>();
    openFiles(env)
        .ifPresent(limit ->
            words.addAll(List.of("/bin/sh", "-c", "ulimit -Sn " + limit + "; exec \"$@\"", "sh")));
    words.addAll(command);
    return words;
  }

  /**
   * Sets the system properties that describe the machine, taking them from the Java options that
   * {@code bin/gleaner} removed. These are trust stores, proxies, temporary folders and the time
   * zone. A property set in {@code GLEANER_JAVA_OPTS} takes precedence.
   */
  public static void applyMachineProperties() {
    Map<String, String> properties = machineProperties(System.getenv());
    String explicit = System.getenv().getOrDefault("GLEANER_JAVA_OPTS", "");
    properties.forEach((name, value) -> {
      if (!explicit.contains("-D" + name + "=")) {
        System.setProperty(name, value);
      }
    });
  }

  static Map<String, String> machineProperties(Map<String, String> env) {
    Map<String, String> properties = new HashMap<>();
    for (String name : JAVA_OPTIONS) {
      String saved = env.getOrDefault(SAVED + name, "");
      if (!saved.isEmpty()) {
        MachineProperties.addFrom(saved.substring(1), properties);
      }
    }
    return properties;
  }

  /**
   * Extracts machine-related system properties from Java options. This is a separate class so that
   * its patterns are compiled only when there are such options.
   */
  private static final class MachineProperties {
    private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*+\"|'[^']*+'|\\S)++");
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"|'([^']*)'");
    private static final Pattern PROPERTY =
        Pattern.compile(
            "(?s)-D((?:javax\\.net\\.|java\\.net\\.|jdk\\.tls\\.|jdk\\.http\\.|https?\\.|socks"
                + "|kubernetes\\.|kubeconfig|java\\.security\\.properties|java\\.io\\.tmpdir"
                + "|jna\\.tmpdir|user\\.timezone|user\\.home)[^=]*)=(.*)");

    static void addFrom(String options, Map<String, String> properties) {
      for (Matcher word = WORD.matcher(options); word.find(); ) {
        Matcher property = PROPERTY.matcher(QUOTED.matcher(word.group()).replaceAll("$1$2"));
        if (property.matches()) {
          properties.put(property.group(1), property.group(2));
        }
      }
    }
  }
}
