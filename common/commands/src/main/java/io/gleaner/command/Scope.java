package io.gleaner.command;

import io.gleaner.shell.ShellSyntax;
import io.gleaner.shell.ShellWord;
import io.gleaner.shell.SimpleCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The variables and the folder of a shell, as far as reading its commands in order tells. */
final class Scope {
  /** Matches a parameter expansion. Its groups are the name, any operator, and the operand. */
  static final Pattern PARAMETER =
      Pattern.compile("(?s)\\$\\{?[#!]?(\\w+|[@*])(?:\\[[^]]*])?(:?[-=?+]|[^}])?(.*?)}?");

  /** Further arguments of a script are not followed. */
  static final int MAX_ARGUMENTS = 20;

  /** No variable can have this name. */
  private static final String HAS_SOURCED = "sourced script";

  private static final Pattern KEEPS_VALUE = Pattern.compile("(:?[-=?])?");
  private static final String UNKNOWN = String.valueOf(Names.UNKNOWN);
  private static final int MAX_VALUE_LENGTH = 1 << 16;
  private static final int MAX_FOLDERS = 8;
  private static final int MAX_NESTING = 8;

  private final Project project;
  private final Map<String, String> variables;

  /** The folders that were entered, the current one first. The run's own is an empty text. */
  private List<String> folders;

  /** The value of BASH_SOURCE. */
  private String script = "";

  /** The values of {@code $0}, {@code $1} and so on. */
  private List<String> arguments = List.of();

  private boolean sharesVariables;
  private int nesting;

  Scope(Project project, Map<String, String> variables) {
    this(project, variables, List.of(""));
  }

  private Scope(Project project, Map<String, String> variables, List<String> folders) {
    this.project = project;
    this.variables = variables;
    this.folders = folders;
  }

  /** Returns the scope of a subshell. It shares the variables, which only widens the guess. */
  Scope subshell() {
    return with(variables);
  }

  private Scope with(Map<String, String> values) {
    Scope inner = new Scope(project, values, folders);
    inner.nesting = nesting;
    inner.script = script;
    inner.arguments = arguments;
    return inner;
  }

  /** Returns a scope whose {@linkplain #called called} script assigns this scope's variables. */
  Scope sourcing() {
    variables.put(HAS_SOURCED, "");
    Scope inner = subshell();
    inner.sharesVariables = true;
    return inner;
  }

  /** Returns whether a sourced script may have changed the variables. */
  boolean hasSourced() {
    return variables.containsKey(HAS_SOURCED);
  }

  /** Returns the scope of a script, whose name is the first of these words. */
  Scope called(List<String> words) {
    Scope inner = with(sharesVariables ? variables : new HashMap<>(variables));
    inner.script = words.isEmpty() ? "" : words.get(0);
    inner.arguments = sharesVariables ? arguments : words;
    return inner;
  }

  /** Returns the scope of a function that gets these arguments. */
  Scope inFunction(List<String> given) {
    Scope inner = with(new HashMap<>(variables));
    inner.setArguments(given.stream());
    return inner;
  }

  /** Follows a {@code shift}. */
  void shift(int count) {
    setArguments(arguments.stream().skip(1L + count));
  }

  private void setArguments(Stream<String> given) {
    arguments = Stream.concat(Stream.of(argument(0)), given).toList();
  }

  private String argument(int at) {
    return at < arguments.size() ? arguments.get(at) : "";
  }

  /** Returns a word, or one word for each argument if it is {@code "$@"}. */
  Stream<ShellWord> split(ShellWord word) {
    return word.expansions().equals(List.of("$@")) && word.pieces().size() == 1
        ? arguments.stream().skip(1).map(ShellWord::literal)
        : Stream.of(word);
  }

  /** Returns a variable's value, which is empty if it is not set. */
  String get(String name) {
    return variables.getOrDefault(name, "");
  }

  void assign(String name, String value) {
    String home = get("HOME") + "/";
    String whole = value.startsWith("~/") ? home + value.substring(2) : value;
    variables.put(name, whole.replace(":~/", ":" + home));
  }

  /** Returns the entries of a variable such as PATH. */
  Stream<String> entries(String name) {
    return Stream.of(get(name).split(":", -1)).filter(it -> !it.isEmpty() && Names.isFixed(it));
  }

