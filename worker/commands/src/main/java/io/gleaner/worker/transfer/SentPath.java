package io.gleaner.worker.transfer;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The path of a file or a folder that is sent, as the user wrote it. */
record SentPath(Bytes name) {
  /** Returns whether the path can name a file at all. */
  boolean isValid() {
    return name.size() > 0 && name.latin1().indexOf('\0') < 0;
  }

  /**
   * Returns whether the path stays inside the working folder, so that a copy can have the same
   * name.
   */
  boolean isInside() {
    return isValid() && !name.latin1().startsWith("/") && !parts().contains("..");
  }

  /**
   * Returns whether this path is the other one or lies below it. Both must be inside the working
   * folder.
   */
  boolean isWithin(SentPath other) {
    return Collections.indexOfSubList(parts(), other.parts()) == 0;
  }

  /** Returns what the path means for a command in this working folder. */
  Path in(Path folder) {
    return RawPath.of(folder, name);
  }

  /**
   * Returns the place of the copy of a path that is not inside the working folder. Neighbours stay
   * neighbours.
   */
  Path copyIn(Path copies) {
    String start = name.latin1().startsWith("/") ? "root/" : "relative/";
    return RawPath.of(
        copies,
        Bytes.latin1(
            start
                + parts().stream()
                    .map(part -> part.equals("..") ? "_parent_" : part)
                    .collect(Collectors.joining("/"))));
  }

  /**
   * Returns a word of a command in which each mention of this path, or of a path below it, leads to
   * the copy instead.
   */
  Bytes replaceIn(Bytes word, Path copy) {
    String path = Pattern.quote(name.latin1().replaceFirst("(?<=.)/+$", ""));
    Pattern mention = Pattern.compile("(?<![^\\s'\"=:,;<>|&(])" + path + "(?![^\\s'\":,;<>|&)/])");
    return Bytes.latin1(
        mention
            .matcher(word.latin1())
            .replaceAll(Matcher.quoteReplacement(RawPath.name(copy).latin1())));
  }

  private List<String> parts() {
    return Stream.of(name.latin1().split("/", -1))
        .filter(part -> !part.isEmpty() && !part.equals("."))
        .toList();
  }

  @Override
  public String toString() {
    return name.text();
  }
}
