package io.gleaner.command;

import io.gleaner.command.Code.Origin;
import io.gleaner.command.Code.VariableUse;
import io.gleaner.item.Bytes;
import io.gleaner.shell.ShellWord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects a {@link Code} while it is read. */
final class CodeDraft {
  private static final Pattern IN_ARITHMETIC = Pattern.compile("(?<![\\w$])[A-Za-z_]\\w*");
  private static final Pattern HOME_VARIABLE = Pattern.compile("^\\$(HOME|\\{HOME})(?=/)");
  private static final Pattern FIXED_PATH =
      Pattern.compile("(~|\\$HOME|\\$\\{HOME})?(/[\\w.+/-]*\\w)(?=/|$)");

  final String name;
  final Origin origin;

  /** The folder of the script, or the run's for the command. */
  final Path folder;

  final List<String> directives = new ArrayList<>();
  final Set<List<String>> calls = new LinkedHashSet<>();
  final Set<VariableUse> uses = new LinkedHashSet<>();
  final Set<String> assigned = new HashSet<>();
  final Set<String> paths = new LinkedHashSet<>();
  final Set<String> pathsOfItems = new LinkedHashSet<>();
  private final Set<String> fixedPaths = new LinkedHashSet<>();
  boolean usesHome;

  CodeDraft(String name, Origin origin, Path folder) {
    this.name = name;
    this.origin = origin;
    this.folder = folder;
  }

  boolean isCommand() {
    return origin == Origin.COMMAND;
  }

  /** Notes the {@code #SBATCH} lines, which end at a script's first statement. */
  void addDirectives(String text) {
    text.lines()
        .takeWhile(line -> line.isBlank() || line.strip().startsWith("#"))
        .filter(line -> line.startsWith("#SBATCH"))
        .map(line -> line.substring("#SBATCH".length()).replaceFirst("\\s#.*", "").strip())
        .forEach(directives::add);
  }

  /** Notes the variables that a shell expands in a word. */
  void addVariables(ShellWord word, String program) {
    for (String typed : word.expansions()) {
      Matcher parameter = Scope.PARAMETER.matcher(typed);
      if (typed.startsWith("$((")) {
        IN_ARITHMETIC
            .matcher(typed)
            .results()
            .forEach(it -> uses.add(new VariableUse(it.group(), false, word.text(), program)));
      } else if (parameter.matches()) {
        boolean hasDefault = Objects.toString(parameter.group(2), "").matches(":?[-=+]");
        uses.add(new VariableUse(parameter.group(1), hasDefault, word.text(), program));
        usesHome |= parameter.group(1).equals("HOME");
      }
    }
  }

  /** Notes and returns whether a text refers to the home folder. */
  boolean checkHome(String text, Language language) {
    boolean meansHome = LooseScan.mentionsHome(text, language);
    usesHome |= meansHome;
    return meansHome;
  }

  /** Notes a word that may be a path, and returns its value with a tilde replaced. */
  String addWord(String typed, String value, Scope scope) {
    addFixedPath(typed);
    return value.startsWith("~/") ? scope.withHome(value) : value;
  }

  /** Does what {@link #addWord} does for a part of a text, where a tilde may be an operator. */
  String addPart(String typed, String value, boolean meansHome, Scope scope) {
    String name = HOME_VARIABLE.matcher(value).replaceFirst("~");
    return name.startsWith("~/") && !meansHome ? "" : addWord(typed, name, scope);
  }

  private void addFixedPath(String typed) {
    Matcher path = FIXED_PATH.matcher(typed);
    if (path.lookingAt()) {
      fixedPaths.add((path.group(1) == null ? "" : "~") + path.group(2));
    }
  }

  Code build(Placeholders placeholders) {
    return new Code(
        Names.decode(name),
        origin,
        List.copyOf(directives),
        calls.stream().map(call -> call.stream().map(placeholders::show).toList()).toList(),
        uses.stream()
            .map(use ->
                new VariableUse(
                    use.name(), use.hasDefault(), placeholders.show(use.context()), use.program()))
            .toList(),
        Set.copyOf(assigned),
        paths.stream().map(placeholders::show).map(Bytes::latin1).toList(),
        pathsOfItems.stream().map(placeholders::show).map(Names::decode).toList(),
        List.copyOf(fixedPaths),
        usesHome);
  }
}
