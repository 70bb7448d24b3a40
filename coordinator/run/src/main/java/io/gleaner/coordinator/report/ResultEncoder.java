package io.gleaner.coordinator.report;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.core.io.NumberOutput;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ItemResult;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Writes the lines that {@link ResultLine} reads. By hand, without a generator or a text in
 * between: one thread writes all results. Not thread-safe.
 */
final class ResultEncoder {
  private static final byte[] DONE = utf8(",\"status\":\"done\"");

  /** With room to become "retried" in its place. */
  private static final byte[] FAILED = utf8(",\"status\":\"failed\" ");

  private static final byte[] ATTEMPT = utf8(",\"attempt\":");
  private static final byte[] STARTED_AT = utf8(",\"startedAtMillis\":");
  private static final byte[] DURATION = utf8(",\"durationMillis\":");
  private static final byte[] OUTPUT = utf8(",\"output\":");
  private static final byte[] END = utf8("}\n");

  /** So much more than a string's quotes is round bytes in base64. */
  private static final int BASE64_BEGINNING = "{\"base64\":}".length();

  /** Kept free behind what is put, for a number or a quote. */
  private static final int SPARE = 32;

  private final byte[] beforeNumber;
  private final byte[] beforeItem;
  private @Nullable String worker;
  private byte[] beforeExitCode = {};
  private byte[] line = {};
  private int size;

  /** Neither a uid nor a Job's name has anything to be escaped. */
  ResultEncoder(String job, String uid) {
    beforeNumber = utf8(",\"uid\":\"" + uid + "\",\"number\":");
    beforeItem = utf8(",\"job\":\"" + job + "\",\"item\":");
  }

  /** The line of an outcome, with its newline. */
  byte[] encode(ItemResult outcome) {
    size = 0;
    put(ResultLine.BEGINNING).number(outcome.index());
    put(outcome.done() ? DONE : FAILED);
    put(beforeNumber).number(outcome.number());
    put(beforeItem).bytes(outcome.item());
    put(ATTEMPT).number(outcome.attempt());
    put(beforeExitCode(outcome.worker())).number(outcome.exitCode());
    put(STARTED_AT).number(outcome.startedAt());
    put(DURATION).number(outcome.durationMillis());
    put(OUTPUT).bytes(outcome.output());
    if (outcome.file().isThere()) {
      put(utf8(",\"file\":")).bytes(outcome.file().name());
    }
    if (!outcome.error().isEmpty() && !outcome.done()) {
      put(utf8(",\"error\":")).text(Bytes.utf8(outcome.error()));
    }
    if (!outcome.earlier().isEmpty()) {
      put(utf8(",\"earlier\":" + ResultLine.Trees.JSON.valueToTree(outcome.earlier())));
    }
    put(END);
    return Arrays.copyOf(line, size);
  }

  /** The same for all results of a chunk. */
  private byte[] beforeExitCode(String id) {
    if (!id.equals(worker)) {
      worker = id;
      String escaped = new String(JsonStringEncoder.getInstance().quoteAsString(id));
      beforeExitCode = utf8(",\"worker\":\"" + escaped + "\",\"exitCode\":");
    }
    return beforeExitCode;
  }

  private void number(long number) {
    size = NumberOutput.outputLong(number, line, size);
  }

  private void bytes(Bytes bytes) {
    if (isPlain(bytes)) {
      quoted(bytes.array());
    } else if (!isShorterInBase64(bytes) && bytes.isUtf8()) {
      text(bytes);
    } else {
      put(utf8("{\"base64\":")).quoted(Base64.getEncoder().encode(bytes.array()));
      put(utf8("}"));
    }
  }

  private void text(Bytes text) {
    quoted(isPlain(text) ? text.array() : JsonStringEncoder.getInstance().quoteAsUTF8(text.text()));
  }

  private void quoted(byte[] escaped) {
    line[size++] = '"';
    put(escaped);
    line[size++] = '"';
  }

  private ResultEncoder put(byte[] bytes) {
    if (size + bytes.length + SPARE > line.length) {
      line = Arrays.copyOf(line, size + bytes.length + SPARE * SPARE);
    }
    System.arraycopy(bytes, 0, line, size, bytes.length);
    size += bytes.length;
    return this;
  }

  private static byte[] utf8(String text) {
    return Bytes.utf8(text).array();
  }

  /** Whether it is ASCII that stands for itself in a string. */
  private static boolean isPlain(Bytes bytes) {
    for (byte b : bytes.array()) {
      if (b < ' ' || b == '"' || b == '\\') {
        return false;
      }
    }
    return true;
  }

  /**
   * In a string a control character takes six bytes. Those that texts have are not counted, so that
   * a text stays one: they end lines and columns, and begin colors.
   */
  private static boolean isShorterInBase64(Bytes bytes) {
    int escaped = 0;
    int colors = 0;
    for (byte b : bytes.array()) {
      colors += b == '\033' ? 1 : 0;
      escaped += b >= 0 && b < ' ' && "\n\r\t\033".indexOf(b) < 0 ? 1 : 0;
    }
    // No color takes less than three bytes.
    return 3 * colors > bytes.size() || 5 * escaped > bytes.size() / 3 + BASE64_BEGINNING;
  }

  /** How a failed item's line begins once a newer one follows: to be written over it. */
  static byte[] retried(long index) {
    return utf8("{\"index\":" + index + ",\"status\":\"retried\"");
  }
}
