package io.gleaner.worker.handler.exec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.gleaner.config.SizeLimits;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.ThreadedHandler;
import io.gleaner.worker.handler.exec.Tracebacks.Traceback;
import io.gleaner.worker.handler.output.OutputBuffer;
import java.io.ByteArrayOutputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Writes the requests and parses the replies of the stream protocol, which has one JSON object per
 * line (see docs/guides/handlers.md). Unknown fields in a reply are ignored.
 */
final class StreamLines {
  private static final int MAX_ERROR_LENGTH = 4096;
  private static final int MAX_EXCERPT_LENGTH = 120;
  private static final int MAX_EXIT_CODE = 255;
  private static final long MAX_PAUSE_MILLIS = 3_600_000;

  /** Limits the strings that are read into memory, which a result that is a string never is. */
  private static final int MAX_STRING_LENGTH = SizeLimits.MAX_INLINE_BYTES;

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(MAX_STRING_LENGTH).build())
          .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
          .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  private @Nullable Long index;
  private @Nullable Long attempt;
  private @Nullable Boolean ok;
  private @Nullable Bytes result;
  private boolean hasOutput;
  private final List<Bytes> more = new ArrayList<>();
  private String error = "its program reported a failure without an error message";
  private long exitCode = 1;
  private boolean ahead;
  private boolean last;
  private @Nullable RunnerFailure failure;
  private long pauseMillis;
  private String traceback = "";
  private String tracebackKind = "";

  /** Receives the result of a reply that is too long for memory; null for any other reply. */
  private final @Nullable OutputBuffer longResult;

  /** The offset at which the text of a long reply's result begins, if that is a string. */
  private long stringOffset = -1;

  private long foundBytes;

  private StreamLines(@Nullable OutputBuffer longResult) {
    this.longResult = longResult;
  }

  /**
   * Returns the request lines for {@code first} and then {@code others}, each ending in a newline.
   */
  static byte[] request(Assignment first, List<Assignment> others, String worker) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(256 * (1 + others.size()));
    try (JsonGenerator json = JSON.createGenerator(out).setRootValueSeparator(null)) {
      write(json, first, worker);
      for (Assignment other : others) {
        write(json, other, worker);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  /**
   * Writes one request line. The index is the first field, for programs that extract it without a
   * JSON parser.
   */
  private static void write(JsonGenerator json, Assignment assignment, String worker)
      throws IOException {
    json.writeStartObject();
    json.writeNumberField("index", assignment.index());
    json.writeNumberField("attempt", assignment.attempt());
    json.writeNumberField("fencingToken", assignment.token());
    json.writeStringField("job", assignment.job());
    json.writeStringField("worker", worker);
    if (assignment.checkpoint() != null) {
      json.writeStringField("checkpoint", assignment.checkpoint().toString());
    }
    Bytes item = assignment.item();
    if (item.isUtf8()) {
      json.writeStringField("item", item.text());
    } else {
      json.writeBinaryField("itemBase64", item.array());
    }
    json.writeEndObject();
    json.writeRaw('\n');
  }

  /**
   * Parses a reply line, given without its newline, and checks that it refers to the assigned item.
   */
  static Answer answer(byte[] line, Assignment assignment) {
    Answer usual = RunnerLines.success(line, assignment.index());
    if (usual != null) {
      return usual;
    }
    try (JsonParser json = JSON.createParser(line)) {
      return new StreamLines(null).parse(json, assignment);
    } catch (IllegalArgumentException e) {
      return Answer.broken(String.valueOf(e.getMessage()));
    } catch (JsonProcessingException e) {
      return Answer.broken("is not JSON: " + excerpt(line));
    } catch (IOException e) {
      return Answer.broken("is not UTF-8: " + excerpt(line));
    }
  }

  /**
   * Parses a reply line of any length in bounded memory. Its result is written to {@code result}
   * instead of into the answer.
   */
  static Answer answer(OutputBuffer line, OutputBuffer result, Assignment assignment)
      throws IOException {
    line.requireWritten();
    StreamLines reply = new StreamLines(result);
    Answer answer;
    try (JsonParser json = JSON.createParser(line.readFrom(0))) {
      answer = reply.parse(json, assignment);
    } catch (IllegalArgumentException e) {
      return Answer.broken(String.valueOf(e.getMessage()));
    } catch (StreamConstraintsException e) {
      return Answer.broken("is too large to parse: return a large result as one string");
    } catch (JsonProcessingException | CharConversionException e) {
      byte[] beginning = line.readFrom(0).readNBytes(MAX_EXCERPT_LENGTH + 1);
      return Answer.broken("is not JSON: " + excerpt(beginning));
    }
    if (reply.stringOffset >= 0 && answer.exitCode() == 0) {
      JsonString.copy(line.readFrom(reply.stringOffset), result);
    }
    return answer;
  }

  private Answer parse(JsonParser json, Assignment assignment) throws IOException {
    require(json.nextToken() == JsonToken.START_OBJECT, "is not a JSON object");
    while (json.nextToken() != JsonToken.END_OBJECT) {
      String name = json.currentName();
      field(name, json.nextToken(), json);
    }
    require(json.nextToken() == null, "has extra text after its JSON object");
    return validate(assignment);
  }

  private void field(String name, JsonToken value, JsonParser json) throws IOException {
    switch (name) {
      case "index" -> index = integer(name, value, json);
      case "attempt" -> attempt = integer(name, value, json);
      case "ok" -> ok = flag(name, value);
      case "result" ->
          result = longResult == null ? result(value, json) : copyResult(value, json, longResult);
      case "resultBase64" -> {
        require(value == JsonToken.VALUE_STRING, "has a resultBase64 that is not a string");
        try {
          result =
              longResult == null ? Bytes.wrap(json.getBinaryValue()) : copyBase64(json, longResult);
        } catch (JsonProcessingException e) {
          throw new IllegalArgumentException("has a resultBase64 that is not Base64", e);
        }
      }
      case "more" -> {
        require(value == JsonToken.START_ARRAY, "has a more field that is not an array");
        while (json.nextToken() != JsonToken.END_ARRAY) {
          addFound(text(json.currentToken(), json));
        }
      }
      case "error" -> error = shortened(text(value, json).text(), MAX_ERROR_LENGTH);
      case "exitCode" -> exitCode = integer(name, value, json);
      case "pauseSeconds" -> pauseMillis = pauseMillis(value, json);
      case "ahead" -> ahead = flag(name, value);
      case "gleaner.traceback" -> traceback = text(value, json).text();
      case "gleaner.kind" -> tracebackKind = text(value, json).text();
      case "gleaner.last" -> last = flag(name, value);
      case "gleaner.failure" ->
          failure = RunnerFailure.valueOf(json.getText().toUpperCase(Locale.ROOT));
      default -> {
        hasOutput |= name.equals("output");
        json.skipChildren();
      }
    }
  }

  /** Keeps a found item, unless there are already so many that the attempt will be rejected. */
  private void addFound(Bytes item) {
    if (more.size() <= ThreadedHandler.MAX_FOUND_ITEMS
        && foundBytes <= ThreadedHandler.MAX_FOUND_BYTES) {
      more.add(item);
      foundBytes += item.size();
    }
  }

  private Bytes copyResult(JsonToken value, JsonParser json, OutputBuffer out) throws IOException {
    if (value != JsonToken.VALUE_NULL) {
      requireFirstResult(out);
    }
    if (value == JsonToken.VALUE_STRING) {
      // The parser has read only the opening quote. It validates the rest as it skips it.
      stringOffset = json.currentLocation().getByteOffset();
      require(stringOffset > 0, "is not UTF-8");
    } else if (value != JsonToken.VALUE_NULL) {
      try (JsonGenerator copy = JSON.createGenerator(out)) {
        copyValue(json, copy);
      }
      out.write('\n');
    }
    return Bytes.EMPTY;
  }

  private Bytes copyBase64(JsonParser json, OutputBuffer out) throws IOException {
    requireFirstResult(out);
    json.readBinaryValue(out);
    return Bytes.EMPTY;
  }

  private void requireFirstResult(OutputBuffer out) {
    require(stringOffset < 0 && out.size() == 0, "has both a result and a resultBase64");
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }

  private static boolean flag(String name, JsonToken value) {
    if (!value.isBoolean()) {
      throw new IllegalArgumentException("has an " + name + " that is neither true nor false");
    }
    return value == JsonToken.VALUE_TRUE;
  }

  /** Returns 0 for null, and otherwise a length from a millisecond to an hour. */
  private static long pauseMillis(JsonToken value, JsonParser json) throws IOException {
    if (value == JsonToken.VALUE_NULL) {
      return 0;
    }
    require(value.isNumeric(), "has a pauseSeconds that is not a number");
    return Math.max(1, Math.min(Math.round(json.getDoubleValue() * 1_000), MAX_PAUSE_MILLIS));
  }

  private static long integer(String name, JsonToken value, JsonParser json) throws IOException {
    if (value != JsonToken.VALUE_NUMBER_INT) {
      throw new IllegalArgumentException("has an " + name + " that is not a whole number");
    }
    return json.getLongValue();
  }

  /**
   * Returns the result bytes for a JSON value. A string is used as is, null is empty, and any other
   * value becomes its JSON text followed by a newline.
   */
  private static Bytes result(JsonToken value, JsonParser json) throws IOException {
    if (value == JsonToken.VALUE_NULL) {
      return Bytes.EMPTY;
    }
    Bytes text = text(value, json);
    return value == JsonToken.VALUE_STRING ? text : Bytes.latin1(text.latin1() + "\n");
  }

  /** Copies the value at which the parser stands, without rounding its numbers. */
  private static void copyValue(JsonParser json, JsonGenerator copy) throws IOException {
    int depth = 0;
    do {
      JsonToken token = json.currentToken();
      depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
      copy.copyCurrentEventExact(json);
    } while (depth > 0 && json.nextToken() != null);
  }

  /** Returns the content of a JSON string, or the JSON text of any other value. */
  private static Bytes text(JsonToken value, JsonParser json) throws IOException {
    if (value == JsonToken.VALUE_STRING) {
      return Bytes.utf8(json.getText());
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JsonGenerator copy = JSON.createGenerator(out)) {
      copyValue(json, copy);
    }
    return Bytes.wrap(out.toByteArray());
  }

  private Answer validate(Assignment assignment) {
    if (index == null || ok == null) {
      return Answer.broken(
          "has no %s; a complete answer looks like {\"index\":%s,\"ok\":true,\"result\":\"text\"}"
              .formatted(index == null ? "index" : "ok", assignment.index()));
    }
    if (index != assignment.index() || (attempt != null && attempt != assignment.attempt())) {
      return Answer.broken(
          "is about index %s%s, which is not the current item"
              .formatted(index, attempt == null ? "" : ", attempt " + attempt));
    }
    Bytes output = result == null ? Bytes.EMPTY : result;
    if (ok) {
      // Result files call this field "output", so the mistake is likely. Ignoring it would silently
      // lose all results.
      require(
          result != null || !hasOutput,
          "has an output field but no result: rename output to result");
      return Answer.success(output, more, ahead, last);
    }
    return exitCode < 1 || exitCode > MAX_EXIT_CODE
        ? Answer.broken("has an exitCode that is not between 1 and 255: " + exitCode)
        : new Answer(
            false,
            (int) exitCode,
            output,
            more,
            error,
            ahead,
            last,
            failure,
            pauseMillis,
            new Traceback(tracebackKind, traceback));
  }

  private static String excerpt(byte[] line) {
    return shortened(new String(line, StandardCharsets.UTF_8), MAX_EXCERPT_LENGTH);
  }

  private static String shortened(String text, int maxLength) {
    return text.length() <= maxLength ? text : text.substring(0, maxLength) + "…";
  }

  /** The kinds of failure that the Python runner tells apart. Each of them keeps its result. */
  enum RunnerFailure {
    /** The item may be tried again. */
    RETRY,
    /** The item must not be tried again. */
    FINAL,
    /** The function could not be loaded or initialized, which is not the item's fault. */
    START,
    /** This host lacks a library that the caller has, even if other items have succeeded here. */
    UNFIT
  }

  /**
   * A parsed reply. Exit code 0 means success, and any other code is treated like a command's. If
   * {@code isBroken} is true, the reply was invalid and the program must be replaced. If {@code
   * last} is true, the program has asked to be replaced.
   */
  record Answer(
      boolean isBroken,
      int exitCode,
      Bytes result,
      List<Bytes> more,
      String error,
      boolean ahead,
      boolean last,
      @Nullable RunnerFailure failure,
      long pauseMillis,
      Traceback traceback) {
    static Answer success(Bytes result, List<Bytes> more, boolean ahead, boolean last) {
      return new Answer(false, 0, result, more, "", ahead, last, null, 0, Traceback.NONE);
    }

    static Answer broken(String what) {
      return new Answer(
          true,
          1,
          Bytes.EMPTY,
          List.of(),
          "the answer of its program " + what,
          false,
          false,
          null,
          0,
          Traceback.NONE);
    }
  }
}
