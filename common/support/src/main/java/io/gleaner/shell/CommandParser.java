package io.gleaner.shell;

import static io.gleaner.shell.ShellScript.MARKER;

import io.gleaner.shell.Slot.Accepted;
import io.gleaner.shell.Slot.Unquoted;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Parses just enough of the grammar of sh and bash to determine the context of each placeholder. It
 * does not report syntax errors, because the shell does that when it runs the script.
 */
final class CommandParser {
  /** Reserved words after which a command may begin. */
  private static final Set<String> RESERVED =
      Set.of("if", "then", "elif", "else", "fi", "while", "until", "do", "done", "!", "{", "}");

  private static final Set<String> DECLARATIONS =
      Set.of("export", "readonly", "local", "declare", "typeset");
  private static final Set<String> COMPARISONS = Set.of("-eq", "-ne", "-lt", "-le", "-gt", "-ge");
  private static final Pattern ASSIGNMENT = Pattern.compile("(?s)[A-Za-z_]\\w*(\\[.*])?\\+?=.*");
  private static final Pattern BLANKS = Pattern.compile("(?:[ \\t]|\\\\\\n)++");
  private static final Pattern REDIRECTION = Pattern.compile("<<<|&>>?|<[>&]|>[>&|]|[<>](?!\\()");
  private static final Pattern END_OF_CASE_BRANCH = Pattern.compile(";;&?|;&");
  private static final Pattern SEPARATOR = Pattern.compile("&&|\\|[|&]?|[;&\\n]");

  private final ScriptCursor in;
  private final Token out = new Token();
  private final List<Token> command = new ArrayList<>();
  private final List<HereDocument> hereDocuments = new ArrayList<>();
  private final boolean hasCommands;
  private int subshells;
  private int cases;
  private int separatorEnd;
  private boolean inCasePattern;
  private boolean inDoubleBrackets;
  private boolean afterRedirection;

  private CommandParser(ScriptCursor in, boolean hasCommands) {
    this.in = in;
    this.hasCommands = hasCommands;
  }

  /** Parses the whole source. */
  static Part script(ScriptCursor in) {
    return new CommandParser(in, true).parse(false);
  }

  /** Parses commands up to the parenthesis that closes a substitution. */
  static Part substitution(ScriptCursor in) {
    return new CommandParser(in, true).parse(true);
  }

  /** Parses words up to the parenthesis that closes {@code name=(…)}. */
  static Part arrayElements(ScriptCursor in) {
    return new CommandParser(in, false).parse(true);
  }

  private Part parse(boolean nested) {
    in.observer.enter(hasCommands);
    while (!in.ended()) {
      if (nested && in.peek() == ')' && subshells == 0 && !inCasePattern) {
        break;
      }
      next();
    }
    endCommand();
    if ((nested && in.ended()) || subshells != 0) {
      in.observer.unclosed();
    }
    in.observer.leave();
    return new Part.Word(out.toWord().parts(), List.of());
  }

  private void next() {
    char c = in.peek();
    in.observer.position(in.at);
    if (in.lengthOf(BLANKS) > 0) {
      out.append(in.take(in.lengthOf(BLANKS)));
    } else if (c == '#') {
      comment();
    } else if (!inDoubleBrackets && !inCasePattern && in.isArithmetic(0)) {
      int from = in.at;
      new WordParser(in, out).arithmetic();
      in.observer.arithmetic(in.text.substring(from, in.at));
    } else if (in.isAt("<<") && !in.isAt("<<<")) {
      hereDocument();
    } else if (in.lengthOf(REDIRECTION) > 0) {
      char before = in.peek(-1);
      String operator = in.take(in.lengthOf(REDIRECTION));
      out.append(operator);
      afterRedirection = !inDoubleBrackets;
      if (afterRedirection) {
        in.observer.redirection(operator, before);
      }
    } else if (in.lengthOf(END_OF_CASE_BRANCH) > 0) {
      out.append(in.take(in.lengthOf(END_OF_CASE_BRANCH)));
      in.observer.operator(";;");
      endCommand();
      inCasePattern = cases > 0;
    } else if ("\n;&|()".indexOf(c) >= 0) {
      operator(c);
    } else {
      word(WordParser.word(in));
    }
  }

  private void comment() {
    while (!in.ended() && in.peek() != '\n') {
      if (in.peek() == MARKER) {
        in.takeSlot(out, Slot.Quoting.COMMENT);
      } else {
        out.append(in.take(1));
      }
    }
  }

  private void hereDocument() {
    boolean stripsTabs = in.isAt("<<-");
    out.append(in.take(stripsTabs ? 3 : 2));
    out.append(in.take(in.lengthOf(BLANKS)));
    Token delimiter = WordParser.word(in);
    out.add(delimiter.toWord());
    hereDocuments.add(new HereDocument(delimiter, stripsTabs));
    in.observer.hereDocument();
  }

