package io.gleaner.statefolder;

import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.HiddenFiles;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The list of the folders in which a Job's attempts may have left hidden files. It is kept in the
 * state folder, so that deleting the Job removes those files, also after a kill. It also has the
 * uids that mark them; a list of a release up to 0.3.0 begins without one. Thread-safe.
 */
public final class OutputFolders {
  /**
   * The file in the state folder. A NUL precedes each entry, so a torn entry harms no later one.
   */
  private static final String LIST = StateEntry.OUTPUT_FOLDERS.fileName();

  private static final String UID = "uid ";
  private static final String OLD_WORKERS = "old workers";

  private final StateFolder state;
  private final String uid;
  private @Nullable Set<Long> listed;

  /**
   * Creates the list of a Job without reading it yet. {@code uid} is that of the Job's current
   * version.
   */
  public OutputFolders(StateFolder state, String uid) {
    this.state = state;
    this.uid = uid;
  }

  /** Lists the folder of an output, unless it is listed already. */
  public void add(Path output) {
    addFolder(output.resolveSibling(""));
  }

  /** Lists a folder, unless it is listed already. */
  public synchronized void addFolder(Path folder) {
    append(Bytes.latin1(UID + uid));
    append(RawPath.name(folder));
  }

  /** Notes that a worker has named its files without a uid. */
  public synchronized void addOldWorkers() {
    append(Bytes.latin1(OLD_WORKERS));
  }

  private void append(Bytes entry) {
    if (listed == null) {
      Set<Long> stored = new HashSet<>();
      forEach(state, old -> stored.add(Fingerprint.of(Bytes.latin1(old))));
      listed = stored;
    }
    if (listed.add(Fingerprint.of(entry)) && state.exists()) {
      Path file = state.file(LIST);
      byte[] bytes = Bytes.latin1("\0" + entry.latin1()).array();
      try {
        DiskSpace.insist(
            file,
            () -> Files.write(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
      } catch (IOException e) {
        throw FileErrors.writing(file, e);
      }
    }
  }

  /** Returns what tells the hidden files of all versions of the Job from those of others. */
  public synchronized HiddenFiles hiddenFiles() {
    return hiddenFiles(state, Set.of(uid));
  }

  private static HiddenFiles hiddenFiles(StateFolder state, Set<String> known) {
    Set<String> uids = new HashSet<>();
    AtomicBoolean old = new AtomicBoolean();
    forEach(
        state,
        entry -> {
          if (entry.equals(OLD_WORKERS) || (entry.startsWith("/") && uids.isEmpty())) {
            old.set(true);
          } else if (entry.matches(UID + "[0-9a-f-]{36}")) {
            // The exact length tells a whole uid from a torn one, which other Jobs' names could
            // contain.
            uids.add(entry.substring(UID.length()));
          }
        });
    uids.addAll(known);
    return new HiddenFiles(state.job().value(), uids, old.get());
  }

  /** Removes the partial outputs of a Job, and what its failed attempts wrote. */
  static void removeHiddenFiles(StateFolder state) {
    HiddenFiles hidden = hiddenFiles(state, Set.of());
    forEach(
        state,
        entry -> {
          if (entry.startsWith("/")) {
            hidden.removeAttemptsBelow(RawPath.of(Bytes.latin1(entry)));
            hidden.removeFailuresBelow(RawPath.of(Bytes.latin1(entry)));
          }
        });
  }

  private static void forEach(StateFolder state, Consumer<String> action) {
    Path file = state.file(LIST);
    if (Files.exists(file)) {
      try (Scanner entries = new Scanner(file, StandardCharsets.ISO_8859_1)) {
        entries.useDelimiter("\0").tokens().forEach(action);
      } catch (IOException e) {
        throw FileErrors.reading(file, e);
      }
    }
  }
}
