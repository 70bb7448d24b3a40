package io.gleaner.container;

import io.gleaner.item.Digests;
import io.gleaner.process.ThisHost;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The line on a worker's standard error that tells its user or its run which image it has. */
public record ImageReport(String host, String digest) {
  private static final Pattern LINE =
      Pattern.compile(
          "([\\w.-]+) runs the image ([0-9a-f]+)(?: \\(content ([0-9a-f]+)\\))? with [a-z-]+\\.");

  /** Returns the line for an image on this host. */
  public static String line(Image image) {
    return new ImageReport(ThisHost.name(), image.digest()).line(image.engine().command());
  }

  /** Returns the line for this report. */
  public String line(String engine) {
    List<String> parts = Digests.parts(digest);
    return "%s runs the image %s%s with %s."
        .formatted(host, id(), parts.size() > 1 ? " (content " + parts.get(1) + ")" : "", engine);
  }

  /** Returns the digest by which the user knows the image. */
  public String id() {
    return Digests.parts(digest).get(0);
  }

  /** Returns the report in a line, if it is one. */
  public static Optional<ImageReport> parse(String line) {
    Matcher found = LINE.matcher(line);
    return found.matches()
        ? Optional.of(
            new ImageReport(
                found.group(1),
                Digests.either(
                    found.group(2), Objects.requireNonNullElse(found.group(3), found.group(2)))))
        : Optional.empty();
  }
}
