package io.gleaner.item;

import java.util.List;
import java.util.regex.Pattern;

/** Finds the line of a command's standard error that says why it has failed. */
public final class ErrorOutput {
  /**
   * Matches a blank line, a frame of a stack trace, and the hints that follow a panic in Rust or a
   * usage error.
   */
  private static final Pattern FILLER =
      Pattern.compile(
          "\\s*$|\\s+(at |\\.\\.\\. \\d+ more)|note: run with `RUST_BACKTRACE"
              + "|(\\S+: )?(Try|try|For more information, try) .*--help");

  /** Matches the line with which Node.js or R ends every uncaught error. */
  private static final Pattern CLOSING_LINE = Pattern.compile("Node\\.js v\\S+|Execution halted");

  private static final Pattern ERROR = Pattern.compile("\\[?\\w*(Error|Exception)\\b");

  private ErrorOutput() {}

  /**
   * Returns the last line that is more than a runtime's usual ending, shortened and sanitized as by
   * {@link OneLine#of}. The result is empty if there is no such line.
   */
  public static String cause(String errorTail, int maxLength) {
    List<String> lines = errorTail.lines().toList();
    int end = lines.size();
    while (end > 0 && FILLER.matcher(lines.get(end - 1)).lookingAt()) {
      end--;
    }
    if (end > 0 && CLOSING_LINE.matcher(lines.get(end - 1)).matches()) {
      for (int at = end - 2; at >= 0; at--) {
        String line = lines.get(at).stripTrailing();
        if (ERROR.matcher(line).lookingAt()) {
          // R continues a long message on the next line.
          String rest = line.endsWith(":") ? " " + lines.get(at + 1).strip() : "";
          return OneLine.last(line + rest, maxLength);
        }
      }
    }
    return OneLine.last(String.join("\n", lines.subList(0, end)), maxLength);
  }
}