  /** Returns the current folder. */
  String folder() {
    return folders.get(0);
  }

  /** Returns the current folder and the earlier ones, because a {@code cd} may not have run. */
  List<String> folders() {
    return folders;
  }

  /** Follows a {@code cd}, unless its target is unknown. */
  void enter(String target) {
    if (target.indexOf(Names.UNKNOWN) >= 0 || target.isEmpty()) {
      return;
    }
    List<String> places =
        folders.stream().map(it -> project.relative(Names.join(it, target))).toList();
    String next =
        target.equals("-")
            ? folders.get(Math.min(1, folders.size() - 1))
            : places.stream().filter(project::isFolder).findFirst().orElse(places.get(0));
    List<String> all = new ArrayList<>(folders.subList(0, Math.min(folders.size(), MAX_FOLDERS)));
    all.removeIf(next::equals);
    all.add(0, next);
    folders = all;
  }

  /** Replaces a tilde that begins a path. */
  String withHome(String name) {
    return name.startsWith("~/") || name.equals("~")
        ? variables.getOrDefault("HOME", UNKNOWN) + name.substring(1)
        : name;
  }

  /** Returns a word with its expansions replaced. A tilde stays. */
  String value(ShellWord word) {
    StringBuilder value = new StringBuilder();
    for (ShellWord.Piece piece : word.pieces()) {
      value.append(piece.isExpansion() ? expand(piece.text()) : piece.text());
      if (value.length() > MAX_VALUE_LENGTH) {
        return UNKNOWN;
      }
    }
    return value.toString();
  }

  private String expand(String typed) {
    if (nesting >= MAX_NESTING || typed.startsWith("$((") || typed.startsWith("${#")) {
      return UNKNOWN;
    }
    nesting++;
    try {
      Matcher parameter = PARAMETER.matcher(typed);
      if (parameter.matches()) {
        return parameter(
            parameter.group(1), Objects.toString(parameter.group(2), ""), parameter.group(3));
      }
      int start = typed.startsWith("`") ? 1 : 2;
      return typed.length() > start
          ? output(typed.substring(start, typed.length() - 1))
          : typed.equals("$$") ? typed : UNKNOWN;
    } finally {
      nesting--;
    }
  }

  private String parameter(String name, String operator, String operand) {
    String value =
        switch (name) {
          case "PWD" -> project.absolute(folder());
          case "BASH_SOURCE" -> script;
          case "0", "1", "2", "3", "4", "5", "6", "7", "8", "9" -> argument(Integer.parseInt(name));
          default -> get(name);
        };
    if (value.isEmpty() && (operator.endsWith("-") || operator.endsWith("="))) {
      String fallback = withHome(value(ShellSyntax.parseText(operand.replace("\"", ""))));
      // A default of /tmp means any folder for temporary files, and no particular one.
      return fallback.equals("/tmp") ? UNKNOWN : fallback;
    }
    if (operator.equals("%") && operand.equals("/*")) {
      return value.isEmpty() ? UNKNOWN : Names.folder(value);
    }
    return !value.isEmpty() && KEEPS_VALUE.matcher(operator).matches() ? value : UNKNOWN;
  }

  /** Evaluates the substitutions with which scripts find their own folder. */
  private String output(String script) {
    Scope inner = subshell();
    String output = UNKNOWN;
    for (SimpleCommand command : ShellSyntax.parse(script)) {
      List<ShellWord> words = command.words();
      if (words.isEmpty() || !command.subshell().equals("0/")) {
        continue;
      }
      String last = inner.withHome(inner.value(words.getLast()));
      switch (words.get(0).text()) {
        case "cd" -> {
          if (last.indexOf(Names.UNKNOWN) >= 0) {
            return UNKNOWN;
          }
          inner.enter(last);
        }
        case "pwd" -> output = project.absolute(inner.folder());
        case "dirname" -> output = last.equals(UNKNOWN) ? UNKNOWN : Names.folder(last);
        case "realpath", "readlink" -> output = project.absolute(Names.join(inner.folder(), last));
        default -> output = UNKNOWN;
      }
    }
    return output;
  }
}
