package io.gleaner.coordinator.revision;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.plan.FingerprintIndex;
import io.gleaner.coordinator.plan.LongColumn;
import io.gleaner.coordinator.results.output.PathKeys;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.WorkItem;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemFiles;
import io.gleaner.settings.ItemInputs;
import io.gleaner.settings.UsedCells;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Refuses a list in which an item's output would replace the output or the input of another. Items
 * with the same used cells count as one.
 */
public final class OutputClashes {
  private final Supplier<ItemCursor> list;
  private final ItemFiles files;
  private final ItemInputs inputs;
  private final ItemNames names;
  private final PathKeys keys = new PathKeys();

  /** For each output, the index of the first item that has it. */
  private final FingerprintIndex outputs = new FingerprintIndex();

  private final LongColumn identities = new LongColumn();

  private OutputClashes(
      HandlerSettings handler, UsedCells cells, ItemNames names, Supplier<ItemCursor> list) {
    this.list = list;
    this.files = new ItemFiles(handler);
    this.inputs = new ItemInputs(handler, cells);
    this.names = names;
  }

  /** Throws a configuration error for the first clash in a list that can be read repeatedly. */
  public static void refuse(
      HandlerSettings handler, List<Bytes> command, Supplier<ItemCursor> list) {
    if (handler.output() != null) {
      new OutputClashes(handler, new UsedCells(handler, command), new ItemNames(List.of()), list)
          .check();
    }
  }

  /** Throws a configuration error for the first clash in the list of a refresh or an update. */
  public static void refuse(Work work, NewList list) {
    if (work.wantsOutput()) {
      new OutputClashes(work.handler(), work.cells(), work.names(), list::cursor).check();
    }
  }

  private void check() {
    forEachItem(this::addOutput);
    forEachItem(this::checkInputs);
  }

  private void addOutput(WorkItem item) {
    int index = Math.toIntExact(item.index());
    identities.set(index, inputs.cells().fingerprint(item.body()));
    Bytes name = files.output(item);
    if (name == null || !ItemInputs.mayBePath(name)) {
      return;
    }
    long key = keys.of(RawPath.of(name));
    int first = outputs.peek(key);
    if (first == FingerprintIndex.ABSENT) {
      outputs.add(key, index);
    } else if (identities.get(first) != identities.get(index)) {
      throw GleanerException.configuration(
          "Both %s and %s have the output %s, so one would replace the other. Put what tells them apart into the name of the output."
              .formatted(describe(first), describe(item), Explanation.shown(name)));
    }
  }

  private void checkInputs(WorkItem item) {
    for (Bytes name : inputs.names(item)) {
      Path path = RawPath.of(name);
      int writer = outputs.peek(keys.of(path));
      if (writer != FingerprintIndex.ABSENT
          && identities.get(writer) != identities.get(Math.toIntExact(item.index()))
          && Files.exists(path, NOFOLLOW_LINKS)) {
        throw GleanerException.configuration(
            "The output of %s would replace %s, which is the input of %s. Write the outputs to another folder, or leave one of these items out."
                .formatted(describe(writer), Explanation.shown(name), describe(item)));
      }
    }
  }

  private void forEachItem(Consumer<WorkItem> action) {
    try (ItemCursor items = list.get()) {
      items.watchedBy(action).drain();
    }
  }

  private String describe(int index) {
    try (ItemCursor items = list.get()) {
      WorkItem item = Objects.requireNonNull(items.next());
      while (item.index() < index) {
        item = Objects.requireNonNull(items.next());
      }
      return describe(item);
    }
  }

  private String describe(WorkItem item) {
    return names.describe(item.index(), item.body());
  }
}
