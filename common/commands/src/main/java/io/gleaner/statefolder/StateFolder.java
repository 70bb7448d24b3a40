package io.gleaner.statefolder;

import io.gleaner.config.CheckpointFolder;
import io.gleaner.config.LocalWorkers;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.OwnFolder;
import io.gleaner.failure.GleanerException;
import io.gleaner.notation.JobName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The local folder in which a Job keeps the data that must outlive its coordinator: {@code
 * $XDG_STATE_HOME/gleaner/jobs/NAME}, by default under {@code ~/.local/state}. Only the owner can
 * access it, because it contains passwords and the user's items. Failures to create, write or
 * remove files are thrown as configuration errors.
 *
 * @param path the folder's absolute path, which need not exist yet
 */
public record StateFolder(JobName job, Path path) implements OwnFolder {
  private static final Set<PosixFilePermission> PRIVATE =
      PosixFilePermissions.fromString("rwx------");

  private static final String CLIENT_FILES = StateEntry.PYTHON.fileName();

  /**
   * Returns a Job's state folder as determined by XDG_STATE_HOME or HOME. Throws a configuration
   * error if neither is an absolute path.
   */
  public static StateFolder of(JobName job, Map<String, String> env) {
    return new StateFolder(job, root(env).resolve("jobs").resolve(job.value()));
  }

  /**
   * Returns the folder that holds all of Gleaner's local state, following the XDG Base Directory
   * specification. Throws a configuration error if neither XDG_STATE_HOME nor HOME is an absolute
   * path.
   */
  public static Path root(Map<String, String> env) {
    String set = env.getOrDefault("XDG_STATE_HOME", "");
    // The XDG specification says that a relative path must be ignored.
    if (set.startsWith("/")) {
      return Path.of(set, "gleaner");
    }
    String home = env.getOrDefault("HOME", "");
    GleanerException.refuseIf(
        !home.startsWith("/"),
        "No home folder is known: set HOME or XDG_STATE_HOME to an absolute path.");
    return Path.of(home, ".local/state/gleaner");
  }

  /** Returns the path of an entry in the state folder, without creating it. */
  public Path file(String name) {
    return path.resolve(name);
  }

  /**
   * Returns whether the folder exists, which means that the Job has been started on this machine.
   */
  public boolean exists() {
    return Files.isDirectory(path);
  }

  /**
   * Creates the folder if necessary, makes it accessible only to its owner, and checks that it is
   * writable.
   */
  public StateFolder create() {
    makePrivate(path);
    GleanerException.refuseIf(
        !Files.isWritable(path),
        "The state folder %s is not writable: fix its permissions, or set XDG_STATE_HOME."
            .formatted(path));
    return this;
  }

  /** Creates a subfolder that only its owner can access, and returns its path. */
  public Path createFolder(String name) {
    return makePrivate(file(name));
  }

  /** Reads a note, and tells one that is absent from one that is damaged. */
  public Note read(String name) {
    return NoteFiles.read(file(name));
  }

  /**
   * Returns the text of a note that may be lost without harm, without surrounding white space. It
   * is empty if the note is absent, damaged or blank.
   */
  public Optional<String> note(String name) {
    return read(name)
        .text()
        .map(String::strip)
        .filter(text -> !text.isEmpty() && text.indexOf('\0') < 0);
  }

  /** Returns the names of the folder's entries, or none if it does not exist. */
  public List<String> names() {
    try (Stream<Path> files = Files.list(path)) {
      return files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw FileErrors.reading(path, e);
    }
  }

  /** Returns the names that belong to the selected entries. */
  public List<String> names(Predicate<StateEntry> selected) {
    return names().stream()
        .filter(name -> StateEntry.of(name).filter(selected).isPresent())
        .toList();
  }

  /** Writes one note like {@link #write(Map)}. */
  public void write(String name, String content) {
    write(Map.of(name, content));
  }

