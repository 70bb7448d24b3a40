package io.gleaner.item;

/** Quotes text so that a POSIX shell reads it as one literal word. */
public final class SingleQuotes {
  private SingleQuotes() {}

  /** Returns the text in single quotes. */
  public static String quote(String text) {
    return "'" + escape(text) + "'";
  }

  /** Returns the bytes in single quotes, with one character for each byte. */
  public static String quote(Bytes text) {
    return quote(text.latin1());
  }

  /** Escapes text for a place that is already between single quotes. */
  public static String escape(String text) {
    return text.replace("'", "'\\''");
  }
}
