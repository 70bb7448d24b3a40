package io.gleaner.coordinator.store;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.core.io.NumberOutput;
import io.gleaner.disk.AppendChannel;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes the lines that {@link ResultLine} reads. It builds the bytes directly, without a JSON
 * generator, because a single thread writes all results. Not thread-safe.
 */
final class ResultEncoder {
  private static final byte[] DONE = utf8(",\"status\":\"done\"");

  /** The status of a failure, padded so that "retried" can overwrite it in place. */
  private static final byte[] FAILED = utf8(",\"status\":\"failed\" ");

  private static final byte[] ATTEMPT = utf8(",\"attempt\":");
  private static final byte[] STARTED_AT = utf8(",\"startedAtMillis\":");
  private static final byte[] DURATION = utf8(",\"durationMillis\":");
  private static final byte[] OUTPUT = utf8(",\"output\":");
  private static final byte[] PEAK_MEMORY = utf8(",\"peakMemoryBytes\":");
  private static final byte[] CPU = utf8(",\"cpuMillis\":");
  private static final byte[] BASE64 = utf8("{\"base64\":\"");
  private static final byte[] BASE64_END = utf8("\"}");
  private static final byte[] END = utf8("}\n");

  private static final Pattern SPARE_VALUE =
      Pattern.compile("(?<=,\"worker\":)\"[^\"\\\\]{3,}\"|(?<=,\"startedAtMillis\":)\\d{4,}");

  /** The number of bytes that the base64 wrapper adds to a JSON string. */
  private static final int BASE64_BEGINNING = "{\"base64\":}".length();

  /** The number of bytes kept free at the end of the buffer, enough for a number or a quote. */
  private static final int SPARE = 32;

  /** The JSON escape sequence for each byte value, or null if the byte needs none. */
  private static final byte[][] ESCAPES = new byte[256][];

  static {
    for (char c = 0; c <= '\\'; c++) {
      byte[] escaped = JsonStringEncoder.getInstance().quoteAsUTF8(String.valueOf(c));
      ESCAPES[c] = escaped.length > 1 ? escaped : null;
    }
  }

  private final byte[] beforeNumber;
  private final byte[] beforeItem;
  private @Nullable String worker;
  private String host = "";
  private byte[] beforeExitCode = {};
  private byte[] line = {};
  private int size;

  /** Creates an encoder. A Job's name and uid never contain characters that need escaping. */
  ResultEncoder(String job, String uid) {
    beforeNumber = utf8(",\"uid\":\"" + uid + "\",\"number\":");
    beforeItem = utf8(",\"job\":\"" + job + "\",\"item\":");
  }

  /** Appends the line for a result, including its newline. */
  void append(ItemResult outcome, AppendChannel out) {
    begin(outcome.index(), outcome.done(), outcome.number(), outcome.item());
    put(ATTEMPT).number(outcome.attempt());
    put(beforeExitCode(outcome)).number(outcome.exitCode());
    put(STARTED_AT).number(outcome.startedAt());
    put(DURATION).number(outcome.durationMillis());
    if (outcome.large().isThere()) {
      put(OUTPUT).put(utf8("{\"path\":")).text(Bytes.utf8(outcome.large().name()), Long.MAX_VALUE);
      put(utf8(",\"bytes\":")).number(outcome.large().size());
      put(utf8("}"));
    } else {
      put(OUTPUT).bytes(outcome.output());
    }
    if (outcome.file().isThere()) {
      put(utf8(",\"file\":")).bytes(outcome.file().name());
    }
    if (!outcome.error().isEmpty() && !outcome.done()) {
      put(utf8(",\"error\":")).text(Bytes.utf8(outcome.error()), Long.MAX_VALUE);
    }
    if (!outcome.earlier().isEmpty()) {
      put(utf8(",\"earlier\":" + ResultLine.Trees.JSON.valueToTree(outcome.earlier())));
    }
    if (outcome.usage().peakMemoryBytes() >= 0) {
      put(PEAK_MEMORY).number(outcome.usage().peakMemoryBytes());
    }
    if (outcome.usage().cpuMillis() >= 0) {
      put(CPU).number(outcome.usage().cpuMillis());
    }
    put(END);
    out.append(line, size);
  }

  /** Appends the line of a done item with other leading fields, without parsing the rest. */
  void appendAs(byte[] old, long number, WorkItem item, AppendChannel out) {
    // Inside a string, the quotes of this field's name would be escaped.
    int rest = 0;
    while (old[rest] != ATTEMPT[0]
        || !Arrays.equals(old, rest, rest + ATTEMPT.length, ATTEMPT, 0, ATTEMPT.length)) {
      rest++;
    }
    begin(item.index(), /* done= */ true, number, item.body());
    put(old, rest, old.length - rest);
    line[size++] = '\n';
    out.append(line, size);
  }

