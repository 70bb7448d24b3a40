package io.gleaner.item;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An immutable run of bytes, equal by content: a file's name need not be valid UTF-8. */
public final class Bytes {
  /** No bytes at all. */
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] content;

  private Bytes(byte[] content) {
    this.content = content;
  }

  /** Takes over an array that the caller will not change any more: nothing is copied. */
  public static Bytes wrap(byte[] content) {
    return content.length == 0 ? EMPTY : new Bytes(content);
  }

  /** The UTF-8 bytes of a text. */
  public static Bytes utf8(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  /** The bytes of a text that {@link #latin1()} made. */
  public static Bytes latin1(String text) {
    return wrap(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** A text to compute with: each byte is a character, and none is lost. */
  public String latin1() {
    return new String(content, StandardCharsets.ISO_8859_1);
  }

  /** The bytes themselves, not a copy: the caller must not change them. */
  public byte[] array() {
    return content;
  }

  /** How many bytes there are. */
  public int size() {
    return content.length;
  }

  /** The bytes read as UTF-8, U+FFFD where they are none: to be read, never to compute with. */
  public String text() {
    return content.length == 0 ? "" : new String(content, StandardCharsets.UTF_8);
  }

  /** Whether they are UTF-8: then {@link #text} loses nothing. */
  public boolean isUtf8() {
    String text = text();
    return text.indexOf('\uFFFD') < 0 || utf8(text).equals(this);
  }

  /** The bytes read as UTF-8, or as Latin-1 if they are not: so old files mostly are. */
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
