package io.gleaner.container;

import io.gleaner.process.ThisHost;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The line on a worker's standard error that tells its user or its run which image it has. */
public record ImageReport(String host, String digest) {
  private static final Pattern LINE =
      Pattern.compile("([\\w.-]+) runs the image ([0-9a-f]+) with [a-z]+\\.");

  /** Returns the line for an image on this host. */
  public static String line(Image image) {
    return "%s runs the image %s with %s."
        .formatted(ThisHost.name(), image.digest(), image.engine().command());
  }

  /** Returns the report in a line, if it is one. */
  public static Optional<ImageReport> parse(String line) {
    Matcher found = LINE.matcher(line);
    return found.matches()
        ? Optional.of(new ImageReport(found.group(1), found.group(2)))
        : Optional.empty();
  }
}
