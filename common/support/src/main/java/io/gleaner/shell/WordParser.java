package io.gleaner.shell;

import static io.gleaner.shell.ShellScript.MARKER;

import io.gleaner.shell.Slot.Accepted;
import io.gleaner.shell.Slot.Quoting;
import io.gleaner.shell.Slot.Unquoted;
import java.util.regex.Pattern;

/** Parses the quotes and expansions of one word, and finds the context of each placeholder. */
final class WordParser {
  private static final String WORD_ENDS = " \t\n;&|<>()";
  private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*");
  private static final Pattern SUBSCRIPTED = Pattern.compile("(?s)(\\w*\\[.*?])\\+?=.*");

  private final ScriptCursor in;
  private final Token out;

  WordParser(ScriptCursor in, Token out) {
    this.in = in;
    this.out = out;
  }

  /** Reads the word that begins at the source's position. */
  static Token word(ScriptCursor in) {
    Token word = new Token();
    int from = in.at;
    new WordParser(in, word).readWord();
    word.source = in.text.substring(from, in.at);
    if (SUBSCRIPTED.matcher(word.source).matches()) {
      String name = word.value.substring(0, Math.max(0, word.value.indexOf("]")));
      word.slots.stream()
          .limit(name.chars().filter(c -> c == MARKER).count())
          .forEach(slot -> slot.restrict(Accepted.SUBSCRIPT));
    }
    return word;
  }

  private void readWord() {
    int from = in.at;
    int globDepth = 0;
    boolean inBrackets = false;
    while (!in.ended()) {
      char c = in.peek();
      boolean inWord = in.at > from;
      if (in.isAt("<(") || in.isAt(">(")) {
        out.append(in.take(2));
        substitution();
      } else if (c == '(' && inWord && in.peek(-1) == '=') {
        out.append(in.take(1));
        out.add(CommandParser.arrayElements(in));
        out.append(in.takeIf(")"));
      } else if (c == '(' && inWord && isExtendedGlob(from)) {
        globDepth++;
        literal(1);
      } else if (globDepth > 0 && WORD_ENDS.indexOf(c) >= 0) {
        globDepth += c == '(' ? 1 : c == ')' ? -1 : 0;
        literal(1);
      } else if (WORD_ENDS.indexOf(c) >= 0) {
        break;
      } else if (c == MARKER) {
        // After an opening brace or bracket, as in {1..N} and [N], dots and dashes are special, so
        // only digits may stay unquoted.
        in.takeSlot(out, Quoting.NONE).restrict(inBrackets ? Unquoted.DIGITS : Unquoted.PLAIN);
      } else {
        inBrackets |= c == '{' || c == '[';
        unquoted();
      }
    }
    if (in.peek() == '<' || in.peek() == '>') {
      for (Slot slot : out.slots) {
        slot.beforeRedirection = true;
        slot.restrict(Unquoted.NOTHING);
      }
    }
  }

  private boolean isExtendedGlob(int wordStart) {
    // At the start of a word, "!(command)" is a negated subshell and not a glob.
    return "@?*+".indexOf(in.peek(-1)) >= 0 || (in.peek(-1) == '!' && in.at > wordStart + 1);
  }

  /** Reads one character, quoted string or expansion outside quotes. */
  private void unquoted() {
    if (in.peek() == '\\' && in.peek(1) == MARKER) {
      // Drop a backslash before a placeholder. It would only escape the value's first character,
      // and the value is quoted anyway.
      in.at++;
      in.takeSlot(out, Quoting.NONE).rewritten = true;
    } else if (in.peek() == '\\') {
      escaped();
    } else if (in.peek() == '\'') {
      singleQuoted(Quoting.SINGLE);
    } else if (in.isAt("$'")) {
      out.append(in.take(1));
      singleQuoted(Quoting.DOLLAR_SINGLE);
    } else if (in.peek() == '"') {
      doubleQuoted();
    } else {
      expansionOrCharacter(Quoting.NONE);
    }
  }

