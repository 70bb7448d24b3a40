package io.gleaner.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.jvm.Sha256;
import java.util.HexFormat;

/** Makes short digests for the names of files and for records that Jobs store. */
public final class TextDigest {
  private static final int DIGEST_BYTES = 8;

  private TextDigest() {}

  /** Returns 16 hexadecimal digits that identify these texts, for use in a name. */
  public static String of(String... parts) {
    byte[] text = String.join("\0", parts).getBytes(UTF_8);
    return HexFormat.of().formatHex(Sha256.newDigest().digest(text), 0, DIGEST_BYTES);
  }
}
