package io.gleaner.statefolder;

import java.nio.file.Path;
import java.util.Optional;

/** What reading a small text file of a {@link StateFolder} has found. */
public sealed interface Note {
  /** The file does not exist. */
  record Absent() implements Note {}

  /** The file cannot be read, fails its checksum, or is gone although it must exist. */
  record Damaged(Path file) implements Note {}

  /**
   * The file has this text.
   *
   * @param checked false if it has no checksum, as when an earlier release has written it
   */
  record Present(String content, boolean checked) implements Note {}

  /** Returns the text, or empty if the note is absent or damaged. */
  default Optional<String> text() {
    return this instanceof Present present ? Optional.of(present.content) : Optional.empty();
  }

  default boolean isDamaged() {
    return this instanceof Damaged;
  }
}
