package io.gleaner.worker.handler.exec;

import com.fasterxml.jackson.core.io.NumberOutput;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.exec.StreamLines.Answer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the Python runner's requests and recognizes its usual reply without a JSON library, which
 * would cost more than a short call. Any other reply is left to {@link StreamLines}.
 */
final class RunnerLines {
  private static final byte[] INDEX = ascii("{\"index\":");
  private static final byte[] ITEM = ascii(",\"itemBase64\":\"");
  private static final byte[] NOTHING = {};
  private static final byte[] MARK = ascii(" ");
  private static final byte[] MARK_AFTER_CUT = ascii("\n ");
  private static final byte[] REQUEST_END = ascii("\"}\n");
  private static final byte[] RESULT = ascii(",\"ok\":true,\"resultBase64\":\"");
  private static final byte[] REPLY_END = ascii("\",\"ahead\":true}");
  private static final int MAX_DIGITS = 18;

  private RunnerLines() {}

  /**
   * Returns the request lines for {@code first} and then {@code others}. They have only the index
   * and the item, and between them the checkpoint folder if there is one.
   */
  static byte[] request(Assignment first, List<Assignment> others) {
    return write(NOTHING, first, others);
  }

  /**
   * Returns the {@link #request} for a runner that serves one slot. A space marks the first line,
   * because the runner may be skipping the rest of the previous request.
   *
   * @param afterCut whether the previous request was left unfinished, perhaps within a line
   */
  static byte[] markedRequest(Assignment first, List<Assignment> others, boolean afterCut) {
    return write(afterCut ? MARK_AFTER_CUT : MARK, first, others);
  }

  private static byte[] write(byte[] prefix, Assignment first, List<Assignment> others) {
    int capacity = prefix.length + maxLength(first);
    for (Assignment other : others) {
      capacity += maxLength(other);
    }
    byte[] lines = new byte[capacity];
    int end = write(first, lines, put(prefix, lines, 0));
    for (Assignment other : others) {
      end = write(other, lines, end);
    }
    return Arrays.copyOf(lines, end);
  }

  private static int maxLength(Assignment assignment) {
    int encoded = (assignment.item().size() + 2) / 3 * 4;
    return INDEX.length
        + MAX_DIGITS
        + checkpoint(assignment).length
        + ITEM.length
        + encoded
        + REQUEST_END.length;
  }

  private static int write(Assignment assignment, byte[] lines, int from) {
    int at = put(INDEX, lines, from);
    at = NumberOutput.outputLong(assignment.index(), lines, at);
    at = put(checkpoint(assignment), lines, at);
    at = put(ITEM, lines, at);
    at = put(Base64.getEncoder().encode(assignment.item().array()), lines, at);
    return put(REQUEST_END, lines, at);
  }

  private static byte[] checkpoint(Assignment assignment) {
    if (assignment.checkpoint() == null) {
      return NOTHING;
    }
    byte[] path = RawPath.name(assignment.checkpoint()).array();
    return ascii(",\"checkpointBase64\":\"" + Base64.getEncoder().encodeToString(path) + "\"");
  }

  private static int put(byte[] part, byte[] lines, int at) {
    System.arraycopy(part, 0, lines, at, part.length);
    return at + part.length;
  }

  /**
   * Returns the answer if the line is the runner's usual reply to this index, and otherwise null.
   */
  static @Nullable Answer success(byte[] line, long index) {
    byte[] digits = new byte[MAX_DIGITS];
    int count = NumberOutput.outputLong(index, digits, 0);
    int from = INDEX.length + count + RESULT.length;
    int to = line.length - REPLY_END.length;
    if (from > to
        || !has(line, 0, INDEX, INDEX.length)
        || !has(line, INDEX.length, digits, count)
        || !has(line, INDEX.length + count, RESULT, RESULT.length)
        || !has(line, to, REPLY_END, REPLY_END.length)
        || (to - from) % 4 != 0) {
      return null;
    }
    try {
      byte[] result = Base64.getDecoder().decode(Arrays.copyOfRange(line, from, to));
      return Answer.success(Bytes.wrap(result), List.of(), /* ahead= */ true, /* last= */ false);
    } catch (IllegalArgumentException notPlainBase64) {
      return null;
    }
  }

  private static boolean has(byte[] line, int at, byte[] part, int length) {
    for (int i = 0; i < length; i++) {
      if (line[at + i] != part[i]) {
        return false;
      }
    }
    return true;
  }

  private static byte[] ascii(String text) {
    return Bytes.latin1(text).array();
  }
}
