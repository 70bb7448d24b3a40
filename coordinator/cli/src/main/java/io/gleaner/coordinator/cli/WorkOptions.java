package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.fill.ItemCursor;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.CommandWords;
import io.gleaner.item.CommandWords.ReplacementValues;
import io.gleaner.item.WorkItem;
import io.gleaner.options.HandlerOptions;
import io.gleaner.options.HandlerSettings;
import io.gleaner.options.OutputSettings;
import io.gleaner.process.Executables;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** Options that say what runs for each item; they go on to the workers. */
final class WorkOptions extends HandlerOptions {
  private static final Pattern OF_A_SHELL = Pattern.compile("[|&;<>()$`\"'*?~\\\\\\n]");
  private static final Pattern SHELL = Pattern.compile("(.*/)?(ba|da|k|z)?sh");
  private static final Pattern ARGUMENT = Pattern.compile("\\$(1|\\{1|[@*])");
  private static final Pattern COLUMN = Pattern.compile("(?<!\\$)\\{[\\w./#%-]*}");
  private static final Pattern ITEM = Pattern.compile("(?<!\\$)\\{[./]{0,2}}");
  private static final Pattern SPACE = Pattern.compile("\\s+");
  private static final Pattern FIRST = Pattern.compile("(?<!\\$)\\{1(|\\.|/|//|/\\.)}");

  @Option(
      names = "--drain",
      paramLabel = "D",
      description =
          "How long running items may take to finish when the run is interrupted. Default: 5s.")
  private Duration drain = Duration.ofSeconds(5);

  /** Gives the items what stands behind the command, and the command their columns. */
  void fit(ItemOptions items) {
    List<String> words = super.decodedCommand();
    items.combine(words.subList(GleanerMain.sweepBegins(words), words.size()));
    if (items.haveColumns()) {
      readColumns();
    }
  }

  @Override
  public List<String> decodedCommand() {
    List<String> words = super.decodedCommand();
    return words.subList(0, GleanerMain.sweepBegins(words));
  }

  /** The command as the bytes that it was given as. Of items without columns {1} is all: {}. */
  @Override
  public List<Bytes> command() {
    List<Bytes> words = super.command().subList(0, decodedCommand().size());
    return settings().columns()
        ? words
        : words.stream()
            .map(word -> Bytes.latin1(FIRST.matcher(word.latin1()).replaceAll("{$1}")))
            .toList();
  }

  HandlerSettings settings() {
    return settings(drain);
  }

  /** The command line of an item as a person reads it, with its file's own name. */
  Function<WorkItem, Bytes> lines() {
    CommandWords words = words();
    OutputSettings output = settings().output();
    return item -> {
      ReplacementValues values = new ReplacementValues(item.body(), item.index(), 1);
      return ShellWords.line(
          words.readable(output == null ? values : values.writing(output.line(values))));
    };
  }

  /** The command with its replacement strings; without words for a Java handler. */
  CommandWords words() {
    return settings().words(command());
  }

  void print(ItemOptions items, CliContext context) {
    OutputStream out = new BufferedOutputStream(context.out());
    // Also what came before a mistake in the input.
    try (Closeable unused = out::flush;
        ItemCursor cursor = items.read(context, bytes -> {})) {
      Function<WorkItem, Bytes> lines = lines();
      for (WorkItem item = cursor.next(); item != null; item = cursor.next()) {
        out.write(lines.apply(item).array());
        out.write('\n');
      }
    } catch (IOException e) {
      CliContext.throwUnlessReaderLeft(e);
    }
  }

  void check(Map<String, String> env) {
    checkWords();
    if (!command().isEmpty()) {
      try {
        requireProgram(decodedCommand(), env);
      } catch (InvalidPathException e) {
        // This locale has no such characters. The worker looks again, with the bytes as given.
      }
    }
  }

