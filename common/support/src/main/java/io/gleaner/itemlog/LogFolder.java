package io.gleaner.itemlog;

import io.gleaner.disk.AttemptFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The folder that holds the logs of a Job's attempts.
 *
 * <p>Each writer appends to one <em>journal</em> of its own, which holds the head of every stream
 * and the ending of every attempt. Only a stream that outgrows its head gets a folder below {@code
 * tails}, with the two most recent <em>segments</em> of the rest.
 */
public record LogFolder(AttemptFolder attempts) {
  private static final String KIND = "logs";

  /** Returns the folder's path. It exists only once something has been logged. */
  public Path path() {
    return attempts.path().resolve(KIND);
  }

  /** Creates the folder if necessary. Fails if the Job's state folder is gone. */
  void create() throws IOException {
    attempts.create(KIND);
  }

  Path journal(String name) {
    return path().resolve(name + ".journal");
  }

  /** Returns the journals, ordered by name. */
  List<Path> journals() throws IOException {
    return list(path()).stream().filter(file -> file.toString().endsWith(".journal")).toList();
  }

  Path tails() {
    return path().resolve("tails");
  }

  Path tail(LoggedAttempt attempt, LogStream stream) {
    String name = attempt.index() + "-" + attempt.token() + "-" + stream;
    return tails().resolve(name.toLowerCase(Locale.ROOT));
  }

  /** Returns a number as a file name that sorts in numerical order. */
  static String sortable(long number) {
    return String.format(Locale.ROOT, "%019d", number);
  }

  /** Returns the entries of a folder ordered by name, or none if it does not exist. */
  static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }
}
