package io.gleaner.coordinator.revision;

import io.gleaner.command.CommandReading;
import io.gleaner.coordinator.input.KeyColumn;
import io.gleaner.coordinator.plan.Identity;
import io.gleaner.coordinator.plan.Policy;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.Fingerprint;
import io.gleaner.item.ItemNames;
import io.gleaner.item.WorkItem;
import io.gleaner.placeholder.PathTemplate;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemFiles;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.PythonHandler;
import io.gleaner.settings.UsedCells;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** What a Job does with each item, as far as that decides which results are still valid. */
public final class Work {
  private final HandlerSettings handler;
  private final UsedCells cells;
  private final ItemFiles files;
  private final NamedFiles named;
  private final List<KeyColumn> key;
  private final List<Path> destinations;
  private final boolean numbered;
  private final boolean hasInputsOfItems;
  private final boolean watchesNamedFiles;

  /**
   * Describes the work of a run. A fill has the default settings and no command.
   *
   * @param destinations the files to which the run itself writes, such as its table
   */
  public Work(
      HandlerSettings handler,
      List<Bytes> command,
      CommandReading reading,
      List<KeyColumn> key,
      List<Path> destinations) {
    this.handler = handler;
    this.cells = new UsedCells(handler, command);
    this.files = new ItemFiles(handler);
    this.named = new NamedFiles(handler, reading, cells, files);
    this.watchesNamedFiles = named.mayHaveInputs() && !PythonHandler.isPickled(handler.handler());
    this.hasInputsOfItems =
        inputTemplates().stream()
            .anyMatch(it -> new PathTemplate(it, handler.columns()).hasPlaceholder());
    this.key = key;
    this.destinations = destinations;
    this.numbered = handler.usesNumber(command);
  }

  /** Returns whether the command or a path uses the item's number. */
  public boolean isNumbered() {
    return numbered;
  }

  /** Returns whether outputs are compared with inputs by their times. */
  public boolean comparesTimes() {
    return wantsOutput() && handler.values().has(JobSettings.WHEN_NEWER);
  }

  /** Returns whether items have declared inputs. */
  public boolean hasInputs() {
    return files.hasInputs();
  }

  /** Returns whether a declared input differs from item to item. */
  boolean hasInputsOfItems() {
    return hasInputsOfItems;
  }

  /** Returns whether the command redirects its output to files that belong to items. */
  public boolean redirectsOutput() {
    return named.hasOutputs();
  }

  /** Returns whether items may name inputs that are not declared, which are then looked at. */
  public boolean watchesNamedFiles() {
    return watchesNamedFiles;
  }

  /** Returns whether items may have any file that is compared with their results. */
  boolean hasFiles() {
    return hasInputs() || wantsOutput() || watchesNamedFiles || redirectsOutput();
  }

  /** Returns the declared inputs, with their placeholders. */
  public List<String> inputTemplates() {
    return Stream.of(JobSettings.WHEN_NEWER, JobSettings.SEND_INPUT)
        .flatMap(setting -> handler.get(setting).stream())
        .distinct()
        .toList();
  }

  /** Returns the settings of the workers. */
  public HandlerSettings handler() {
    return handler;
  }

  /** Returns the policy of {@code --refresh}, with the positions of the items to redo. */
  Policy refreshing(IntPredicate redo) {
    return new Policy(Policy.Kind.REFRESH, true, comparesTimes(), redo);
  }

  /** Returns the policy of every run without {@code --refresh}. */
  Policy updating() {
    return new Policy(
        key.isEmpty() ? Policy.Kind.UPDATE : Policy.Kind.UPDATE_BY_KEY,
        handler.get(JobSettings.PLANNED),
        comparesTimes(),
        position -> false);
  }

  /** Returns whether each item has a declared output. */
  public boolean wantsOutput() {
    return handler.values().has(JobSettings.OUTPUT);
  }

  ItemFiles files() {
    return files;
  }

  NamedFiles namedFiles() {
    return named;
  }

  UsedCells cells() {
    return cells;
  }

  List<Path> destinations() {
    return destinations;
  }

  ItemNames names() {
    return new ItemNames(key.stream().map(KeyColumn::name).toList());
  }

  /** Throws a configuration error if an item lacks a column of the key. */
  void requireKey(WorkItem item) {
    key.forEach(column -> column.require(item));
  }

  /** Identifies an item, given the fingerprint of its output's path or else 0. */
  Identity identify(WorkItem item, long output) {
    long whole = Fingerprint.of(item.body());
    return new Identity(
        numbered ? Fingerprint.add(whole, item.index()) : whole,
        cells.fingerprint(item.body()),
        name(item.body(), output));
  }

  private long name(Bytes item, long output) {
    if (key.isEmpty()) {
      return output != 0 || !handler.columns()
          ? output
          : Columns.of(item).values().stream().findFirst().map(Fingerprint::of).orElse(0L);
    }
    long name = Fingerprint.EMPTY;
    for (KeyColumn column : key) {
      name = Fingerprint.add(name, column.of(item).orElse(item));
    }
    return name;
  }
}