  /**
   * Checks all but whether there is such a program on this machine: it may run elsewhere. Refuses a
   * shell's script that would miss the item, which is added behind it: the first word there is the
   * script's {@code $0}. It would run for all items, and do nothing of use.
   */
  void checkWords() {
    check(decodedCommand(), "Give a command after --, as in: gleaner run -- ./process {}");
    List<String> command = decodedCommand();
    if (words().addsItem()
        && command.size() == 3
        && SHELL.matcher(command.get(0)).matches()
        && command.get(1).equals("-c")
        && ARGUMENT.matcher(command.get(2)).find()
        && !command.get(2).contains("$0")) {
      throw GleanerException.configuration(
          "The script would get the item as $0, not as $1: %s takes the first word after it for a name. Give it one, as in%n  gleaner run -- %s %s {}"
              .formatted(command.get(0), ShellWords.quoted(command), command.get(0)));
    }
  }

  /** Tells of what is allowed, and seldom meant. */
  void warn(CliContext context, Set<String> options) {
    List<String> command = decodedCommand();
    if (command.size() >= 3
        && SHELL.matcher(command.get(0)).matches()
        && command.get(1).equals("-c")
        && !command.get(2).equals("{}")
        && ITEM.matcher(command.get(2)).find()) {
      context.say(
          "the shell takes an item in its script for code, quotes and ; too. Safe is: sh -c '... \"$1\"' sh {}");
    }
    super.decodedCommand().stream()
        .skip(command.size())
        .filter(word -> word.startsWith("--") && options.contains(word))
        .forEach(
            word -> context.say(word + " is taken for an item: options go before the command."));
  }

  /**
   * Refuses a command whose program is not there. Where its name depends on the item only the
   * worker can say, unless the name is a whole command line that was meant for a shell.
   */
  private void requireProgram(List<String> command, Map<String, String> env) {
    String program = command.get(0);
    String[] words = SPACE.split(program.strip(), -1);
    boolean fine =
        (settings().isStream() || words().sameProgram())
            ? isThere(program, env)
            : words.length == 1 || (program.contains("/") && !isThere(words[0], env));
    if (!fine) {
      throw GleanerException.configuration(words.length > 1 ? oneWord(command) : missing(program));
    }
  }

  private static boolean isThere(String program, Map<String, String> env) {
    return program.contains("/")
        ? Files.isRegularFile(Path.of(program)) && Files.isExecutable(Path.of(program))
        : Executables.onPath(program, env).isPresent();
  }

  private static String missing(String program) {
    String none = "There is no command " + (program.isEmpty() ? "''" : program);
    if (!program.contains("/")) {
      return Files.isRegularFile(Path.of(program))
          ? none + " on the PATH. The file of that name here is ./" + program + "."
          : none + " on the PATH. Check its name; a shell's builtin needs sh -c.";
    }
    return Files.exists(Path.of(program))
        ? "The command " + program + " is not an executable file: chmod +x it, or name another."
        : none + ". Check its name.";
  }

  private String oneWord(List<String> command) {
    String program = command.get(0).strip();
    String rest = ShellWords.quoted(command.subList(1, command.size()));
    return "There is no command '%s'. No shell takes it apart: its words are given one by one, as in%n  gleaner run -- %s"
        .formatted(
            command.get(0),
            OF_A_SHELL.matcher(program).find()
                ? script(program)
                : (program + " " + rest).stripTrailing());
  }

  /** An item is an argument of the script, never a part of it: it could be a command. */
  private String script(String program) {
    Pattern replaced = settings().columns() ? COLUMN : CommandWords.REPLACED;
    List<String> arguments =
        replaced.matcher(program).results().map(MatchResult::group).distinct().toList();
    String script =
        replaced
            .matcher(program)
            .replaceAll(found -> "\"\\$" + (arguments.indexOf(found.group()) + 1) + "\"");
    return "sh -c %s sh %s"
        .formatted(
            ShellWords.quoted(script), arguments.isEmpty() ? "{}" : String.join(" ", arguments));
  }
}
