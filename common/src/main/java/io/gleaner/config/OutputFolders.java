package io.gleaner.config;

import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FailedOutputs;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.PrivateFile;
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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The list of the folders in which a Job's attempts may have left hidden files. It is kept in the
 * state folder, so that deleting the Job removes those files, also after a kill. Thread-safe.
 */
public final class OutputFolders {
  /** The file in the state folder. A NUL precedes each path, so a torn entry harms no later one. */
  private static final String LIST = StateEntry.OUTPUT_FOLDERS.fileName();

  private final StateFolder state;
  private @Nullable Set<Long> listed;

  /** Creates the list of a Job without reading it yet. */
  public OutputFolders(StateFolder state) {
    this.state = state;
  }

  /** Lists the folder of an output, unless it is listed already. */
  public synchronized void add(Path output) {
    Bytes name = RawPath.name(output.resolveSibling(""));
    if (listed == null) {
      Set<Long> stored = new HashSet<>();
      forEach(folder -> stored.add(Fingerprint.of(folder)));
      listed = stored;
    }
    if (listed.add(Fingerprint.of(name)) && state.exists()) {
      Path file = state.file(LIST);
      byte[] entry = Bytes.latin1("\0" + name.latin1()).array();
      try {
        Path unused =
            DiskSpace.insist(
                file,
                () ->
                    Files.write(file, entry, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
      } catch (IOException e) {
        throw FileErrors.writing(file, e);
      }
    }
  }

  /** Removes the partial outputs of the Job, and what its failed attempts wrote. */
  void removeHiddenFiles() {
    forEach(
        name -> {
          PrivateFile.removeAll(RawPath.of(name), state.job().value());
          FailedOutputs.removeAll(RawPath.of(name), state.job().value());
        });
  }

  private void forEach(Consumer<Bytes> action) {
    Path file = state.file(LIST);
    if (Files.exists(file)) {
      try (Scanner names = new Scanner(file, StandardCharsets.ISO_8859_1)) {
        names
            .useDelimiter("\0")
            .tokens()
            .filter(name -> name.startsWith("/"))
            .map(Bytes::latin1)
            .forEach(action);
      } catch (IOException e) {
        throw FileErrors.reading(file, e);
      }
    }
  }
}
