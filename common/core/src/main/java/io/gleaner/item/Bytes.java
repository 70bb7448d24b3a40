package io.gleaner.item;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An immutable byte sequence that is compared by content. Items and file names use it instead of
 * String because they need not be valid UTF-8.
 */
public final class Bytes {
  /** The empty byte sequence. */
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] content;

  private Bytes(byte[] content) {
    this.content = content;
  }

  /** Wraps an array without copying it. The caller must not modify the array afterwards. */
  public static Bytes wrap(byte[] content) {
    return content.length == 0 ? EMPTY : new Bytes(content);
  }

  /** Encodes a string as UTF-8. */
  public static Bytes utf8(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Converts a string that has one character per byte back to bytes. This is the inverse of {@link
   * #latin1()}.
   */
  public static Bytes latin1(String text) {
    return wrap(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /**
   * Returns a string with one character per byte. The conversion is lossless, so string operations
   * can be applied to arbitrary bytes.
   */
  public String latin1() {
    return new String(content, StandardCharsets.ISO_8859_1);
  }

  /** Returns the underlying array without copying it. The caller must not modify it. */
  public byte[] array() {
    return content;
  }

  /** Returns the number of bytes. */
  public int size() {
    return content.length;
  }

  /**
   * Decodes the bytes as UTF-8, replacing invalid sequences with U+FFFD. This can lose data, so use
   * it only for display.
   */
  public String text() {
    return content.length == 0 ? "" : new String(content, StandardCharsets.UTF_8);
  }

  /** Returns whether the bytes are valid UTF-8, in which case {@link #text} is lossless. */
  public boolean isUtf8() {
    String text = text();
    return text.indexOf('\uFFFD') < 0 || utf8(text).equals(this);
  }

  /**
   * Decodes the bytes as UTF-8 if they are valid, and otherwise as Latin-1, the usual encoding of
   * older files.
   */
  public String textOrLatin1() {
    return isUtf8() ? text() : latin1();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Bytes that && Arrays.equals(content, that.content);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(content);
  }

  @Override
  public String toString() {
    return content.length <= 80 ? text() : new String(content, 0, 80, StandardCharsets.UTF_8) + "…";
  }
}
