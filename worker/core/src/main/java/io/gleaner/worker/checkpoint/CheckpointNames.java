package io.gleaner.worker.checkpoint;

import io.gleaner.disk.FileStamp;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import io.gleaner.item.WorkItem;
import io.gleaner.platform.RawArguments;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemFiles;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.PythonHandler;
import io.gleaner.settings.Setting.Resuming;
import io.gleaner.settings.UsedCells;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Names a checkpoint after what it is made from: {@code CELLS.REST}, where the first fingerprint is
 * that of the item's used cells, and the second covers the command, the working folder and the
 * declared inputs. Names are stored, so every release must compute the same. Thread-safe.
 */
public final class CheckpointNames {
  private final HandlerSettings settings;
  private final UsedCells cells;
  private final ItemFiles files;
  private final String command;
  private final boolean numbered;
  private final String folder;
  private final InputVersions sent;

  /**
   * Creates the names for a command.
   *
   * @param folder identifies the working folder, in the same way on all workers of a run
   */
  public CheckpointNames(
      HandlerSettings settings, List<Bytes> command, String folder, InputVersions sent) {
    this.settings = settings;
    this.cells = new UsedCells(settings, command);
    this.files = new ItemFiles(settings);
    this.command = digest(settings, command);
    this.numbered =
        Stream.concat(command.stream().map(Bytes::text), settings.workerOptions().stream())
            .anyMatch(word -> word.contains("{#}"));
    this.folder = folder;
    this.sent = sent;
  }

  /** Returns the beginning that all names for this item's cells share. */
  String prefix(WorkItem item) {
    long used = cells.fingerprint(item.body());
    return Long.toHexString(numbered ? Fingerprint.add(used, item.index()) : used) + ".";
  }

  /**
   * Returns the name for an item's work with its inputs as they are now. Throws a configuration
   * error if the run has planned by an input that this worker cannot see.
   *
   * @param outputs a folder in which workers note the outputs that lie inside input folders
   */
  String of(WorkItem item, Path outputs, BooleanSupplier stopped) throws IOException {
    long rest = Fingerprint.add(Fingerprint.of(Bytes.utf8(command)), Bytes.utf8(folder));
    for (Bytes input : files.inputs(item)) {
      Optional<Long> version = sent.of(item, input, stopped);
      if (version.isEmpty()) {
        version = versionHere(item, RawPath.of(input), outputs);
      }
      GleanerException.refuseIf(
          version.isEmpty() && settings.get(JobSettings.PLANNED),
          "its worker cannot see the input %s, and so cannot tell whether a checkpoint was made from it; declare it with --send-input, or leave out --checkpoints"
              .formatted(input.text()));
      rest = Fingerprint.add(rest, version.orElse(0L));
    }
    return prefix(item) + Long.toHexString(rest);
  }

  private Optional<Long> versionHere(WorkItem item, Path input, Path outputs) throws IOException {
    Bytes output = files.output(item);
    Predicate<Path> isOutput = entry -> false;
    if (output != null
        && Files.isDirectory(input)
        && RawPath.of(output).normalize().startsWith(input.normalize())) {
      // No worker knows the whole list, so each notes its item's output before that can appear.
      Files.createDirectories(note(outputs, RawPath.of(output)));
      isOutput = entry -> Files.exists(note(outputs, entry));
    }
    return Optional.ofNullable(FileStamp.of(input, isOutput)).map(FileStamp::version);
  }

  private static Path note(Path outputs, Path output) {
    return outputs.resolve(Long.toHexString(Fingerprint.of(RawPath.name(output.normalize()))));
  }

  /** Returns the name that release 0.2.0 (2026-12-29) would give an item's checkpoint now. */
  String unidentified(WorkItem item) {
    List<Bytes> inputs = files.whenNewer(item);
    try {
      if (!inputs.isEmpty()) {
        Path file = RawPath.of(inputs.get(0));
        return command + "-" + Files.size(file) + "-" + Files.getLastModifiedTime(file).toMillis();
      }
    } catch (IOException e) {
      // That release left a missing input out of the name.
    }
    return command;
  }

  /** Returns a digest of the command and of the settings that need --new-command. */
  private static String digest(HandlerSettings settings, List<Bytes> command) {
    if (PythonHandler.isPickled(settings.handler())) {
      // The Python package compares its code itself, and names another handler in each run.
      return "python";
    }
    List<String> options = settings.workerOptions(it -> it.resuming() == Resuming.NEW_COMMAND);
    byte[] words =
        RawArguments.join(
            Stream.concat(options.stream().map(Bytes::utf8), command.stream()).toList());
    return Long.toHexString(UUID.nameUUIDFromBytes(words).getMostSignificantBits());
  }
}