  private void singleQuoted(Quoting quoting) {
    out.append(in.take(1));
    while (!in.ended() && in.peek() != '\'') {
      if (in.peek() == MARKER) {
        in.takeSlot(out, quoting)
            .restrict(quoting == Quoting.SINGLE ? Unquoted.PLAIN : Unquoted.NOTHING);
      } else if (quoting == Quoting.DOLLAR_SINGLE && in.peek() == '\\') {
        backslash(quoting, "\\'");
      } else {
        literal(1);
      }
    }
    out.append(in.takeClosing());
  }

  private void doubleQuoted() {
    out.append(in.take(1));
    while (!in.ended() && in.peek() != '"') {
      quoted(Quoting.DOUBLE);
    }
    out.append(in.takeClosing());
  }

  /** Reads the whole source as the body of a here-document in which expansions work. */
  void hereDocument() {
    int slots = in.slots.size();
    while (!in.ended()) {
      quoted(Quoting.HERE_DOCUMENT);
    }
    for (Slot slot : in.slots.subList(slots, in.slots.size())) {
      // A value inserted as text could contain the delimiter line and end the here-document, even
      // inside quotes, so it must go in a variable.
      slot.needsVariable = true;
      slot.restrict(Unquoted.NOTHING);
    }
  }

  /** Reads one character, placeholder or expansion inside double quotes or a here-document. */
  private void quoted(Quoting quoting) {
    if (in.peek() == MARKER) {
      in.takeSlot(out, quoting);
    } else if (in.peek() == '\\') {
      backslash(quoting, "\\\"$`\n");
    } else {
      expansionOrCharacter(quoting);
    }
  }

  /** Reads a backslash that escapes only the given characters. */
  private void backslash(Quoting quoting, String escapable) {
    if (in.peek(1) == MARKER) {
      out.append("\\");
      literal(1);
      in.takeSlot(out, quoting).rewritten = true;
    } else if (escapable.indexOf(in.peek(1)) >= 0) {
      escaped();
    } else {
      literal(1);
    }
  }

  private void escaped() {
    out.append(in.take(1));
    if (in.peek() == '\n') {
      out.append(in.take(1));
    } else {
      literal(1);
    }
  }

  private void literal(int count) {
    String text = in.take(count);
    out.append(text);
    out.value.append(text);
  }

  private void expansionOrCharacter(Quoting quoting) {
    if (in.peek() == '$' && in.peek(1) == MARKER) {
      out.append("\\");
      literal(1);
      in.takeSlot(out, quoting).rewritten = true;
    } else if (in.peek() == '$' || in.peek() == '`') {
      int length = out.value.length();
      int slots = out.slots.size();
      int from = in.at;
      expansion(quoting);
      out.value.setLength(length);
      out.value.append('x').append(String.valueOf(MARKER).repeat(out.slots.size() - slots));
      in.observer.expansion(out, length, in.text.substring(from, in.at), in.peek());
    } else {
      literal(1);
    }
  }

  private void expansion(Quoting quoting) {
    if (in.peek() == '`') {
      backquoted(quoting);
      return;
    }
    out.append(in.take(1));
    if (in.isArithmetic(0)) {
      arithmetic();
    } else if (in.peek() == '(') {
      out.append(in.take(1));
      substitution();
    } else if (in.peek() == '[') {
      evaluated('[', ']', Accepted.NUMBER);
    } else if (in.peek() == '{') {
      parameter(quoting);
    } else if (in.peek() == '$') {
      out.append(in.take(1));
    } else {
      String name = in.take(in.lengthOf(NAME));
      // Put braces around a variable name that a placeholder follows, so that the value does not
      // become part of the name.
      out.append(in.peek() == MARKER && !name.isEmpty() ? "{" + name + "}" : name);
    }
  }

  private void substitution() {
    out.add(CommandParser.substitution(in));
    out.append(in.takeIf(")"));
  }