  /**
   * Atomically replaces notes, by their names, with files that only their owner can access. Each is
   * as durable as its {@link StateEntry} declares. If the disk is full, this waits for space.
   */
  public void write(Map<String, String> notes) {
    requireNotReplaced();
    Path first = notes.keySet().stream().findFirst().map(this::file).orElse(path);
    try {
      DiskSpace.insist(first, () -> NoteFiles.write(path, notes));
    } catch (IOException e) {
      throw notWritable(first, e);
    }
  }

  /** Returns whether this process took the folder, and has lost it to another since. */
  public boolean isReplaced() {
    return FolderFence.excludesThisProcess(this);
  }

  /** Throws a permanent error if this process took the folder, and has lost it to another since. */
  public void requireNotReplaced() {
    if (isReplaced()) {
      throw GleanerException.permanent(FolderFence.explanation(this));
    }
  }

  /**
   * Deletes a file, or a subfolder with everything in it, if it exists. A process that was replaced
   * deletes nothing, because the file is its successor's.
   */
  public void delete(String name) {
    if (isReplaced()) {
      return;
    }
    try {
      own().child(name).delete();
    } catch (IOException e) {
      throw notWritable(file(name), e);
    }
  }

  /** Removes the state folder, everything in it, and the Job's checkpoints and partial outputs. */
  public void remove() {
    remove(() -> {});
  }

  /**
   * Removes the state folder while the caller still has files open in it, such as a lock file.
   *
   * @param closeFiles closes those files; it runs after the folder has been renamed, so other
   *     processes can no longer find it
   */
  public void remove(Runnable closeFiles) {
    if (!exists()) {
      closeFiles.run();
      return;
    }
    removeListedFiles();
    try {
      own().remove(closeFiles);
    } catch (IOException e) {
      throw notWritable(path, e);
    }
  }

  /** Returns whether the Python package has started the Job. */
  public boolean hasClientFiles() {
    return Files.exists(file(CLIENT_FILES));
  }

  /** Returns whether a Python Executor keeps results here, also of runs before the current Job. */
  public boolean remembersCalls() {
    return Files.exists(file(CLIENT_FILES).resolve("calls.sqlite"));
  }

  /** Returns whether the folder holds the Python package's files and nothing else. */
  public boolean hasOnlyClientFiles() {
    return names().equals(List.of(CLIENT_FILES));
  }

  /** Removes the checkpoints, the partial outputs, and all entries but the selected ones. */
  public void removeAllBut(Predicate<StateEntry> kept) {
    List<String> keptNames = names(kept);
    removeListedFiles();
    for (String name : names()) {
      try {
        if (!keptNames.contains(name)) {
          own().child(name).remove(() -> {});
        }
      } catch (IOException e) {
        throw notWritable(file(name), e);
      }
    }
  }

  private void removeListedFiles() {
    CheckpointList.read(this).forEach(CheckpointFolder::remove);
    OutputFolders.removeHiddenFiles(this);
  }

  private static Path makePrivate(Path folder) {
    try {
      if (!Files.isDirectory(folder)) {
        FileAttribute<?> ownerOnly = PosixFilePermissions.asFileAttribute(PRIVATE);
        DiskSpace.insist(folder, () -> Files.createDirectories(folder, ownerOnly));
      }
      if (!Files.getPosixFilePermissions(folder).equals(PRIVATE)) {
        Files.setPosixFilePermissions(folder, PRIVATE);
      }
      return folder;
    } catch (IOException e) {
      throw notWritable(folder, e);
    }
  }

  private static GleanerException notWritable(Path path, IOException cause) {
    return GleanerException.configuration(
        "Cannot write %s (%s): fix the permissions, or set XDG_STATE_HOME to a writable folder."
            .formatted(path, DiskSpace.reason(cause)));
  }

  /** Returns the records of the workers that the Job's runs have started on this machine. */
  public LocalWorkers localWorkers() {
    return new LocalWorkers(file(StateEntry.LOCAL_WORKERS.fileName()));
  }
}
