package io.gleaner.disk;

import io.gleaner.item.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The temporary file to which one attempt writes an item's output file until the attempt is known
 * to count. For the target {@code FOLDER/NAME}, its path is {@code
 * FOLDER/.gleaner.JOB.INDEX/UID.TOKEN/NAME}, without the uid for workers up to 0.3.0. It keeps the
 * target's name because many programs choose their output format by the extension, and it is on the
 * same file system so that an atomic rename can move it into place. It may also be a folder or a
 * link, and have other files beside it.
 */
public record PrivateFile(Path path) {
  static final String PREFIX = ".gleaner.";
  private static final int MAX_TRIES = 100;
  private static final Pattern TOKEN = Pattern.compile("(?:^|\\.)([0-9]{1,18})(?:\\.|$)");

  /** A token is a time in microseconds, and this one is after the year 5000. */
  private static final long AFTER_ALL_TOKENS = 100_000_000_000_000_000L;

  /**
   * Returns the temporary file for {@code target} that belongs to the attempt with the given item
   * index and fencing token.
   */
  public static PrivateFile of(Path target, String job, String uid, long index, long token) {
    Path itemFolder = target.resolveSibling(PREFIX + job + "." + index);
    return new PrivateFile(itemFolder.resolve(uid + "." + token).resolve(target.getFileName()));
  }

  /**
   * Returns the temporary file in which a collector stores what a worker has sent with the result
   * of this number. It counts as later than every attempt, so the removal of a failure's files
   * leaves it alone.
   */
  public static PrivateFile received(Path target, String job, String uid, long index, long result) {
    return of(target, job, uid, index, AFTER_ALL_TOKENS + result);
  }

  /**
   * Returns the temporary file at {@code path}, or empty if the path does not have the form of a
   * temporary file of this Job and item.
   */
  public static Optional<PrivateFile> at(Path path, String job, long index) {
    boolean ours =
        path.getNameCount() > 3
            && path.getName(path.getNameCount() - 3).toString().equals(PREFIX + job + "." + index);
    return ours ? Optional.of(new PrivateFile(path)) : Optional.empty();
  }

  /**
   * Returns whether a path leads through the temporary folder of an item, whatever its form below
   * that.
   */
  public static boolean isTemporary(Path path, String job, long index) {
    return StreamSupport.stream(path.spliterator(), false)
        .anyMatch(name -> name.toString().equals(PREFIX + job + "." + index));
  }

  /**
   * Returns whether a worker of a release up to 0.3.0 has named this file, and so without the Job's
   * uid.
   */
  public boolean lacksUid() {
    return String.valueOf(attemptFolder().getFileName()).matches("[0-9]+");
  }

  /** Returns whether an entry of the item's folder belongs to a later attempt than this file. */
  boolean precedes(Path entry) {
    return token(attemptFolder()) < token(entry);
  }

  /** Returns the fencing token in the name of an attempt's folder or note, or 0 if it has none. */
  private static long token(Path entry) {
    Matcher token = TOKEN.matcher(String.valueOf(entry.getFileName()));
    return token.find() ? Long.parseLong(token.group(1)) : 0;
  }

  /** Returns the final path to which this temporary file is moved. */
  public Path target() {
    return itemFolder().resolveSibling(path.getFileName());
  }

  /** Creates the parent folders of this temporary file. */
  public void makeFolders() throws IOException {
    for (int tries = 1; ; tries++) {
      try {
        Files.createDirectories(attemptFolder());
        return;
      } catch (NoSuchFileException e) {
        // Another attempt at the same item has just ended and removed the empty parent folder, so
        // try again.
        if (tries == MAX_TRIES) {
          throw e;
        }
      }
    }
  }

  /** Returns the files and folders that the attempt has written beside this one. */
  public List<Path> others() throws IOException {
    try (Stream<Path> inside = Files.list(attemptFolder())) {
      // NFS keeps a deleted file under such a name for as long as it is open.
      return inside
          .filter(
              each -> !each.equals(path) && !String.valueOf(each.getFileName()).startsWith(".nfs"))
          .sorted()
          .toList();
    }
  }

  /** Makes everything that the attempt has written durable. Links are not followed. */
  public void sync() throws IOException {
    try (Stream<Path> all = Files.walk(attemptFolder())) {
      for (Path each : all.skip(1).toList()) {
        if (Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS)) {
          BulkFile.syncFolder(each);
        } else if (Files.isRegularFile(each, LinkOption.NOFOLLOW_LINKS)) {
          try (FileChannel file = FileChannel.open(each, StandardOpenOption.READ)) {
            file.force(true);
          }
        }
      }
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Removes this attempt's temporary folder. The item's folder is removed too, unless another
   * attempt still uses it.
   */
  public void remove() {
    OwnPath.recorded(attemptFolder()).deleteQuietly();
    OwnPath.recorded(inputsNote()).deleteQuietly();
    OwnPath.deleteIfEmptyFolder(itemFolder());
  }

  /**
   * Tells the collector that these inputs of the item are at places which this attempt's files will
   * take.
   */
  public void noteInputs(List<Path> inputs) throws IOException {
    String names =
        inputs.stream()
            .map(input -> RawPath.name(input).latin1())
            .collect(Collectors.joining("\0"));
    Files.write(
        inputsNote(),
        Bytes.latin1(names).array(),
        StandardOpenOption.CREATE,
        StandardOpenOption.DSYNC);
  }

  /** Returns what {@link #noteInputs} was given, if it was called. */
  public List<Path> notedInputs() throws IOException {
    return Files.notExists(inputsNote())
        ? List.of()
        : Stream.of(Bytes.wrap(Files.readAllBytes(inputsNote())).latin1().split("\0", -1))
            .filter(name -> !name.isEmpty())
            .map(name -> RawPath.of(Bytes.latin1(name)))
            .toList();
  }

  private Path inputsNote() {
    return itemFolder().resolve(attemptFolder().getFileName() + ".inputs");
  }

  /**
   * Removes a folder that equals one of this attempt's. It is first renamed, so that no part of it
   * stays under its name.
   */
  public void discardEqual(Path folder) throws IOException {
    Path discarded = itemFolder().resolve(attemptFolder().getFileName() + "." + UUID.randomUUID());
    Files.move(folder, discarded, StandardCopyOption.ATOMIC_MOVE);
    OwnPath.recorded(discarded).deleteQuietly();
  }

  /** Returns something that the attempt has written. Throws for a path outside its folder. */
  public OwnPath written(Path inside) {
    return OwnPath.recorded(attemptFolder()).below(inside);
  }

  /**
   * Atomically moves something that the attempt has written to its place at or beside the output.
   * It replaces what is there, so the caller must have set aside whatever is still needed.
   */
  public void place(Path inside) throws IOException {
    Path to = itemFolder().resolveSibling(attemptFolder().relativize(written(inside).path()));
    Files.move(inside, to, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Returns the folder that holds this file, and remains after the file has been moved. */
  public Path attemptFolder() {
    return Objects.requireNonNull(path.getParent());
  }

  Path itemFolder() {
    return Objects.requireNonNull(attemptFolder().getParent());
  }
}
