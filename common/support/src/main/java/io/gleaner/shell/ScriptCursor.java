package io.gleaner.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A cursor in the text of a script. It also collects the placeholders that have been read so far.
 */
final class ScriptCursor {
  /**
   * The character that {@link #peek} returns outside the text. It cannot occur in a script, whose
   * characters represent bytes.
   */
  static final char END = '\uFFFF';

  final String text;
  final List<Slot> slots;
  final Observer observer;
  int at;

  ScriptCursor(String text) {
    this(text, Observer.NONE);
  }

  ScriptCursor(String text, Observer observer) {
    this(text, new ArrayList<>(), observer);
  }

  private ScriptCursor(String text, List<Slot> slots, Observer observer) {
    this.text = text;
    this.observer = observer;
    this.slots = slots;
  }

  /**
   * Returns a cursor for text that is parsed separately, such as a here-document. Its placeholders
   * are added to this cursor's list.
   */
  ScriptCursor piece(String piece) {
    return new ScriptCursor(piece, slots, observer);
  }

  boolean ended() {
    return at >= text.length();
  }

  char peek() {
    return peek(0);
  }

  char peek(int ahead) {
    return at + ahead >= 0 && at + ahead < text.length() ? text.charAt(at + ahead) : END;
  }

  boolean isAt(String prefix) {
    return text.startsWith(prefix, at);
  }

  /** Returns the length of the pattern's match at the cursor, or 0 if it does not match there. */
  int lengthOf(Pattern pattern) {
    Matcher match = pattern.matcher(text).region(at, text.length());
    return match.lookingAt() ? match.end() - at : 0;
  }

  /** Consumes and returns up to {@code count} characters. */
  String take(int count) {
    int from = at;
    at = Math.min(text.length(), at + count);
    return text.substring(from, at);
  }

  /**
   * Consumes and returns {@code expected} if it comes next, and otherwise returns the empty string.
   */
  String takeIf(String expected) {
    return isAt(expected) ? take(expected.length()) : "";
  }

  /** Consumes and returns the character that closes a quote or a substitution. */
  String takeClosing() {
    if (ended()) {
      observer.unclosed();
    }
    return take(1);
  }

  /**
   * Consumes the placeholder marker at the cursor, creates a slot for it, and adds the slot to the
   * token.
   */
  Slot takeSlot(Token token, Slot.Quoting quoting) {
    at++;
    Slot slot = new Slot(slots.size(), quoting);
    slots.add(slot);
    token.addSlot(slot);
    return slot;
  }

  /**
   * Returns whether an arithmetic expression starts {@code ahead} characters after the cursor. That
   * is the case if "((" is closed by "))"; otherwise it opens two subshells.
   */
  boolean isArithmetic(int ahead) {
    if (!text.startsWith("((", at + ahead)) {
      return false;
    }
    int depth = 0;
    for (int i = at + ahead + 2; i < text.length(); i++) {
      depth += text.charAt(i) == '(' ? 1 : text.charAt(i) == ')' ? -1 : 0;
      if (depth < 0) {
        return text.startsWith("))", i);
      }
    }
    return false;
  }
}
