package io.gleaner.coordinator.cli.options;

import io.gleaner.coordinator.cli.context.ShellWords;
import io.gleaner.failure.GleanerException;
import io.gleaner.placeholder.CommandWords;
import io.gleaner.process.Executables;
import io.gleaner.process.ImpliedShell;
import io.gleaner.process.UserShell;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.PythonHandler;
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

  /**
   * The programs that often get an operator as an argument, as in {@code grep -c '>'}. One that was
   * meant for a shell makes them fail with an error, except for ssh, which passes it to a shell.
   */
  private static final Set<String> TAKE_OPERATORS =
      Set.of("[ awk cut egrep expr fgrep find gawk grep mawk rg sort ssh test tr zgrep".split(" "));

  /** Reserved words and builtins with which a script may begin. */
  private static final Set<String> SHELL_WORDS =
      Set.of(
          (". alias builtin case cd command coproc declare echo eval exec exit export false for"
                  + " foreach function hash if kill let local mapfile noglob popd print printf pushd"
                  + " pwd read readarray readonly repeat select set setopt shift shopt source test"
                  + " time trap true type typeset ulimit umask unset until wait while")
              .split(" "));

  /** The long options that hardly any program but Gleaner has. */
  private static final Set<String> DISTINCTIVE_OPTIONS =
      Set.of(
          ("--active-deadline --backoff-limit --gpu-devices --handler-classpath --item-cpus"
                  + " --item-gpus --item-memory --item-timeout --job --joblog --keep-order --max-attempts"
                  + " --max-failed-items --max-item --max-result --max-retry-delay"
                  + " --max-waiting-results --new-command --on-end --on-end-url --on-exit"
                  + " --pod-template --raw-cells --raw-items --results --send-input --speculate --ssh-file"
                  + " --ssh-wait --tagstring --tolerate-failed-items --when-newer")
              .split(" "));

  private CommandAdvice() {}

  /** Returns a warning if one of Gleaner's own options is among the arguments of a command. */
  static Optional<String> misplacedOptionWarning(List<String> command) {
    return command.stream()
        .skip(1)
        .map(word -> word.split("=", 2)[0])
        .filter(DISTINCTIVE_OPTIONS::contains)
        .findFirst()
        .map(option ->
            "%s is passed to %s as an argument. Gleaner's options go before the command. If it is meant for the command, put -- before that."
                .formatted(option, command.get(0)));
  }

  /**
   * Returns a warning if a command has a name in braces that the first item shows to be a column or
   * a key, although items are taken whole.
   */
  static Optional<String> unsplitItemsWarning(Set<String> names, String firstItem) {
    for (String name : names) {
      String quoted = Pattern.quote(name);
      String advice;
      if (hasKey(firstItem, name)) {
        advice = "To fill in the fields of its JSON, add --columns.";
      } else if (firstItem.matches("(?is)(.*[,;\t])? *\"?" + quoted + "\"? *([,;\t].*)?")) {
        advice = "To read the input as a table with a header, give it with --csv FILE.";
      } else {
        continue;
      }
      return Optional.of(
          "the command gets {%s} as it is, because each line is taken whole. %s"
              .formatted(name, advice));
    }
    return Optional.empty();
  }

  /** Returns a warning like {@link #unsplitItemsWarning}, for the first message of a queue. */
  static Optional<String> unsplitMessagesWarning(Set<String> names, String firstMessage) {
    return names.stream()
        .filter(name -> hasKey(firstMessage, name))
        .findFirst()
        .map(
            "the command gets {%s} as it is, because each message is taken whole. To use the fields of its JSON, add --columns. To run the logged messages again, also add --redo-all."
                ::formatted);
  }

  private static boolean hasKey(String json, String name) {
    return json.matches("(?is)\\s*\\{.*\"" + Pattern.quote(name) + "\"\\s*:.*");
  }

  /** Refuses a command whose program is missing, unless the program depends on the item. */
  static void requireProgram(
      List<String> command, CommandWords words, HandlerSettings handler, Map<String, String> env) {
    int first = ImpliedShell.assignments(command, env);
    String program = command.get(first);
    if (words.style().shell()) {
      Matcher start = FIRST_WORD.matcher(command.get(0));
      if (!start.lookingAt() || isKnownToShell(start.group(1), words, env)) {
        return;
      }
      program = start.group(1);
    } else if (!handler.isStream() && !words.isConstant(first)) {
      return;
    }
    try {
      if (!Executables.exists(program, env)) {
        throw GleanerException.configuration(
            handler.isPython()
                ? "There is no interpreter %s. %s"
                    .formatted(program, PythonHandler.MISSING_INTERPRETER_ADVICE)
                : missing(program));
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

  /**
   * Returns a warning if a command without a shell has a word such as {@code >} or {@code |},
   * unless that is probably meant for its program.
   */
  static Optional<String> operatorWarning(List<String> command) {
    for (int i = 1; i < command.size(); i++) {
      String before = command.get(i - 1);
      String word = command.get(i);
      if (TAKE_OPERATORS.contains(before.substring(before.lastIndexOf('/') + 1))) {
        break;
      }
      boolean isSeparator = word.matches("[|;&]") && before.matches("--?[A-Za-z][\\w-]*");
      if (OPERATOR.matcher(word).matches() && !isSeparator) {
        return Optional.of(
            "'%s' is passed to the command as an argument. If it is meant for a shell, write the whole command as one quoted string, or add --shell."
                .formatted(word));
      }
    }
    return Optional.empty();
  }
}
