package io.gleaner.coordinator.watch.statistics;

import io.gleaner.item.Bytes;
import io.gleaner.item.ErrorOutput;
import io.gleaner.item.OneLine;
import io.gleaner.ledger.DeadLetter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Why an item has failed, in one line: an exception's type and message, or the exit code and the
 * last line of standard error. The line is split into its fixed words and the values that may
 * differ between items that fail alike, so that {@link FailureGroups} can compare them.
 *
 * @param kind the exit code or the exception's type, or an empty text if the line begins otherwise
 * @param shape the line with a marker in place of each value
 * @param values the item's own text, numbers, ids, addresses and quoted words, in their order
 */
public record FailureCause(String kind, String shape, List<String> values) {
  private static final char MARKER = '\0';
  private static final int MAX_READ_LENGTH = 1_000;
  private static final int MAX_SHAPE_LENGTH = 200;

  private static final String THREW = "the handler threw ";
  private static final String CAUSED_BY = "\nCaused by: ";
  private static final Pattern LINE_BREAK = Pattern.compile("[\\t\\r\\n]+");
  private static final Pattern KIND =
      Pattern.compile("exited with \\d+|[\\w.$]*(Exception|Error)(?=:|$)");
  private static final Pattern CELL_BORDER = Pattern.compile("[\"\\t,/]");

  /** Matches a UUID, words with digits such as a time, a quotation, a path or an address. */
  private static final Pattern VALUE =
      Pattern.compile(
          "\\b\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}\\b"
              + "|\\b(?=\\w*\\d)\\w++(?:[-.:,](?=\\w*\\d)\\w++)*+"
              + "|(?<=\\s')[^']++(?=')|(?<=\\s\")[^\"]++(?=\")"
              + "|(?<!\\S)[\\w.:~+-]*+[/@][\\w./@~%?&=+-]++");

  /** Matches an id in Base64 and a number's minus sign, which may overlap other values. */
  private static final Pattern ENCODED_ID_OR_SIGN =
      Pattern.compile(
          "(?<![\\w+/])(?:[\\w+/]{14,}+==?(?![\\w=])|(?=[\\w+/]*\\d)[\\w+/]{20,}+)"
              + "|(?<![\\w-])-(?=\\d)");

  /** Matches a status of HTTP, which tells causes apart however rare it is. */
  private static final Pattern STATUS =
      Pattern.compile("(?i)\\b(?:HTTP(?:/[\\d.]+)?|status|code|error)[ :=]+([45]\\d\\d)\\b");

  public static FailureCause of(DeadLetter letter) {
    return of(letter.error(), letter.errorTail(), letter.body());
  }

  /** Finds the cause in an attempt's error and the end of its standard error. */
  public static FailureCause of(String error, String errorTail, Bytes item) {
    String line =
        OneLine.of(LINE_BREAK.matcher(line(error, errorTail)).replaceAll(" "), MAX_READ_LENGTH);
    Matcher start = KIND.matcher(line);
    String kind = start.lookingAt() ? start.group() : "";
    BitSet variable = new BitSet();
    for (Pattern pattern : List.of(VALUE, ENCODED_ID_OR_SIGN)) {
      pattern.matcher(line).results().forEach(it -> variable.set(it.start(), it.end()));
    }
    markItem(line, item, variable);
    STATUS.matcher(line).results().forEach(it -> variable.clear(it.start(1), it.end(1)));
    variable.clear(0, kind.length());
    return split(kind, line, variable);
  }

  private static String line(String error, String errorTail) {
    if (error.equals(DeadLetter.CANCELLED)) {
      return error;
    }
    if (error.startsWith(THREW) || errorTail.contains("\nthrown at ")) {
      String thrown = error.startsWith(THREW) ? error.substring(THREW.length()) : error;
      int at = errorTail.lastIndexOf(CAUSED_BY);
      String root =
          at < 0 ? "" : errorTail.substring(at + CAUSED_BY.length()).lines().findFirst().orElse("");
      return thrown.contains(root) ? thrown : thrown + ", caused by " + root;
    }
    String last = ErrorOutput.cause(errorTail, MAX_READ_LENGTH);
    return error.endsWith(last) ? error : error + ": " + last;
  }

  /** Marks where the line quotes the item, one of its cells, or a part of its path. */
  private static void markItem(String line, Bytes item, BitSet variable) {
    String text =
        Bytes.wrap(Arrays.copyOf(item.array(), Math.min(item.size(), MAX_READ_LENGTH))).text();
    List<String> parts = new ArrayList<>(List.of(CELL_BORDER.split(text, -1)));
    parts.add(text);
    for (String part : parts) {
      if (part.chars().anyMatch(Character::isLetterOrDigit)) {
        for (int at = line.indexOf(part); at >= 0; at = line.indexOf(part, at + part.length())) {
          if (!isInWord(line, at - 1) && !isInWord(line, at + part.length())) {
            variable.set(at, at + part.length());
          }
        }
      }
    }
  }

  private static boolean isInWord(String line, int at) {
    return at >= 0 && at < line.length() && Character.isLetterOrDigit(line.charAt(at));
  }

  /** Shortens the shape and not the line, so that the lengths of values do not move the cut. */
  private static FailureCause split(String kind, String line, BitSet variable) {
    StringBuilder shape = new StringBuilder();
    List<String> values = new ArrayList<>();
    int at = 0;
    while (at < line.length() && shape.length() < MAX_SHAPE_LENGTH) {
      int end = variable.get(at) ? variable.nextClearBit(at) : line.offsetByCodePoints(at, 1);
      if (variable.get(at)) {
        values.add(line.substring(at, end));
        shape.append(MARKER);
      } else {
        shape.append(line, at, end);
      }
      at = end;
    }
    shape.append(at < line.length() ? "…" : "");
    // Many thousands of failures may share these two texts.
    return new FailureCause(kind.intern(), shape.toString().intern(), List.copyOf(values));
  }

  /** Returns the line with all its values. */
  public String text() {
    return text(_ -> true);
  }

  /** Returns the line with {@code {}} in place of the values whose positions are not kept. */
  String text(IntPredicate isKept) {
    StringBuilder text = new StringBuilder();
    int from = 0;
    for (int i = 0; i < values.size(); i++) {
      int marker = shape.indexOf(MARKER, from);
      text.append(shape, from, marker).append(isKept.test(i) ? values.get(i) : "{}");
      from = marker + 1;
    }
    return text.append(shape, from, shape.length()).toString();
  }
}
