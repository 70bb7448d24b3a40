package io.gleaner.shell;

import static io.gleaner.shell.ShellScript.MARKER;

import java.util.regex.Pattern;

/**
 * A here-document whose body has not been read yet.
 *
 * @param stripsTabs whether the operator is {@code <<-}
 */
record HereDocument(Token delimiter, boolean stripsTabs) {
  private static final Pattern LINE = Pattern.compile("[^\\n]*\\n?");
  private static final Pattern QUOTE = Pattern.compile("['\"\\\\]");

  /**
   * Reads the here-document's body and its closing delimiter line. The shell expands no variables
   * if the delimiter is quoted, so such a body is rewritten when it contains a placeholder: its
   * text is escaped, and it gets an unquoted delimiter.
   */
  void read(ScriptCursor in, Token out) {
    StringBuilder lines = new StringBuilder();
    String last = "";
    while (!in.ended() && last.isEmpty()) {
      String line = in.take(in.lengthOf(LINE));
      String bare = (stripsTabs ? line.replaceFirst("^\t+", "") : line).replace("\n", "");
      if (bare.contentEquals(delimiter.value)) {
        last = line;
      } else {
        lines.append(line);
      }
    }
    String body = lines.toString();
    boolean isQuoted = QUOTE.matcher(delimiter.source).find();
    in.observer.body(body, isQuoted);
    if (body.indexOf(MARKER) < 0) {
      out.append(body);
    } else if (isQuoted && delimiter.slots.isEmpty()) {
      String unquoted = "END";
      while (body.contains(unquoted)) {
        unquoted += "_";
      }
      delimiter.replace(unquoted);
      last = last.isEmpty() ? "" : unquoted + "\n";
      parse(in, Slot.Quoting.HERE_DOCUMENT.literal(body), out);
    } else {
      parse(in, body, out);
    }
    delimiter.slots.forEach(slot -> slot.restrict(Slot.Accepted.NAME));
    for (ScriptCursor end = in.piece(last); !end.ended(); ) {
      if (end.peek() == MARKER) {
        end.takeSlot(out, Slot.Quoting.HERE_DOCUMENT).restrict(Slot.Accepted.NAME);
      } else {
        out.append(end.take(1));
      }
    }
  }

  private static void parse(ScriptCursor in, String body, Token out) {
    Token text = new Token();
    new WordParser(in.piece(body), text).hereDocument();
    text.toWord().parts().forEach(out::add);
  }
}
