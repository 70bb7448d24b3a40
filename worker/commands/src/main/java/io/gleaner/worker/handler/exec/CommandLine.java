package io.gleaner.worker.handler.exec;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.placeholder.CommandStyle;
import io.gleaner.placeholder.CommandWords;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.placeholder.EmptyCells;
import io.gleaner.process.ImpliedShell;
import io.gleaner.process.UserShell;
import io.gleaner.shell.ShellScript;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.posix.Environment;
import io.gleaner.worker.handler.posix.ProgramSearch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns a command with placeholders into the program and the arguments for each item. */
public final class CommandLine {
  private static final Bytes ENV = Bytes.utf8("/usr/bin/env");
  private static final Bytes ENV_IN_IMAGE = Bytes.utf8("env");

  private final boolean itemOnStdin;
  private final Environment environment;

  /** The file to execute, or null if it depends on the item. */
  private final @Nullable Bytes program;

  /**
   * True if the command begins with variable assignments, and is therefore started through env(1).
   */
  private final boolean assigns;

  /** The names in braces in the command, which may refer to columns of an item. */
  private final Set<String> names;

  /**
   * The parsed command. It is replaced whenever an item has one of the {@link #names} that no
   * earlier item had.
   */
  private CommandWords words;

  private volatile @Nullable EmptyCells emptyCells;

  private CommandLine(
      CommandWords words,
      boolean itemOnStdin,
      Map<String, String> env,
      @Nullable Bytes imageShell) {
    List<Bytes> given = words.words().stream().map(Bytes::latin1).toList();
    this.words = words;
    this.itemOnStdin = itemOnStdin;
    this.environment = Environment.ofThisProcess();
    this.names = words.columns() ? CommandWords.namesIn(given) : Set.of();
    if (words.style().startsShell()) {
      this.assigns = false;
      this.program =
          imageShell != null ? imageShell : ProgramSearch.find(shell(given, env), environment);
    } else if (imageShell != null) {
      // The container searches for the program itself.
      this.assigns = ImpliedShell.assignments(texts(given), env) > 0;
      this.program = ENV_IN_IMAGE;
    } else {
      int first = ImpliedShell.assignments(texts(given), env);
      Bytes found =
          words.isConstant(first) ? ProgramSearch.find(given.get(first), environment) : null;
      this.assigns = first > 0;
      this.program = assigns ? ENV : found;
    }
  }

  /** Resolves a command that was given without any shell options. */
  public static CommandLine resolve(List<Bytes> words, boolean itemOnStdin, boolean columns) {
    return resolve(CommandWords.of(words, itemOnStdin, columns), itemOnStdin, System.getenv());
  }

  /**
   * Resolves a command and finds its program. If the program's name contains a placeholder, the
   * search is repeated for each item instead.
   *
   * @param itemOnStdin true if each item is written to standard input instead of being appended as
   *     an argument
   * @param env the environment variables that determine whether a shell is needed, and which one
   * @throws GleanerException a configuration error if the command is empty or its program cannot be
   *     executed
   */
  public static CommandLine resolve(
      CommandWords words, boolean itemOnStdin, Map<String, String> env) {
    return resolve(words, itemOnStdin, env, null);
  }

  /** Resolves a command for an image with this shell, or for the host if the shell is null. */
  public static CommandLine resolve(
      CommandWords words,
      boolean itemOnStdin,
      Map<String, String> env,
      @Nullable Bytes imageShell) {
    GleanerException.refuseIf(words.words().isEmpty(), "no command was given");
    List<Bytes> given = words.words().stream().map(Bytes::latin1).toList();
    boolean shell = needsShell(given, words.style(), env);
    return new CommandLine(shell ? words.withShell() : words, itemOnStdin, env, imageShell);
  }

  /** Returns the words that start a stream handler, whose command has no placeholders. */
  public static List<Bytes> ofStream(
      List<Bytes> command, CommandStyle style, Map<String, String> env) {
    return ofStream(command, style, env, null);
  }

  /** Returns those words for an image with this shell, or for the host if the shell is null. */
  public static List<Bytes> ofStream(
      List<Bytes> command,
      CommandStyle style,
      Map<String, String> env,
      @Nullable Bytes imageShell) {
    if (!needsShell(command, style, env)) {
      return ImpliedShell.assignments(texts(command), env) == 0
          ? command
          : Stream.concat(Stream.of(imageShell == null ? ENV : ENV_IN_IMAGE), command.stream())
              .toList();
    }
    String script =
        command.stream()
            .map(word -> style.quote() ? ShellScript.quote(word.latin1()) : word.latin1())
            .collect(Collectors.joining(" "));
    return List.of(
        imageShell == null ? shell(command, env) : imageShell,
        Bytes.utf8("-c"),
        Bytes.latin1(script));
  }

  private static boolean needsShell(
      List<Bytes> command, CommandStyle style, Map<String, String> env) {
    return style.shell()
        || (ImpliedShell.isNeeded(texts(command), style, env) && !isProgram(command.get(0)));
  }

  /**
   * Returns true if the word names an executable program. The search uses bytes, so it also finds
   * names that are invalid in Java's file name encoding.
   */
  private static boolean isProgram(Bytes word) {
    try {
      return ProgramSearch.find(word, Environment.ofThisProcess()).size() > 0;
    } catch (GleanerException e) {
      return false;
    }
  }

  private static Bytes shell(List<Bytes> command, Map<String, String> env) {
    return Bytes.utf8(UserShell.choose(String.join(" ", texts(command)), env));
  }

  private static List<String> texts(List<Bytes> words) {
    return words.stream().map(Bytes::text).toList();
  }

  /** Returns whether the {@link #words} start a shell that the user has not named in them. */
  synchronized boolean choosesShell() {
    return words.style().startsShell();
  }

  /** Makes {@link #words} throw for an item whose empty cell would end a path. */
  void checkCells(EmptyCells cells) {
    emptyCells = cells;
  }

  boolean itemOnStdin() {
    return itemOnStdin;
  }

  /**
   * Returns the command's words for one item. Throws if the item lacks a column that the command
   * uses, or if a shell would evaluate the item as code.
   */
  List<Bytes> words(Assignment assignment, @Nullable Bytes output) {
    EmptyCells cells = emptyCells;
    if (cells != null) {
      cells.check(assignment.item());
    }
    CommandWords command = learnKeys(assignment.item());
    List<Bytes> expanded =
        new ArrayList<>(
            command.expand(
                new ReplacementValues(
                    assignment.item(), assignment.index(), assignment.slot(), output)));
    if (command.style().startsShell()) {
      expanded.set(0, program(Bytes.EMPTY));
    } else if (assigns) {
      expanded.add(0, program(Bytes.EMPTY));
    }
    GleanerException.refuseIf(expanded.isEmpty(), "the command is empty for this item");
    return expanded;
  }

  /**
   * Records which of the {@link #names} this item has as keys, so that later items without those
   * keys fail. Returns the updated command.
   */
  private synchronized CommandWords learnKeys(Bytes item) {
    if (names.isEmpty()) {
      return words;
    }
    List<String> unknown = CommandWords.withoutKey(names, words.keys());
    Set<String> found = unknown.isEmpty() ? Set.of() : CommandWords.keysAmong(unknown, item);
    if (!found.isEmpty()) {
      words = words.withKeys(found);
    }
    return words;
  }

  /**
   * Returns the file to execute for the first word of an expanded command. Throws if no such
   * program exists.
   */
  Bytes program(Bytes commandWord) {
    return program != null ? program : ProgramSearch.find(commandWord, environment);
  }
}
