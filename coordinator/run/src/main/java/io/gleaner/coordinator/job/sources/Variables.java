package io.gleaner.coordinator.job.sources;

import io.gleaner.item.Digests;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.settings.ArrayIndex;
import io.gleaner.settings.ItemSetup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Describes the variables and exported functions that a command gets. */
final class Variables {

  /** These say where, when and how fast a command runs, and differ between equal runs. */
  private static final Pattern INCIDENTAL =
      Pattern.compile(
          "TMPDIR|(OLD)?PWD|PATH|SHLVL|SHELL|_|HOSTNAME|TERM|COLUMNS|LINES|DISPLAY|JOB_ID|NSLOTS|BASH_FUNC_.*"
              + "|(SLURMD?|PBS|LSB|SGE|GLEANER|PARALLEL|SSH|XDG|KUBERNETES)_.*|.*_(NUM_THREADS|VISIBLE_DEVICES)");

  private static final Pattern MENTION = Pattern.compile("\\$\\{?[#!]?([A-Za-z_]\\w*)");
  private static final Pattern ARITHMETIC = Pattern.compile("\\(\\((.*?)\\)\\)");
  private static final Pattern NAME = Pattern.compile("(?<![\\w{])([A-Za-z_]\\w*)");
  private static final Pattern EXPANSION =
      Pattern.compile("^~(?=/)|\\$([A-Za-z_]\\w*)|\\$\\{([A-Za-z_]\\w*)(?::?-([^{}]*))?}");

  private final Map<String, String> values;

  /** The values as the command's own assignments have left them. */
  private final Map<String, String> inCommand;

  private final Set<String> assigned = new HashSet<>();

  /** Takes this process's variables, and the assignments of {@code --env}. */
  Variables(Map<String, String> env, List<String> assignments) {
    values = new HashMap<>(env);
    CallerEnvironment.restore(values);
    for (String assignment : assignments) {
      String[] parts = assignment.split("=", 2);
      values.put(parts[0], parts[1]);
      assigned.add(parts[0]);
    }
    inCommand = new HashMap<>(values);
  }

  /** Returns the sources for the entries of {@code --env}. */
  List<Source> ofOptions(ItemSetup setup, Map<String, String> env) {
    List<Source> sources = new ArrayList<>();
    for (String list : setup.exported()) {
      sources.add(
          ofOption(
              list,
              list + "=" + env.getOrDefault(list, ""),
              INCIDENTAL.matcher(list).matches() && !list.equals("PATH")));
      for (String name : list.split(",", -1)) {
        function(name).ifPresent(body -> sources.add(ofFunction(name, body)));
        if (!name.equals(list)) {
          mentioned(name, Role.VARIABLE).ifPresent(sources::add);
        }
      }
    }
    for (String assignment : setup.variables()) {
      String name = assignment.split("=", 2)[0];
      sources.add(ofOption(name, assignment, name.equals("TMPDIR")));
    }
    return sources;
  }

  /**
   * Returns the source for an array index that the workers set. It agrees with the {@code --env}
   * that does the same. Results that were made without it may be wrong, but need not be, so it is
   * not code.
   */
  static Source ofArrayIndex() {
    return new Source(
        Role.MENTIONED_VARIABLE,
        Source.VARIABLE + ArrayIndex.VARIABLE,
        Source.hash(ArrayIndex.VARIABLE + "={}"),
        null);
  }

  private static Source ofOption(String name, String assignment, boolean isIncidental) {
    return new Source(
        Role.VARIABLE,
        Source.VARIABLE + name,
        isIncidental ? Digests.ANY : Source.hash(assignment),
        null);
  }

  static boolean isIncidental(String name) {
    return INCIDENTAL.matcher(name).matches();
  }

  static Source ofFunction(String name, String body) {
    return Source.ofText(Role.FUNCTION, "the function " + name, body);
  }

  /** Returns the sources for the variables that a shell would expand in a text, set or not. */
  Stream<Source> mentionedIn(String text) {
    Stream<MatchResult> inArithmetic =
        ARITHMETIC.matcher(text).results().flatMap(sum -> NAME.matcher(sum.group(1)).results());
    return Stream.concat(MENTION.matcher(text).results(), inArithmetic)
        .map(found -> found.group(1))
        .distinct()
        .filter(name -> !assigned.contains(name))
        .flatMap(name -> mentioned(name, Role.MENTIONED_VARIABLE).stream());
  }

  private Optional<Source> mentioned(String name, Role role) {
    return INCIDENTAL.matcher(name).matches()
        ? Optional.empty()
        : Optional.of(
            Source.ofText(
                role, "the variable " + name, name + "=" + values.getOrDefault(name, "")));
  }

  /** Returns the text of an exported function. */
  Optional<String> function(String name) {
    return Stream.of("%%", "()")
        .flatMap(suffix -> Stream.ofNullable(values.get("BASH_FUNC_" + name + suffix)))
        .findFirst();
  }

  /** Notes an assignment in the command itself, which later words may use. */
  void assign(String name, String value) {
    inCommand.put(
        name,
        name.equals("PATH") ? expand(value).replace(":~/", ":" + expand("~/")) : expand(value));
  }

  /** Replaces a leading tilde and the variables in a word. */
  String expand(String word) {
    return EXPANSION
        .matcher(word)
        .replaceAll(
            found -> {
              String name =
                  found.group(1) != null
                      ? found.group(1)
                      : Objects.toString(found.group(2), "HOME");
              return Matcher.quoteReplacement(
                  inCommand.getOrDefault(name, Objects.toString(found.group(3), "")));
            });
  }

  /** Returns the entries of a variable such as PATH. */
  Stream<String> entries(String name) {
    return Stream.of(inCommand.getOrDefault(name, "").split(":", -1))
        .filter(entry -> !entry.isEmpty());
  }
}
