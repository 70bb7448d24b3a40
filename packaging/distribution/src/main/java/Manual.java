import static java.util.stream.Collectors.joining;

import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.OptionTopic;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.worker.cli.WorkerMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Writes man pages and completions into a folder {@code share}, from what the commands say of
 * themselves. No program needs it: packaging/distribution/release runs this file beside the jars.
 */
final class Manual {
  private static final String ZSH =
      """
      #compdef gleaner
      autoload -U +X bashcompinit && bashcompinit
      %s_bash_complete -o default -F _gleaner_words
      """;

  private final CommandSpec gleaner;
  private final Map<String, CommandSpec> commands = new LinkedHashMap<>();

  private Manual() {
    CommandLine line = GleanerMain.commandLine(CliContext.ofProcess(), "");
    gleaner = line.getCommandSpec();
    line.getSubcommands().forEach((name, command) -> commands.put(name, command.getCommandSpec()));
    // There it only has a name: the worker is a program of its own.
    CommandLine worker = WorkerMain.commandLine(Map.of(), new PrintWriter(System.err));
    commands.put("worker", worker.getCommandSpec());
  }

  public static void main(String[] args) throws IOException {
    Path share = Path.of(args[0]);
    Manual manual = new Manual();
    write(share.resolve("bash-completion/completions/gleaner"), manual.bash());
    write(share.resolve("zsh/site-functions/_gleaner"), ZSH.formatted(manual.bash()));
    write(share.resolve("fish/vendor_completions.d/gleaner.fish"), manual.fish());
    Path pages = share.resolve("man/man1");
    write(pages.resolve("gleaner.1"), manual.page("gleaner", manual.gleaner));
    for (Map.Entry<String, CommandSpec> command : manual.commands.entrySet()) {
      String name = "gleaner-" + command.getKey();
      write(pages.resolve(name + ".1"), manual.page(name, command.getValue()));
    }
  }

  private static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  /** Where it has nothing to offer, the shell offers files. */
  private String bash() {
    return """
    _gleaner_words() {
      local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD - 1]} words=
      COMPREPLY=()
      if [[ $before == -- ]]; then
        COMPREPLY=($(compgen -c -- "$word"))
      elif [[ " ${COMP_WORDS[*]:0:$COMP_CWORD} " != *' -- '* ]]; then
        case "$COMP_CWORD ${COMP_WORDS[1]} $before $word" in
          '1 '*) words='%s' ;;
    %s    esac
        COMPREPLY=($(compgen -W "$words" -- "$word"))
      fi
    }
    complete -o default -F _gleaner_words gleaner
    """
        .formatted(String.join(" ", commands.keySet()) + " --help --version", each(Manual::bash));
  }

  private static String bash(String name, CommandSpec command) {
    StringBuilder cases = new StringBuilder();
    String line = "      *' %s %s) words='%s' ;;%n";
    for (OptionSpec option : options(command)) {
      if (option.completionCandidates() != null) {
        for (String word : option.names()) {
          cases.append(line.formatted(name, word + " '*", values(option)));
        }
      }
    }
    String names =
        options(command).stream().map(o -> String.join(" ", o.names())).collect(joining(" "));
    return cases.append(line.formatted(name, "'*' -'*", names)).toString();
  }

  private String fish() {
    String first = "complete -c gleaner -f -n __fish_use_subcommand -a %s -d %s%n";
    return each((name, command) -> first.formatted(name, quoted(summary(command))))
        + each((name, command) ->
            options(command).stream().map(o -> fish(name, o)).collect(joining()));
  }

  private static String fish(String command, OptionSpec option) {
    StringBuilder line = new StringBuilder("complete -c gleaner -n ");
    line.append(quoted("__fish_seen_subcommand_from " + command));
    for (String name : option.names()) {
      line.append(name.startsWith("--") ? " -l " : " -s ").append(name.replaceFirst("^-+", ""));
    }
    if (option.completionCandidates() != null) {
      line.append(" -x -a ").append(quoted(values(option)));
    } else if (option.arity().max() > 0) {
      line.append(" -r");
    }
    return line.append(" -d ")
        .append(quoted(summary(option.description())))
        .append('\n')
        .toString();
  }

  private String page(String name, CommandSpec command) {
    StringBuilder page = new StringBuilder();
    String title = ".TH %s 1 \"\" \"%s\"\n.nh\n.ad l\n";
    page.append(title.formatted(name.toUpperCase(Locale.ROOT), gleaner.version()[0]));
    page.append(".SH NAME\n%s \\- %s\n".formatted(roff(name), roff(summary(command))));
    String synopsis = command.commandLine().getHelp().abbreviatedSynopsis().strip();
    page.append(".SH SYNOPSIS\n%s\n.SH OPTIONS\n".formatted(roff(synopsis)));
    for (OptionSpec option : options(command)) {
      String value = option.arity().max() > 0 ? " \\fI" + roff(option.paramLabel()) + "\\fR" : "";
      String names = roff(String.join(", ", option.names()));
      page.append(
          ".TP\n\\fB%s\\fR%s\n%s\n".formatted(names, value, roff(text(option.description()))));
    }
    if (command == gleaner) {
      page.append(".SH COMMANDS\n");
      commands.forEach((sub, spec) ->
          page.append(
              ".TP\n\\fBgleaner\\-%s\\fR(1)\n%s\n".formatted(roff(sub), roff(summary(spec)))));
    }
    String examples = String.join("\n", command.usageMessage().footer());
    return page.append(".SH EXAMPLES\n.nf\n%s\n.fi\n".formatted(roff(examples))).toString();
  }

  private String each(BiFunction<String, CommandSpec, String> text) {
    return commands.entrySet().stream()
        .map(command -> text.apply(command.getKey(), command.getValue()))
        .collect(joining());
  }

  private static List<OptionSpec> options(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.hidden() && !OptionTopic.isRefused(command, option))
        .toList();
  }

  private static String values(ArgSpec option) {
    return String.join(" ", option.completionCandidates()).toLowerCase(Locale.ROOT);
  }

  private static String summary(CommandSpec command) {
    return summary(command.usageMessage().description());
  }

  /** The first sentence. */
  private static String summary(String... lines) {
    return text(lines).replaceAll("\\.( .*)?$", "");
  }

  /** Joins the lines of a description. Picocli has already unescaped some of the percent signs. */
  private static String text(String... lines) {
    return String.join(" ", lines).replace("%n", "\n").replace("%%", "%");
  }

  private static String quoted(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }

  private static String roff(String text) {
    return text.replace("\\", "\\e")
        .replace("-", "\\-")
        .replace("'", "\\(aq")
        .replace("~", "\\(ti")
        .replaceAll("(?m)^\\.", "\\\\&.");
  }
}