  /**
   * Reads a command substitution in backquotes. If it contains a placeholder, it is rewritten as
   * {@code $(…)}, which needs no second level of escaping.
   */
  private void backquoted(Quoting quoting) {
    String escapable = quoting == Quoting.DOUBLE ? "\\`$\"" : "\\`$";
    StringBuilder command = new StringBuilder();
    int length = 1;
    for (; in.peek(length) != '`' && in.peek(length) != ScriptCursor.END; length++) {
      if (in.peek(length) == '\\' && escapable.indexOf(in.peek(length + 1)) >= 0) {
        length++;
      }
      command.append(in.peek(length));
    }
    if (in.peek(length) == ScriptCursor.END) {
      // The shell will report that the quote is never closed.
      out.append(in.take(1));
      return;
    }
    String typed = in.take(length + 1);
    if (typed.indexOf(MARKER) < 0) {
      out.append(typed);
      return;
    }
    int slots = in.slots.size();
    out.append(command.charAt(0) == '(' ? "$( " : "$(");
    out.add(CommandParser.script(in.piece(command.toString())));
    out.append(typed.contains("#") || typed.contains("<<") ? "\n)" : ")");
    in.slots.subList(slots, in.slots.size()).forEach(slot -> slot.rewritten = true);
  }

  /** Reads an expression in double parentheses. */
  void arithmetic() {
    evaluated('(', ')', Accepted.NUMBER);
  }

  /**
   * Reads from an opening bracket to the matching closing one. The shell evaluates the text between
   * them, so placeholders there allow only the {@code accepted} values.
   */
  private void evaluated(char open, char close, Accepted accepted) {
    int slots = out.slots.size();
    int depth = 0;
    do {
      depth += in.peek() == open ? 1 : in.peek() == close ? -1 : 0;
      quoted(Quoting.DOUBLE);
    } while (!in.ended() && depth > 0);
    for (Slot slot : out.slotsSince(slots)) {
      slot.needsVariable = true;
      slot.restrict(accepted);
    }
  }

  /** Reads {@code ${name[subscript]operator word}} from its opening brace. */
  private void parameter(Quoting around) {
    int slots = out.slots.size();
    out.append(in.take(1));
    if (!isNameCharacter() && in.peek() != '}') {
      out.append(in.take(1));
    }
    while (isNameCharacter()) {
      if (in.peek() == MARKER) {
        in.takeSlot(out, Quoting.DOUBLE).restrict(Accepted.NAME);
      } else {
        literal(1);
      }
    }
    if (in.peek() == '[') {
      evaluated('[', ']', Accepted.SUBSCRIPT);
    }
    boolean offset = in.peek() == ':' && "-=?+".indexOf(in.peek(1)) < 0;
    boolean pattern = "#%/^,".indexOf(in.peek()) >= 0;
    int operand = out.slots.size();
    while (!in.ended() && in.peek() != '}') {
      operand(offset, around == Quoting.NONE || pattern, around);
    }
    out.append(in.takeClosing());
    if (offset) {
      out.slotsSince(operand).forEach(slot -> slot.restrict(Accepted.NUMBER));
    }
    for (Slot slot : out.slotsSince(slots)) {
      slot.needsVariable = true;
      slot.joinsValues = true;
      slot.restrict(Unquoted.DIGITS);
    }
  }

  private void operand(boolean offset, boolean singleQuotesWork, Quoting around) {
    if (in.peek() == MARKER) {
      in.takeSlot(out, offset ? Quoting.DOUBLE : Quoting.NONE);
    } else if (singleQuotesWork || in.peek() == '"') {
      unquoted();
    } else if (in.peek() == '\\') {
      backslash(Quoting.NONE, "\\\"$`}\n");
    } else {
      expansionOrCharacter(around);
    }
  }

  private boolean isNameCharacter() {
    char c = in.peek();
    return c == MARKER || c == '_' || (c < 0x80 && Character.isLetterOrDigit(c));
  }
}
