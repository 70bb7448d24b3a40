package io.gleaner.coordinator.applied.manifest;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Decodes a text file as editors and PowerShell save it. */
public final class TextEncoding {
  private TextEncoding() {}

  /**
   * Decodes UTF-8, or UTF-16 with a byte order mark, and drops the mark. Returns empty if the file
   * is in neither encoding.
   */
  public static Optional<String> decode(byte[] file) {
    int mark = file.length < 2 ? 0 : (file[0] & 0xff) << 8 | (file[1] & 0xff);
    Charset charset =
        mark == 0xfeff || mark == 0xfffe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    try {
      String text = charset.newDecoder().decode(ByteBuffer.wrap(file)).toString();
      return Optional.of(text.startsWith("\ufeff") ? text.substring(1) : text);
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }
}
