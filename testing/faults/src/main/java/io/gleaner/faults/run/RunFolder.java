package io.gleaner.faults.run;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The folder of one run, with its items, handler, journal, results, logs and state.
 *
 * @param shared the folder for the files that handlers use: {@code path} itself, or a folder that
 *     the SSH hosts can see
 */
record RunFolder(Path path, Path shared) {
  /** The subfolder for the items' output files, which are named by the item's number. */
  static final String FILES = "files";

  private static final String HANDLER = "handler.sh";

  static RunFolder create(Path path, Path shared, List<Shape.Item> items) {
    try (InputStream script =
        Objects.requireNonNull(RunFolder.class.getResourceAsStream(HANDLER), HANDLER)) {
      Files.createDirectories(shared.resolve("pids"));
      Files.createDirectories(path.resolve("logs"));
      Files.write(shared.resolve(HANDLER), script.readAllBytes());
      Files.write(path.resolve("items"), items.stream().map(Shape.Item::line).toList());
      if (!shared.equals(path)) {
        // On the hosts, handlers run as another user.
        Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.setPosixFilePermissions(
            shared.resolve("pids"), PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.setPosixFilePermissions(
            Files.createFile(shared.resolve("journal")),
            PosixFilePermissions.fromString("rw-rw-rw-"));
      }
      return new RunFolder(path, shared);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot make the run's folder " + path, e);
    }
  }

  Path items() {
    return path.resolve("items");
  }

  /** Makes the handlers that always failed succeed from now on. */
  void mend() {
    try {
      Files.writeString(shared.resolve("mended"), "");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot mend the handlers in " + path, e);
    }
  }

  /** Sets whether every handler that starts on this host fails. */
  void setBroken(String host, boolean broken) {
    Path marker = shared.resolve("broken-" + host);
    try {
      if (broken) {
        Files.writeString(marker, "");
      } else {
        Files.delete(marker);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot change " + marker, e);
    }
  }

  Path results() {
    return path.resolve("results");
  }

  Path files() {
    return path.resolve(FILES);
  }

  Path journal() {
    return shared.resolve("journal");
  }

  Path state() {
    return path.resolve("state");
  }

  /** Returns the folder in which the coordinator keeps its workers' logs. */
  Path workerLogs(String job) {
    return state().resolve("gleaner").resolve("jobs").resolve(job).resolve("logs");
  }

  Path log(String process) {
    return path.resolve("logs").resolve(process);
  }

  /** Returns the command that runs for each item. */
  List<String> handler() {
    return List.of("/bin/sh", shared.resolve(HANDLER).toString(), shared.toString(), "{}");
  }

  /**
   * Copies the journal to the run's own folder, because the shared folder is deleted with the
   * hosts.
   */
  void keepJournal() {
    try {
      Files.copy(journal(), path.resolve("journal"), StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot keep the journal in " + path, e);
    }
  }

  void delete() {
    try (Stream<Path> files = Files.walk(path)) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(file -> file.delete());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete the run's folder " + path, e);
    }
  }
}
