package io.gleaner.coordinator.fill;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.gleaner.coordinator.durable.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Cuts a stream into items as they arrive: waits for no more than the next, and holds only it. */
public final class ItemReader implements ItemCursor {
  // How far past the limit an item is measured, for a message that says which limit would do.
  private static final long MEASURED_PAST_LIMIT = 64L << 20;

  // The item's own size limit is the only one on strings and numbers; nesting stays limited.
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private final InputStream in;
  private final String name;
  private final ItemFormat format;
  private final byte delimiter;
  private final int maxItemBytes;
  private final byte[] buffer = new byte[1 << 16];
  private int at;
  private int limit;
  private boolean ended;

  /** What was read of an item that the buffer has not whole. */
  private final ByteArrayOutputStream begun = new ByteArrayOutputStream();

  private long pieces;
  private long index;

  /**
   * Reads from a stream, which it leaves open and messages call by that name. In JSON Lines white
   * space round an item counts as a part of it.
   */
  public ItemReader(InputStream in, String name, ItemFormat format, int maxItemBytes) {
    this.in = in;
    this.name = name;
    this.format = format;
    this.delimiter = (byte) (format == ItemFormat.NUL ? 0 : '\n');
    this.maxItemBytes = maxItemBytes;
  }

  @Override
  public @Nullable WorkItem next() {
    try {
      for (byte[] piece = nextPiece(); piece != null; piece = nextPiece()) {
        pieces++;
        Bytes body = format == ItemFormat.JSONL ? json(piece) : Bytes.wrap(piece);
        if (body != null) {
          return new WorkItem(index++, body);
        }
      }
      return null;
    } catch (IOException e) {
      throw FileErrors.reading(name, e);
    }
  }

  private byte @Nullable [] nextPiece() throws IOException {
    boolean whole = false;
    while (!whole && !ended) {
      int end = endInBuffer();
      if (begun.size() + end - at > maxItemBytes) {
        throw tooLong();
      }
      begun.write(buffer, at, end - at);
      whole = end < limit;
      at = end + 1;
      // Never read again once it has ended: a terminal would go on after its end of file.
      ended = !whole && !fill();
    }
    byte[] piece = begun.toByteArray();
    begun.reset();
    return whole || piece.length > 0 ? piece : null;
  }

  /** Where the item ends in the buffer, or what there is of it. */
  private int endInBuffer() {
    int end = at;
    while (end < limit && buffer[end] != delimiter) {
      end++;
    }
    return end;
  }

  private boolean fill() throws IOException {
    int count = in.read(buffer);
    at = 0;
    limit = Math.max(0, count);
    return count >= 0;
  }

  /** Reads on to where the item ends, within reason, keeping nothing. */
  private GleanerException tooLong() throws IOException {
    long size = begun.size();
    boolean exact = false;
    while (!exact && size <= maxItemBytes + MEASURED_PAST_LIMIT) {
      int end = endInBuffer();
      size += end - at;
      exact = end < limit || !fill();
    }
    ended = true;
    begun.reset();
    boolean records = format == ItemFormat.NUL;
    String unit = records ? "record" : "line";
    String length = (exact ? "" : "more than ") + size;
    String hint = records ? " Is the input really separated by NUL bytes?" : "";
    return GleanerException.configuration(
        ("Item %s (%s %s of %s) has %s bytes; the limit is %s. Raise it with --max-item, or give"
                + " the item as the name of a file.%s")
            .formatted(index + 1, unit, pieces + 1, name, length, maxItemBytes, hint));
  }

  /** The JSON text in a line (RFC 8259) without the white space round it; null if it is blank. */
  private @Nullable Bytes json(byte[] line) throws IOException {
    String text = new String(line, StandardCharsets.UTF_8);
    if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), line)) {
      throw noJson(text, text.indexOf('\uFFFD'), "a byte that is not UTF-8");
    }
    // Editors on Windows begin a file with a byte order mark, which is no part of the JSON text.
    int from = pieces == 1 && text.startsWith("\uFEFF") ? 1 : 0;
    String json = text.substring(from);
    try (JsonParser parser = JSON.createParser(json)) {
      boolean blank = parser.nextToken() == null;
      parser.skipChildren();
      if (parser.nextToken() != null) {
        long offset = parser.currentTokenLocation().getCharOffset();
        throw noJson(text, from + offset, "more than one JSON text");
      }
      return blank ? null : Bytes.utf8(json.strip());
    } catch (JsonProcessingException e) {
      long offset = e.getLocation() == null ? json.length() : e.getLocation().getCharOffset();
      // The parser adds where a bracket was opened, in its own terms: of no use to anybody.
      String why = e.getOriginalMessage().replaceAll(" \\(start marker at .*", "");
      throw noJson(text, from + offset, why);
    }
  }

  private GleanerException noJson(String line, long offset, String what) {
    int before = (int) Math.max(0, Math.min(offset, line.length()));
    return GleanerException.configuration(
        ("Line %s of %s is not valid JSON, at column %s: %s. With --jsonl every line must be one"
                + " JSON text in UTF-8.")
            .formatted(pieces, name, line.codePointCount(0, before) + 1, what));
  }
}
