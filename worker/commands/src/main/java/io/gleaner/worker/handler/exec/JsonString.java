package io.gleaner.worker.handler.exec;

import java.io.BufferedWriter;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;

/**
 * Decodes a JSON string of any length in constant memory, which Jackson cannot do. The string must
 * already be known to be valid.
 */
final class JsonString {
  private static final int HEX_DIGITS = 4;

  private final Reader in;
  private final char[] buffer = new char[16 << 10];
  private int at;
  private int end;

  private JsonString(InputStream in) {
    this.in = new InputStreamReader(in, StandardCharsets.UTF_8);
  }

  /** Writes, as UTF-8, the content of the string whose opening quote was read last. */
  static void copy(InputStream json, OutputStream out) throws IOException {
    Writer text = new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8));
    new JsonString(json).copyTo(text);
    text.flush();
  }

  private void copyTo(Writer out) throws IOException {
    while (true) {
      int from = at;
      while (at < end && buffer[at] != '"' && buffer[at] != '\\') {
        at++;
      }
      out.write(buffer, from, at - from);
      char next = next();
      if (next == '"') {
        return;
      }
      out.write(next == '\\' ? escaped() : next);
    }
  }

  private int escaped() throws IOException {
    char letter = next();
    return switch (letter) {
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> {
        int code = 0;
        for (int i = 0; i < HEX_DIGITS; i++) {
          code = code << 4 | Character.digit(next(), 16);
        }
        yield code;
      }
      default -> letter;
    };
  }

  private char next() throws IOException {
    if (at == end) {
      at = 0;
      end = in.read(buffer);
      if (end < 0) {
        throw new EOFException("a JSON string has no end");
      }
    }
    return buffer[at++];
  }
}
