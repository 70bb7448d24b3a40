package io.gleaner.coordinator.input;

import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Converts text that begins with the byte order mark of UTF-16 or UTF-32 to UTF-8. Any other stream
 * passes unchanged, whatever its encoding.
 */
final class UnicodeInput extends ChunkedInput {
  private final ChunkedInput in;
  private final InputReport report;
  private final char[] characters = new char[CHUNK_BYTES / 4];
  private boolean started;
  private String encoding = "";
  private @Nullable Reader decoded;

  UnicodeInput(InputStream in, InputReport report) {
    this.in = ChunkedInput.of(in);
    this.report = report;
  }

  @Override
  byte @Nullable [] nextChunk() throws IOException {
    if (!started) {
      started = true;
      detectEncoding();
    }
    if (decoded == null) {
      return in.readChunk();
    }
    try {
      int count = decoded.read(characters);
      return count < 0 ? null : new String(characters, 0, count).getBytes(StandardCharsets.UTF_8);
    } catch (CharacterCodingException e) {
      throw GleanerException.configuration(
          ("%s begins as %s but does not continue so: it was cut off, or text in another encoding"
                  + " was appended to it. Save it again as UTF-8.")
              .formatted(report.name(), encoding),
          e);
    }
  }

  private void detectEncoding() throws IOException {
    if (in.skipPrefix(0xFF, 0xFE, 0, 0)) {
      decode("UTF-32", "LE");
    } else if (in.skipPrefix(0xFF, 0xFE)) {
      decode("UTF-16", "LE");
    } else if (in.skipPrefix(0xFE, 0xFF)) {
      decode("UTF-16", "BE");
    }
  }

  private void decode(String name, String byteOrder) {
    encoding = name;
    decoded = new InputStreamReader(in, Charset.forName(name + byteOrder).newDecoder());
    report.altered("converted " + name + " to UTF-8");
  }
}