  private void begin(long index, boolean done, long number, Bytes item) {
    size = 0;
    put(ResultLine.BEGINNING).number(index);
    put(done ? DONE : FAILED);
    put(beforeNumber).number(number);
    put(beforeItem).bytes(item);
  }

  /**
   * Returns the encoded worker and host fields. They are cached, because consecutive results often
   * share a worker.
   */
  private byte[] beforeExitCode(ItemResult outcome) {
    if (!outcome.worker().equals(worker) || !outcome.host().equals(host)) {
      worker = outcome.worker();
      host = outcome.host();
      beforeExitCode =
          utf8(
              field("worker", worker)
                  + (host.isEmpty() ? "" : field("host", host))
                  + ",\"exitCode\":");
    }
    return beforeExitCode;
  }

  private static String field(String name, String value) {
    return ",\""
        + name
        + "\":\""
        + new String(JsonStringEncoder.getInstance().quoteAsString(value))
        + "\"";
  }

  private void number(long number) {
    size = NumberOutput.outputLong(number, line, size);
  }

  private void bytes(Bytes bytes) {
    int before = size;
    // No UTF-8 text begins with a continuation byte, but every pickle does.
    boolean binary = bytes.size() > 0 && (bytes.array()[0] & 0xc0) == 0x80;
    if (binary || !text(bytes, bytes.size())) {
      size = before;
      put(BASE64).put(Base64.getEncoder().encode(bytes.array())).put(BASE64_END);
    }
  }

  /**
   * Writes the bytes as a JSON string. Returns false if they are not UTF-8, or have so many control
   * characters, at six bytes each, that base64 would be shorter for {@code length} bytes. Line
   * ends, tabs and color codes are not counted, so ordinary text stays text.
   */
  private boolean text(Bytes text, long length) {
    byte[] all = text.array();
    line[size++] = '"';
    int from = 0;
    int bits = 0;
    long controls = 0;
    long colors = 0;
    for (int at = plainBeginning(all); at < all.length; at++) {
      byte b = all[at];
      bits |= b;
      if (ESCAPES[b & 0xff] != null) {
        colors += b == '\033' ? 1 : 0;
        controls += "\n\r\t\033\"\\".indexOf(b) < 0 ? 1 : 0;
        // A color code has at least three bytes, so more escapes than that mean binary data.
        if (3 * colors > length || 5 * controls > length / 3 + BASE64_BEGINNING) {
          return false;
        }
        put(all, from, at - from).put(ESCAPES[b]);
        from = at + 1;
      }
    }
    put(all, from, all.length - from);
    line[size++] = '"';
    return bits >= 0 || text.isUtf8();
  }

  /**
   * Returns how many leading bytes are ASCII and need no escaping. This tight loop is the fast
   * path.
   */
  private static int plainBeginning(byte[] text) {
    int at = 0;
    for (byte b : text) {
      if (b < ' ' || b == '"' || b == '\\') {
        break;
      }
      at++;
    }
    return at;
  }

  private ResultEncoder put(byte[] bytes) {
    return put(bytes, 0, bytes.length);
  }

  private ResultEncoder put(byte[] bytes, int from, int length) {
    if (size + length + SPARE > line.length) {
      line = Arrays.copyOf(line, size + length + size / 4 + SPARE * SPARE);
    }
    System.arraycopy(bytes, from, line, size, length);
    size += length;
    return this;
  }

  private static byte[] utf8(String text) {
    return Bytes.utf8(text).array();
  }

  /**
   * Returns the bytes that overwrite the start of a success's line once it has been retracted. The
   * longer status takes its room from the worker's id, or from the time if that id is too short.
   */
  static byte[] retracted(Bytes line) {
    String text = line.latin1().replaceFirst("\"status\":\"done\"", "\"status\":\"retried\"");
    Matcher spare = SPARE_VALUE.matcher(text);
    if (!spare.find()) {
      throw new IllegalArgumentException("a line of results has no time");
    }
    String value = spare.group().startsWith("\"") ? "\"\"" : "0";
    int blanks = spare.group().length() - value.length() - (text.length() - line.size());
    return Bytes.latin1(text.substring(0, spare.start()) + value + " ".repeat(blanks)).array();
  }

  /**
   * Returns the bytes that overwrite the start of a failure's line once the item has a newer
   * result.
   */
  static byte[] retried(long index) {
    return utf8("{\"index\":" + index + ",\"status\":\"retried\"");
  }
}
