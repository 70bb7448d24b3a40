package io.gleaner.worker.handler.container;

import io.gleaner.command.Code;
import io.gleaner.command.CommandReading;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.placeholder.TextTemplate;
import io.gleaner.process.Scripts;
import io.gleaner.settings.HandlerSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Gives a container the paths that its command and the command's scripts name. Thread-safe. */
record CommandPaths(HandlerSettings settings, CommandReading reading, Path workingFolder) {
  /**
   * Adds the paths that are the same for all items. Those in a script that is only guessed to be
   * loaded count as little as those that a Python function holds.
   */
  void addCommon(Mounts mounts) {
    addFixed(reading, mounts);
  }

  private static void addFixed(CommandReading reading, Mounts mounts) {
    for (Code code : reading.code()) {
      boolean isGuess = code.origin() == Code.Origin.GUESSED;
      code.paths().forEach(isGuess ? mounts::addIncidental : mounts::addUndeclared);
    }
  }

  /** Adds the paths with placeholders. Any of them may be a script, and so may the item itself. */
  void addOfItem(ReplacementValues item, Mounts mounts) {
    List<Bytes> names = namesOf(item);
    names.forEach(mounts::addUndeclared);
    Stream<Bytes> values =
        valuesOf(item.item()).stream().map(CommandReading::possiblePaths).flatMap(List::stream);
    Stream.concat(names.stream(), values)
        .map(name -> RawPath.of(workingFolder, name))
        .distinct()
        .filter(Scripts::isScript)
        .map(script -> List.of(RawPath.name(script)))
        .map(command -> CommandReading.of(settings, command, System.getenv(), workingFolder))
        .forEach(script -> addFixed(script, mounts));
  }

  private List<Bytes> namesOf(ReplacementValues item) {
    return reading.code().stream()
        .flatMap(code -> code.pathsOfItems().stream())
        .flatMap(template -> expand(template, item))
        .map(CommandReading::possiblePaths)
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  private Stream<Bytes> expand(String template, ReplacementValues item) {
    try {
      return Stream.of(
          new TextTemplate(Bytes.utf8(template), settings.columns(), null).expand(item));
    } catch (GleanerException lacksColumn) {
      return Stream.empty();
    }
  }

  /** Returns an item's cells, or the item itself. */
  List<Bytes> valuesOf(Bytes item) {
    return settings.columns() ? Columns.of(item).values() : List.of(item);
  }
}
