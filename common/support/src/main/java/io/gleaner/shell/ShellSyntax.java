package io.gleaner.shell;

import io.gleaner.shell.ShellWord.Piece;
import io.gleaner.shell.SimpleCommand.Redirection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Lists the commands of a shell script, as the parser that places the values sees them. */
public final class ShellSyntax {
  private ShellSyntax() {}

  /**
   * Returns the simple commands in the order in which they run, as far as they can be read. A
   * script that is passed to another shell is only a word.
   */
  public static List<SimpleCommand> parse(String text) {
    return new Collector(text).commands;
  }

  /** Returns what {@link #parse} does, or nothing if a quote or a parenthesis is never closed. */
  public static Optional<List<SimpleCommand>> parseWhole(String text) {
    Collector collector = new Collector(text);
    return collector.isWhole ? Optional.of(collector.commands) : Optional.empty();
  }

  /** Returns a text as one word, with the expansions that work in a here-document. */
  public static ShellWord parseText(String text) {
    return new Collector("").expandable(text);
  }

  private record Expansion(int from, int to, String typed) {}

  /** The command that is being read in one shell. */
  private static final class Draft {
    final SimpleCommand command;
    String operator = "";

    Draft(String subshell, String function) {
      command =
          new SimpleCommand(
              subshell, function, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }
  }

  private static final class Collector implements Observer {
    private final List<SimpleCommand> commands = new ArrayList<>();
    private final Deque<Draft> drafts = new ArrayDeque<>(List.of(new Draft("", "")));
    private final Deque<SimpleCommand> awaitingBody = new ArrayDeque<>();
    private final IdentityHashMap<Token, List<Expansion>> expansions = new IdentityHashMap<>();

    /** For each open brace, the function that it belongs to. The innermost comes first. */
    private final Deque<String> groups = new ArrayDeque<>(List.of(""));

    /** The name before {@code ()}, until its body begins. */
    private String definedFunction = "";

    private int commandsAtEnter;
    private int subshells;
    private boolean isWhole = true;

    Collector(String text) {
      try {
        CommandParser.script(new ScriptCursor(text, this));
      } catch (StackOverflowError nestedTooDeeply) {
        isWhole = false;
      }
      commands.replaceAll(it ->
          new SimpleCommand(
              it.subshell(),
              it.function(),
              List.copyOf(it.assignments()),
              List.copyOf(it.words()),
              List.copyOf(it.redirections())));
    }

    private SimpleCommand current() {
      return drafts.getFirst().command;
    }

    @Override
    public void enter(boolean hasCommands) {
      drafts.push(new Draft(current().subshell() + subshells++ + "/", groups.getFirst()));
      commandsAtEnter = commands.size();
      if (!hasCommands) {
        current().words().add(ShellWord.literal("("));
      }
    }

    @Override
    public void leave() {
      endCommand();
      if (drafts.size() > 1) {
        drafts.pop();
      }
      if (commandsAtEnter == commands.size() && !commands.isEmpty()) {
        definedFunction = lastWord(commands.getLast());
      }
    }

    private static String lastWord(SimpleCommand command) {
      List<ShellWord> words = command.words();
      return words.isEmpty() ? "" : words.getLast().text();
    }

    @Override
    public void reserved(String word) {
      List<ShellWord> head = current().words();
      if (word.equals("{")) {
        boolean hasKeyword = head.size() == 2 && head.get(0).text().equals("function");
        String name = hasKeyword ? lastWord(current()) : definedFunction;
        groups.push(name.isEmpty() ? groups.getFirst() : name);
      } else if (word.equals("}") && groups.size() > 1) {
        groups.pop();
      }
      definedFunction = "";
      endCommand();
    }

    @Override
    public void word(Token token, boolean isAssignment) {
      Draft draft = drafts.getFirst();
      definedFunction = "";
      ShellWord word = toWord(token, token.source);
      if (!draft.operator.isEmpty()) {
        current().redirections().add(new Redirection(draft.operator, word));
        draft.operator = "";
      } else {
        (isAssignment ? current().assignments() : current().words()).add(word);
      }
    }

    @Override
    public void redirection(String operator, char before) {
      List<ShellWord> words = current().words();
      boolean hasDescriptor =
          Character.isDigit(before)
              && !words.isEmpty()
              && words.getLast().source().equals(String.valueOf(before));
      drafts.getFirst().operator =
          hasDescriptor ? words.remove(words.size() - 1).source() + operator : operator;
    }

    @Override
    public void hereDocument() {
      awaitingBody.add(current());
    }

    @Override
    public void body(String text, boolean isQuoted) {
      Objects.requireNonNullElse(awaitingBody.poll(), current())
          .redirections()
          .add(new Redirection("<<", isQuoted ? ShellWord.literal(text) : expandable(text)));
    }

    ShellWord expandable(String text) {
      Token token = new Token();
      new WordParser(new ScriptCursor(text, this), token).hereDocument();
      return toWord(token, text);
    }

    @Override
    public void expansion(Token token, int at, String typed, char next) {
      String rest = typed.equals("$") && "0123456789@*#?!-".indexOf(next) >= 0 ? "" + next : "";
      expansions
          .computeIfAbsent(token, first -> new ArrayList<>())
          .add(new Expansion(at, token.value.length() + rest.length(), typed + rest));
      // The parser looks into backquotes only if they hold a placeholder.
      if (typed.length() > 1 && typed.startsWith("`") && typed.indexOf(ShellScript.MARKER) < 0) {
        String inner = typed.substring(1, typed.length() - 1).replaceAll("\\\\([\\\\`$])", "$1");
        CommandParser.script(new ScriptCursor(inner, this));
      }
    }

    @Override
    public void arithmetic(String typed) {
      String sum = "$" + typed;
      current().words().add(ShellWord.literal("(("));
      current().words().add(new ShellWord(typed, List.of(new Piece(sum, true)), List.of(sum)));
    }

    @Override
    public void endCommand() {
      SimpleCommand command = drafts.pop().command;
      drafts.push(new Draft(command.subshell(), groups.getFirst()));
      if (command.assignments().size() + command.words().size() + command.redirections().size() > 0
          || !awaitingBody.isEmpty()) {
        commands.add(command);
      }
    }

    @Override
    public void unclosed() {
      isWhole = false;
    }

    private ShellWord toWord(Token token, String source) {
      List<Expansion> all = Objects.requireNonNullElse(expansions.remove(token), List.of());
      Deque<Piece> pieces = new ArrayDeque<>();
      int end = token.value.length();
      // An expansion is reported after those inside it, which begin no earlier.
      for (int i = all.size() - 1; i >= 0; i--) {
        Expansion outer = all.get(i);
        if (outer.to <= end) {
          pieces.push(new Piece(token.value.substring(outer.to, end), false));
          pieces.push(new Piece(outer.typed, !outer.typed.equals("$")));
          end = outer.from;
        }
      }
      pieces.push(new Piece(token.value.substring(0, end), false));
      pieces.removeIf(piece -> piece.text().isEmpty());
      return new ShellWord(
          source, List.copyOf(pieces), all.stream().map(Expansion::typed).toList());
    }
  }
}
