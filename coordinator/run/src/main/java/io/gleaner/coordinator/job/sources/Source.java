package io.gleaner.coordinator.job.sources;

import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.disk.FileDigests;
import io.gleaner.item.Bytes;
import io.gleaner.item.Digests;
import io.gleaner.settings.IncidentalVariables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * One thing that results are made from.
 *
 * @param name what the user calls it, and its key in a Job's record
 * @param digest its {@link Digests}, from which no value can be read
 * @param file the file that was read, if it is a single one that can be watched during a run
 */
public record Source(Role role, String name, String digest, @Nullable Watched file) {
  /** Begins the name of a variable that {@code --env} gives. */
  public static final String VARIABLE = "--env ";

  /** Begins the name of a variable that the code only mentions. */
  static final String MENTIONED = "the variable ";

  /** Begins the name of a file that only a script names. Its path follows. */
  static final String FILE = "the file ";

  /** Begins the name of an image. */
  public static final String IMAGE = "the image ";

  /** The name of the folder of software. */
  public static final String SOFTWARE = "--software";

  /** Begins the name of an {@link Role#EDIT}. */
  public static final String EDIT = "an edit of ";

  static final String HANDLER_CLASS_PATH = "the handler's class path";
  static final String PROGRAM_CLASS_PATH = "the program's class path";

  /** The digest of a data file that does not exist. */
  static final String NO_FILE = "none";

  /**
   * A file with the attributes that it had just before it was read, or null if it was missing.
   *
   * @param mayBeWritten whether a change during a run is probably the items' doing
   */
  public record Watched(Path path, @Nullable BasicFileAttributes facts, boolean mayBeWritten) {}

  /** Returns a data file that the command names, and that does not exist. */
  static Source ofMissingFile(String name, Path path) {
    return new Source(Role.DATA_FILE, name, NO_FILE, new Watched(path, null, true));
  }

  /** Returns whether a source's name is that of a variable which is named like a secret. */
  static boolean isSecret(String name) {
    return Stream.of(VARIABLE, MENTIONED)
        .filter(prefix -> name.startsWith(prefix) && !name.contains(","))
        .anyMatch(prefix -> IncidentalVariables.isSecret(name.substring(prefix.length())));
  }

  /** Returns a source that is a text, of which only a hash is kept. */
  static Source ofText(Role role, String name, String text) {
    return new Source(role, name, hash(text), null);
  }

  static String hash(String text) {
    return HexFormat.of().formatHex(ItemDigest.sha256(Bytes.utf8(text)));
  }

  /** Reads a file or folder. Returns nothing if it is not on this machine or cannot be read. */
  static Optional<Source> ofFile(Role role, String name, Path path) {
    return ofFile(role, name, path, /* mayBeWritten= */ false);
  }

  /** Reads a file that the items may be writing. */
  static Optional<Source> ofFile(Role role, String name, Path path, boolean mayBeWritten) {
    try {
      BasicFileAttributes facts = Files.readAttributes(path, BasicFileAttributes.class);
      return Optional.of(
          new Source(
              role,
              name,
              digest(role, path, facts.isRegularFile()),
              facts.isRegularFile() ? new Watched(path, facts, mayBeWritten) : null));
    } catch (IOException e) {
      // If the items need it, a later step reports that it cannot be read.
      return Optional.empty();
    }
  }

  /** Reads the modules of a Python package, in whose folder its items may write other files. */
  static Optional<Source> ofPackage(String name, Path folder) {
    try {
      return Optional.of(
          new Source(Role.PROGRAM, "the package " + name, FileDigests.ofModules(folder), null));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static String digest(Role role, Path path, boolean isFile) throws IOException {
    if (isFile && path.toString().endsWith(".jar")) {
      try {
        String entries = FileDigests.ofJar(path);
        // Release 0.3.0 has recorded only the checksum of a jar's bytes.
        return role == Role.LIBRARY ? entries : Digests.either(FileDigests.ofCode(path), entries);
      } catch (ZipException notAJar) {
        // It is compared like any other file.
      }
    }
    return role == Role.DATA_FILE || role == Role.LIBRARY
        ? FileDigests.ofData(path)
        : FileDigests.ofCode(path);
  }

  /** Reads a watched file again. Returns nothing if it is no regular file any more. */
  Optional<Source> again() {
    return Optional.ofNullable(file)
        .flatMap(it -> ofFile(role, name, it.path, it.mayBeWritten))
        .filter(now -> now.file != null);
  }

  /** Returns whether this source stands for all entries of a class path together. */
  boolean isWholeClassPath() {
    return name.equals(HANDLER_CLASS_PATH) || name.equals(PROGRAM_CLASS_PATH);
  }

  /** Returns the digest that depends on nothing but the content. */
  String content() {
    return digest.substring(digest.lastIndexOf('/') + 1);
  }
}
