package io.gleaner.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Makes short digests for the names of files and for records that Jobs store. */
public final class TextDigest {
  private static final int DIGEST_BYTES = 8;

  private TextDigest() {}

  /** Returns 16 hexadecimal digits that identify these texts, for use in a name. */
  public static String of(String... parts) {
    try {
      byte[] text = String.join("\0", parts).getBytes(UTF_8);
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(text), 0, DIGEST_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
