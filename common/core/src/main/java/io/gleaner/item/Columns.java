package io.gleaner.item;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The columns of an item, such as a table row, a combination of arguments, or several input lines.
 * The item is stored as JSON so that any handler can read it: an array of strings, or an object if
 * the columns have names. A byte that is not valid UTF-8 is written as an escape for U+DC00 plus
 * the byte, like Python's {@code surrogateescape}.
 *
 * <p>JSON from other sources may contain any value. Null becomes an empty column, a number keeps
 * its original text (including Python's NaN), and a nested object or array becomes its JSON text.
 *
 * @param names one name for each value, or an empty list if the columns are unnamed
 */
public record Columns(List<String> names, List<Bytes> values) {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          // Numbers are only copied, so the size of an item is the only limit on their length.
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNumberLength(Integer.MAX_VALUE).build())
          .build();
  private static final char ESCAPE_BASE = '\uDC00';
  private static final Pattern LONE_SURROGATE = Pattern.compile("[\\uDC00-\\uDCFF]");

  /**
   * Splits an item into columns. An item that is neither a JSON array nor an object has one column,
   * which is the whole item.
   */
  public static Columns of(Bytes item) {
    Columns columns = ofJson(item, /* mayBeCut= */ false);
    return columns == null ? new Columns(List.of(), List.of(item)) : columns;
  }

  /**
   * Returns the columns of a JSON array or object whose end may have been cut off, or null for any
   * other item.
   */
  static @Nullable Columns ofBeginning(Bytes item) {
    return ofJson(item, /* mayBeCut= */ true);
  }

  private static @Nullable Columns ofJson(Bytes item, boolean mayBeCut) {
    // Check the first byte to avoid parsing most items that are not JSON.
    if (item.size() < 2 || (item.array()[0] != '[' && item.array()[0] != '{')) {
      return null;
    }
    List<String> names = new ArrayList<>();
    List<Bytes> values = new ArrayList<>();
    try (JsonParser json = JSON.createParser(item.array())) {
      try {
        read(json, names, values);
      } catch (JsonParseException e) {
        // An item such as "[1, b]" is malformed at its end, but nothing is missing from it.
        boolean cut =
            json.currentLocation().getByteOffset() >= item.size()
                && (!names.isEmpty() || item.array()[item.size() - 1] != ']');
        return mayBeCut && cut
            ? new Columns(names.subList(0, Math.min(names.size(), values.size())), values)
            : null;
      }
      // Text after the closing bracket, as in "[1] one.txt", means that the item is not JSON.
      return json.nextToken() == null ? new Columns(names, values) : null;
    } catch (IOException e) {
      return null;
    }
  }

  private static void read(JsonParser json, List<String> names, List<Bytes> values)
      throws IOException {
    json.nextToken();
    for (JsonToken next = json.nextToken(); !next.isStructEnd(); next = json.nextToken()) {
      if (next == JsonToken.FIELD_NAME) {
        names.add(json.currentName());
        next = json.nextToken();
      }
      values.add(
          next == JsonToken.VALUE_NULL
              ? Bytes.EMPTY
              : next.isStructStart() ? Bytes.utf8(text(json)) : bytes(json.getText()));
    }
  }

  /** Copies a nested object or array, in which each number keeps its text. */
  private static String text(JsonParser json) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(text)) {
      int depth = 0;
      do {
        JsonToken token = depth == 0 ? json.currentToken() : json.nextToken();
        if (token.isNumeric()) {
          out.writeNumber(json.getText());
        } else {
          out.copyCurrentEvent(json);
        }
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
      } while (depth > 0);
    }
    return text.toString();
  }

  /**
   * Returns the position of the column with this name or this number from 1, or -1 if there is
   * none. The case of a name is ignored if that is unambiguous.
   */
  public int indexOf(String column) {
    List<String> alike = names.stream().filter(column::equalsIgnoreCase).toList();
    int named = names.indexOf(alike.size() == 1 ? alike.get(0) : column);
    int at = named < 0 && column.matches("[0-9]{1,9}") ? Integer.parseInt(column) - 1 : named;
    return at < values.size() ? at : -1;
  }

  /** Encodes these columns as an item in JSON. */
  public Bytes item() {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(text)) {
      if (names.isEmpty()) {
        out.writeStartArray();
      } else {
        out.writeStartObject();
      }
      for (int i = 0; i < values.size(); i++) {
        if (!names.isEmpty()) {
          out.writeFieldName(names.get(i));
        }
        out.writeString(string(values.get(i)));
      }
      // Closing the generator writes the closing bracket or brace.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Bytes.utf8(escaped(text.toString()));
  }

  private static String string(Bytes value) {
    CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(value.array());
    CharBuffer out = CharBuffer.allocate(value.size());
    while (utf8.decode(in, out, true).isMalformed()) {
      out.put((char) (ESCAPE_BASE + (in.get() & 0xFF)));
    }
    return out.flip().toString();
  }

  /** Replaces lone surrogates with JSON escapes, because they cannot be encoded in UTF-8. */
  private static String escaped(String json) {
    return LONE_SURROGATE
        .matcher(json)
        .replaceAll(surrogate -> "\\\\u" + Integer.toHexString(surrogate.group().charAt(0)));
  }

  private static Bytes bytes(String value) {
    Bytes plain = Bytes.utf8(value);
    if (plain.text().equals(value)) {
      return plain;
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(value.length());
    for (int c : value.codePoints().toArray()) {
      if (c >= ESCAPE_BASE && c <= ESCAPE_BASE + 0xFF) {
        bytes.write(c - ESCAPE_BASE);
      } else {
        bytes.writeBytes(Character.toString(c).getBytes(StandardCharsets.UTF_8));
      }
    }
    return Bytes.wrap(bytes.toByteArray());
  }
}
