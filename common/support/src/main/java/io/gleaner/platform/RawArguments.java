package io.gleaner.platform;

import io.gleaner.item.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Recovers this process's arguments as the original bytes. Java decodes the arguments of {@code
 * main} in the locale's charset, which loses any bytes that are invalid in that charset.
 */
public final class RawArguments {
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

  /** Matches the span from the first to the last non-ASCII byte. */
  private static final Pattern NOT_ASCII =
      Pattern.compile("[\\x80-\\xff](.*[\\x80-\\xff])?", Pattern.DOTALL);

  private RawArguments() {}

  /**
   * Returns the original bytes of {@code decoded}, which must be the last arguments of this
   * process. If they cannot be found in /proc, returns the strings encoded as UTF-8.
   */
  public static List<Bytes> last(List<String> decoded) {
    return last(all(), decoded);
  }

  static List<Bytes> last(List<Bytes> all, List<String> decoded) {
    int from = all.size() - decoded.size();
    return from > 0
            && IntStream.range(0, decoded.size())
                .allMatch(i -> couldDecodeTo(all.get(from + i), decoded.get(i)))
        ? List.copyOf(all.subList(from, all.size()))
        : decoded.stream().map(Bytes::utf8).toList();
  }

  /**
   * Returns whether {@code decoded} could be the result of decoding {@code raw}. Every locale's
   * charset includes ASCII, so the text before the first and after the last non-ASCII byte must be
   * equal.
   */
  private static boolean couldDecodeTo(Bytes raw, String decoded) {
    Matcher parts = NOT_ASCII.matcher(raw.latin1());
    if (!parts.find()) {
      return raw.latin1().equals(decoded);
    }
    String before = raw.latin1().substring(0, parts.start());
    String after = raw.latin1().substring(parts.end());
    return decoded.length() > before.length() + after.length()
        && decoded.startsWith(before)
        && decoded.endsWith(after);
  }

  private static List<Bytes> all() {
    try {
      return split(Files.readAllBytes(COMMAND_LINE));
    } catch (IOException noProcFileSystem) {
      return List.of();
    }
  }

  /**
   * Splits NUL-terminated words, the format of /proc's command lines and of Gleaner's command
   * files.
   */
  public static List<Bytes> split(byte[] words) {
    String[] parts = Bytes.wrap(words).latin1().split("\0", -1);
    // Drop the empty string after the last NUL.
    return Arrays.stream(parts).limit(parts.length - 1).map(Bytes::latin1).toList();
  }

  /** Concatenates words, ending each with a NUL. This is the inverse of {@link #split}. */
  public static byte[] join(List<Bytes> words) {
    String joined = words.stream().map(word -> word.latin1() + "\0").collect(Collectors.joining());
    return Bytes.latin1(joined).array();
  }
}
