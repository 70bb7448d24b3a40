package io.gleaner.coordinator.input;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each line is one JSON text (RFC 8259), and returns it without the white space around
 * it. Blank lines are skipped.
 */
final class JsonLines implements Records {
  // The item's own size limit is the only one on strings and numbers; nesting stays limited.
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .build())
          .build();

  /** Phrases by which the parser's errors are recognized, in order, and what the user is told. */
  private static final List<Map.Entry<String, String>> CAUSES =
      List.of(
          Map.entry("Unexpected end-of-input", "the line ends in the middle of a value"),
          Map.entry("Non-standard token", "JSON has no NaN or Infinity; write null or a string"),
          Map.entry("Unrecognized token", "text must be in double quotes"),
          Map.entry("(non-standard) comment", "JSON has no comments"),
          Map.entry("character escape", "a backslash in a string must be written as \\\\"),
          Map.entry("Illegal unquoted character", "a control character must be escaped, as in \\t"),
          Map.entry("numeric value", "the number is malformed"),
          Map.entry("(''' (code 39))", "strings and keys need double quotes, not single ones"),
          Map.entry("to start field name", "a key in double quotes is expected"),
          Map.entry("expecting a colon", "a colon is expected after the key"),
          Map.entry("expecting comma", "a comma or a closing bracket is expected"),
          Map.entry("Unexpected close marker", "the closing bracket matches no opening one"));

  private static final Pattern COMMA_BEFORE_BRACKET = Pattern.compile(",\\s*[\\]}]");

  private final Records lines;
  private final String name;

  JsonLines(Records lines, String name) {
    this.lines = lines;
    this.name = name;
  }

  @Override
  public @Nullable Bytes next() {
    for (Bytes line = lines.next(); line != null; line = lines.next()) {
      Bytes json = parse(line);
      if (json != null) {
        return json;
      }
    }
    return null;
  }

  @Override
  public long number() {
    return lines.number();
  }

  /** Returns the JSON text of a line, or null if the line is blank. */
  private @Nullable Bytes parse(Bytes line) {
    String text = line.text();
    if (!line.isUtf8()) {
      throw invalid(text, text.indexOf('\uFFFD'), "a byte is not UTF-8");
    }
    // A byte order mark is no part of the JSON text, even where the list is not cleaned.
    String json = lines.number() == 1 && text.startsWith("\uFEFF") ? text.substring(1) : text;
    try (JsonParser parser = JSON.createParser(json)) {
      boolean blank = parser.nextToken() == null;
      parser.skipChildren();
      if (parser.nextToken() != null) {
        long offset = parser.currentTokenLocation().getCharOffset();
        throw invalid(json, offset, "the line has more than one JSON text");
      }
      return blank ? null : Bytes.utf8(json.strip());
    } catch (JsonProcessingException e) {
      long offset = e.getLocation() == null ? json.length() : e.getLocation().getCharOffset();
      throw invalid(json, offset, cause(e, json, (int) offset));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String cause(JsonProcessingException error, String json, int offset) {
    if (error instanceof StreamConstraintsException) {
      return "it is nested too deeply, or a key is too long";
    }
    if (json.startsWith("```")) {
      return "it is a Markdown code fence; remove it";
    }
    if (offset >= json.stripTrailing().length() - 1 && json.matches("(?s).*[\\[{,]\\s*")) {
      return "the value continues on the next line. If the file is one JSON array, convert it with"
          + " jq -c '.[]'";
    }
    if (COMMA_BEFORE_BRACKET.matcher(json).results().anyMatch(it -> it.end() == offset + 1)) {
      return "there is a comma before the closing bracket";
    }
    return CAUSES.stream()
        .filter(cause -> error.getOriginalMessage().contains(cause.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse("this character is not allowed here");
  }

  private GleanerException invalid(String line, long offset, String cause) {
    int before = (int) Math.max(0, Math.min(offset, line.length()));
    return GleanerException.configuration(
        ("Line %s of %s is not valid JSON, at column %s: %s. With --jsonl every line must be one"
                + " JSON text in UTF-8.")
            .formatted(lines.number(), name, line.codePointCount(0, before) + 1, cause));
  }
}
