package io.gleaner.settings;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the files that an item may read, so that its output does not silently take their place: its
 * declared inputs, and the item or its used cells. An input with the same pattern as the output is
 * edited in place, and is left out. Thread-safe.
 */
public final class ItemInputs {
  /** One placeholder without a modifier, such as {@code {}} or {@code {file}}. */
  private static final Pattern WHOLE_VALUE = Pattern.compile("\\{(?:[^{}]*[^{}./#])?}");

  private static final int MAX_PATH_BYTES = 4096;

  private final boolean columns;
  private final boolean editsInPlace;
  private final UsedCells cells;
  private final ItemFiles declared;

  /** The output's pattern if it is the item or one of its cells, and otherwise empty. */
  private final String editedValue;

  /** Reads the patterns in valid settings that have an output. */
  public ItemInputs(HandlerSettings handler, List<Bytes> command) {
    this(handler, new UsedCells(handler, command));
  }

  /** Reads the patterns in valid settings that have an output, given the cells in use. */
  public ItemInputs(HandlerSettings handler, UsedCells cells) {
    String output = plain(Objects.requireNonNull(handler.output()).file());
    this.columns = handler.columns();
    this.cells = cells;
    this.declared = new ItemFiles(handler, input -> !plain(input).equals(output));
    this.editedValue = WHOLE_VALUE.matcher(output).matches() ? output : "";
    // A cell that is only the output's name, as in --output {to}, says nothing about an input.
    this.editsInPlace =
        output.equals("{}")
            || Stream.concat(
                    handler.get(JobSettings.WHEN_NEWER).stream(),
                    handler.get(JobSettings.SEND_INPUT).stream())
                .map(ItemInputs::plain)
                .anyMatch(output::equals);
  }

  /**
   * Returns the text from which {@link #parse} makes a finder, for settings that have an output.
   */
  public static String format(HandlerSettings handler) {
    return Stream.of(
            List.of(
                String.valueOf(handler.columns()), Objects.requireNonNull(handler.output()).file()),
            handler.get(JobSettings.WHEN_NEWER),
            handler.send().pickled() ? List.<String>of() : handler.get(JobSettings.SEND_INPUT))
        .flatMap(List::stream)
        .collect(Collectors.joining("\0"));
  }

  /**
   * Returns a finder for a process that does not know the command, and so takes every cell for a
   * used one. It is empty if the text is not from {@link #format}.
   */
  public static Optional<ItemInputs> parse(String text) {
    List<String> parts = List.of(text.split("\0", -1));
    if (parts.size() < 2) {
      return Optional.empty();
    }
    Settings settings =
        Settings.NONE
            .with(JobSettings.COLUMNS, Boolean.valueOf(parts.get(0)))
            .with(JobSettings.OUTPUT, parts.get(1))
            .with(JobSettings.WHEN_NEWER, parts.subList(2, parts.size()));
    return Optional.of(new ItemInputs(new HandlerSettings(settings), List.of()));
  }

  /** Returns whether the output is the item itself or a declared input. */
  public boolean editsInPlace() {
    return editsInPlace;
  }

  /** Returns the cells on which an item's result depends. */
  public UsedCells cells() {
    return cells;
  }

  /** Returns the names that may be inputs of an item, without looking at any file. */
  public List<Bytes> names(WorkItem item) {
    List<Bytes> names = new ArrayList<>(declared.inputs(item));
    if (columns) {
      names.addAll(cells.valuesApartFrom(editedValue, item.body()));
    } else if (editedValue.isEmpty()) {
      names.add(item.body());
    }
    names.removeIf(name -> !mayBePath(name));
    return names;
  }

  /** Returns whether a file can have this name. */
  public static boolean mayBePath(Bytes name) {
    return name.size() > 0 && name.size() < MAX_PATH_BYTES && name.latin1().indexOf('\0') < 0;
  }

  private static String plain(String pattern) {
    return pattern.replaceFirst("^(\\./)+", "");
  }

  /**
   * Returns the existing inputs of an item without links in their folders. An input that is a link
   * comes with its target.
   */
  public List<Path> of(WorkItem item) {
    List<Path> found = new ArrayList<>();
    for (Bytes name : names(item)) {
      try {
        found.add(RawPath.of(name).toRealPath());
        found.add(placeOf(RawPath.of(name)));
      } catch (IOException e) {
        // The value names no file.
      }
    }
    return found;
  }

  /**
   * Returns where a path's own entry is: links among its folders are resolved, but not its last
   * name.
   */
  public static Path placeOf(Path path) throws IOException {
    Path folder = path.getParent();
    return folder == null ? path : folder.toRealPath().resolve(path.getFileName()).normalize();
  }
}
