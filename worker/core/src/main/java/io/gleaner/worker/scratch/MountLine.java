package io.gleaner.worker.scratch;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of Linux's /proc/self/mountinfo.
 *
 * @param source the mounted folder's path within its file system
 */
public record MountLine(Path point, String source, String type, boolean isWritable) {
  private static final Pattern LINE =
      Pattern.compile("(?m)^\\S+ \\S+ \\S+ (\\S+) (/\\S*) (r[ow]).*? - (\\S+)");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");
  private static final Pattern DISPOSABLE_VOLUME =
      Pattern.compile(".*/(kubernetes\\.io~empty-dir/.*|[0-9a-f]{64}/_data)");

  /** Parses the file's text, which has one character for each byte. */
  public static List<MountLine> parseAll(String text) {
    return LINE.matcher(text)
        .results()
        .map(line ->
            new MountLine(
                RawPath.of(unescape(line.group(2))),
                line.group(1),
                line.group(4),
                line.group(3).equals("rw")))
        .toList();
  }

  private static Bytes unescape(String field) {
    return Bytes.latin1(
        ESCAPE
            .matcher(field)
            .replaceAll(code ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8)))));
  }

  /**
   * Returns whether this is a container's own memory, an emptyDir or an anonymous volume, all of
   * which end with their container or pod.
   */
  public boolean isDisposable() {
    return (type.equals("tmpfs") && source.equals("/"))
        || DISPOSABLE_VOLUME.matcher(source).matches();
  }
}
