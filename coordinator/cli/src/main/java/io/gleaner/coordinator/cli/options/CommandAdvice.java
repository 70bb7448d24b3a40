package io.gleaner.coordinator.cli.options;

import io.gleaner.coordinator.cli.context.ShellWords;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.CommandWords;
import io.gleaner.process.Executables;
import io.gleaner.process.ImpliedShell;
import io.gleaner.process.UserShell;
import io.gleaner.shell.ShellCall;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds common mistakes in a command before any item is run, and says how to correct them. */
final class CommandAdvice {
  private static final Pattern ARGUMENT = Pattern.compile("\\$(1|\\{1|[@*])");
  private static final Pattern FIRST_WORD = Pattern.compile("\\s*([\\w./+-]+)\\s+(?![\\s(])");
  private static final Pattern OPERATOR =
      Pattern.compile("[0-9&]?>>?|<|\\|[|&]?|&&?|;|[0-9]?>&[0-9]|[0-9&]?>>?[\\w./{}#%-]*[./}]\\w*");

  /** Reserved words and builtins with which a script may begin. */
  private static final Set<String> SHELL_WORDS =
      Set.of(
          (". alias builtin case cd command coproc declare echo eval exec exit export false for"
                  + " foreach function hash if kill let local mapfile noglob popd print printf pushd"
                  + " pwd read readarray readonly repeat select set setopt shift shopt source test"
                  + " time trap true type typeset ulimit umask unset until wait while")
              .split(" "));

  private CommandAdvice() {}

  /** Refuses a command whose program is missing, unless the program depends on the item. */
  static void requireProgram(
      List<String> command, CommandWords words, boolean stream, Map<String, String> env) {
    int first = ImpliedShell.assignments(command, env);
    String program = command.get(first);
    if (words.style().shell()) {
      Matcher start = FIRST_WORD.matcher(command.get(0));
      if (!start.lookingAt() || isKnownToShell(start.group(1), words, env)) {
        return;
      }
      program = start.group(1);
    } else if (!stream && !words.isConstant(first)) {
      return;
    }
    try {
      if (!Executables.exists(program, env)) {
        throw GleanerException.configuration(missing(program));
      }
    } catch (InvalidPathException e) {
      // This locale has no such characters. The worker looks again, with the bytes as given.
    }
  }

  private static boolean isKnownToShell(String name, CommandWords words, Map<String, String> env) {
    return SHELL_WORDS.contains(name)
        || name.contains(words.style().item())
        || UserShell.isExportedFunction(name, env)
        || env.containsKey("BASH_ENV");
  }

  private static String missing(String program) {
    String none = "There is no command " + (program.isEmpty() ? "''" : program);
    if (!program.contains("/")) {
      return Files.isRegularFile(Path.of(program))
          ? none + " on the PATH. The file of that name here is ./" + program + "."
          : none
              + " on the PATH. Check its name. A shell's builtin needs --shell, and a bash function"
              + " needs export -f.";
    }
    return Files.exists(Path.of(program))
        ? "The command " + program + " is not an executable file: chmod +x it, or name another."
        : none + ". Check its name.";
  }

  /** Refuses {@code sh -c '… $1'}, whose script would get an appended item as {@code $0}. */
  static void refuseItemAsScriptName(List<String> command) {
    if (command.size() == 3
        && ShellCall.isShell(command.get(0))
        && command.get(1).equals("-c")
        && ARGUMENT.matcher(command.get(2)).find()
        && !command.get(2).contains("$0")) {
      throw GleanerException.configuration(
          "The script would get the item as $0, not as $1: %s takes the first word after it for a name. Give it one, as in%n  gleaner run -- %s %s {}"
              .formatted(command.get(0), ShellWords.quoted(command), command.get(0)));
    }
  }

  /** Returns a warning if a command without a shell has a word such as {@code >} or {@code |}. */
  static Optional<String> operatorWarning(List<String> command) {
    boolean endsFindAction = command.stream().anyMatch(word -> word.matches("-(exec|ok)(dir)?"));
    return command.stream()
        .skip(1)
        .filter(word -> OPERATOR.matcher(word).matches() && !(endsFindAction && word.equals(";")))
        .findFirst()
        .map(
            word ->
                "'%s' is passed to the command as an argument. If it is meant for a shell, add --shell."
                    .formatted(word));
  }
}