  private void operator(char c) {
    int length = in.lengthOf(SEPARATOR);
    if (length > 0 && in.at >= separatorEnd && !inCasePattern && !inDoubleBrackets) {
      separatorEnd = in.at + length;
      in.observer.operator(in.text.substring(in.at, separatorEnd));
    }
    out.append(in.take(1));
    if (inCasePattern) {
      inCasePattern = c != ')';
    } else if (c == '(' || c == ')') {
      subshells += c == '(' ? 1 : -1;
      observeParenthesis(c);
    }
    if (!inDoubleBrackets) {
      endCommand();
    }
    if (c == '\n') {
      hereDocuments.forEach(document -> document.read(in, out));
      hereDocuments.clear();
    }
  }

  private void observeParenthesis(char c) {
    if (inDoubleBrackets) {
      return;
    }
    if (c == '(') {
      in.observer.endCommand();
      in.observer.enter(true);
    } else {
      in.observer.leave();
    }
  }

  private void word(Token word) {
    out.add(word.toWord());
    if (!hasCommands) {
      in.observer.word(word, false);
      return;
    }
    String first = command.isEmpty() ? "" : command.get(0).source;
    boolean atStart =
        command.isEmpty() || (command.size() == 1 && first.equals("time")) || isFunctionHead();
    if (afterRedirection) {
      afterRedirection = false;
      in.observer.word(word, false);
      joinValues(word);
    } else if ((atStart || inCasePattern) && word.source.equals("esac")) {
      cases--;
      inCasePattern = false;
      in.observer.reserved(word.source);
    } else if (inCasePattern || inDoubleBrackets) {
      // In a case pattern or inside [[ ]], the shell could read an unquoted value as an operator, a
      // reserved word or a regular expression.
      joinValues(word);
      word.slots.forEach(slot -> slot.restrict(Unquoted.NOTHING));
      if (inDoubleBrackets) {
        command.add(word);
        in.observer.word(word, false);
        inDoubleBrackets = !word.source.equals("]]");
      }
    } else if (atStart && (RESERVED.contains(word.source) || word.source.equals("[["))) {
      command.clear();
      in.observer.reserved(word.source);
      inDoubleBrackets = word.source.equals("[[");
      if (inDoubleBrackets) {
        command.add(word);
        in.observer.word(word, false);
      }
    } else if (first.equals("case") && command.size() == 2 && word.source.equals("in")) {
      joinValues(command.get(1));
      command.clear();
      in.observer.endCommand();
      in.observer.operator(";");
      cases++;
      inCasePattern = true;
    } else if ((atStart || DECLARATIONS.contains(first))
        && ASSIGNMENT.matcher(word.source).matches()) {
      joinValues(word);
      in.observer.word(word, true);
    } else {
      if (atStart && !word.source.contains("/")) {
        word.slots.forEach(slot -> slot.restrict(Unquoted.NOTHING));
      }
      command.add(word);
      in.observer.word(word, false);
    }
  }

  private boolean isFunctionHead() {
    return command.size() == 2 && command.get(0).source.equals("function");
  }

  private static void joinValues(Token word) {
    word.slots.forEach(slot -> slot.joinsValues = true);
  }

  /**
   * Finishes the current simple command. It marks placeholders that are the program to run, or that
   * the shell evaluates a second time, as in {@code let}, {@code trap} and {@code sh -c}.
   */
  private void endCommand() {
    if (hasCommands) {
      in.observer.endCommand();
    }
    if (command.isEmpty()) {
      return;
    }
    List<String> words = command.stream().map(word -> word.value.toString()).toList();
    if (command.get(0).isPlaceholder()) {
      command.get(0).slots.get(0).startsCommand = true;
      command.get(0).slots.get(0).isCommand = true;
    }
    Token last = command.getLast();
    if (last.isPlaceholder() && ShellCall.runsLastWord(words)) {
      last.slots.get(0).isCommand = true;
    }
    for (int i = 1; i < command.size(); i++) {
      Accepted accepted = accepted(words, i);
      command.get(i).slots.forEach(slot -> slot.restrict(accepted));
    }
    int script = words.get(0).equals("trap") && words.size() > 2 ? 1 : ShellCall.scriptIndex(words);
    if (script >= 0 && !command.get(script).slots.isEmpty()) {
      ScriptCursor inner = new ScriptCursor(words.get(script));
      script(inner);
      List<Slot> outer = command.get(script).slots;
      for (int i = 0; i < outer.size(); i++) {
        outer.get(i).inner = inner.slots.get(i);
      }
    }
    command.clear();
  }

  private static Accepted accepted(List<String> words, int at) {
    if (words.get(0).equals("let")) {
      return Accepted.NUMBER;
    }
    if (!words.get(0).equals("[[")) {
      return Accepted.ANYTHING;
    }
    boolean compared =
        COMPARISONS.contains(words.get(at - 1))
            || (at + 1 < words.size() && COMPARISONS.contains(words.get(at + 1)));
    if (compared) {
      return Accepted.NUMBER;
    }
    return words.get(at - 1).equals("-v") ? Accepted.SUBSCRIPT : Accepted.ANYTHING;
  }
}
