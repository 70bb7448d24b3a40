package io.gleaner.settings;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.ItemNames;
import io.gleaner.item.Needs;
import io.gleaner.item.OneLine;
import io.gleaner.item.Size;
import io.gleaner.item.WorkItem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the resources and the time limit of each item from its columns. Instances are immutable.
 */
public final class ItemNeeds {
  private static final int MAX_MESSAGE_LENGTH = 300;
  private static final int MAX_QUOTE_LENGTH = 60;

  private final Settings settings;
  private final Limits constants;
  private final List<Source> sources = new ArrayList<>();
  private final @Nullable ItemValue duration;

  /**
   * What one item may use.
   *
   * @param timeout the time limit for one attempt, or null for none
   */
  public record Limits(Size size, @Nullable Duration timeout) {}

  private record Source(ItemSetting<?> target, ItemValue value, @Nullable String ifEmpty) {}

  ItemNeeds(HandlerSettings handler) {
    settings = handler.values();
    constants = limits(handler);
    for (ItemSetting<?> target : ItemSetting.ALL) {
      String text = settings.placeholder(target.setting());
      if (text != null) {
        sources.add(
            new Source(target, new ItemValue(text, handler.columns()), target.defaultIn(settings)));
      }
    }
    String expected = settings.getOrNull(JobSettings.ITEM_DURATION);
    duration = expected == null ? null : new ItemValue(expected, handler.columns());
  }

  /** Returns whether any resource or the time limit differs from item to item. */
  public boolean isPerItem() {
    return !sources.isEmpty();
  }

  /**
   * Returns what a worker must have to start the item. An item whose values cannot be read needs
   * nothing, so that any worker can take it and report its failure.
   */
  public Needs of(WorkItem item) {
    try {
      return new Needs(limitsOf(item).size(), expectedMillis(item));
    } catch (GleanerException e) {
      return Needs.NONE;
    }
  }

  private long expectedMillis(WorkItem item) {
    Bytes text = duration == null ? null : duration.of(item);
    try {
      return text == null ? 0 : Weight.parse(text.text()).millis();
    } catch (GleanerException e) {
      // The duration is only a hint, and the item still needs its resources.
      return 0;
    }
  }

  /**
   * Returns what the item may use, or throws a configuration error that names its row and column.
   */
  public Limits limitsOf(WorkItem item) {
    if (sources.isEmpty()) {
      return constants;
    }
    Settings own = settings;
    for (Source source : sources) {
      own = apply(source, item, own);
    }
    return limits(new HandlerSettings(own));
  }

  private static Settings apply(Source source, WorkItem item, Settings settings) {
    Bytes cell = source.value().quantityOf(item);
    String text = cell == null ? source.ifEmpty() : cell.text().strip();
    if (text == null) {
      throw unreadable(
          item,
          source,
          "%s Give a value for such items, as in --item-default %s=%s."
              .formatted(
                  source.value().hasColumns(item) ? "the cell is empty or NA." : noSuchColumn(item),
                  source.target().name(),
                  source.target().example()));
    }
    try {
      return source.target().apply(settings, text);
    } catch (GleanerException e) {
      throw unreadable(
          item, source, OneLine.of(String.valueOf(e.getMessage()), MAX_MESSAGE_LENGTH));
    }
  }

  /**
   * Reads the values of all items, and throws a configuration error that lists the unreadable ones.
   *
   * @param items returns one item after another, and then null
   * @param otherCell checks one more cell of an item, whose errors join the list
   * @return a warning for each column that no item has, because its name may be misspelled
   */
  public List<String> check(Supplier<@Nullable WorkItem> items, Consumer<WorkItem> otherCell) {
    BadCells bad = new BadCells();
    WorkItem next = items.get();
    List<Source> unseen = new ArrayList<>(next == null ? List.of() : sources);
    for (; next != null; next = items.get()) {
      WorkItem item = next;
      for (Source source : sources) {
        bad.check(() -> apply(source, item, settings));
      }
      bad.check(() -> otherCell.accept(item));
      unseen.removeIf(source -> source.value().hasColumns(item));
    }
    bad.throwIfAny();
    return unseen.stream()
        .map(source ->
            "no item has the column %s, so all get %s=%s."
                .formatted(source.value(), source.target().name(), source.ifEmpty()))
        .toList();
  }

  /**
   * Returns a warning for each column that the first item of a pipe lacks, and that has a default.
   */
  public List<String> checkFirst(Bytes item) {
    return sources.stream()
        .filter(
            source -> source.ifEmpty() != null && !source.value().hasColumns(new WorkItem(0, item)))
        .map(source ->
            "the first item has no column %s, so it gets %s=%s."
                .formatted(source.value(), source.target().name(), source.ifEmpty()))
        .toList();
  }

  private static Limits limits(HandlerSettings handler) {
    return new Limits(handler.resources().size(), handler.itemTimeout());
  }

  private static String noSuchColumn(WorkItem item) {
    List<String> names = Columns.of(item.body()).names();
    return names.isEmpty()
        ? "there is no such column."
        : "there is no such column, only "
            + OneLine.of(String.join(", ", names), MAX_MESSAGE_LENGTH)
            + ".";
  }

  private static GleanerException unreadable(WorkItem item, Source source, String problem) {
    return GleanerException.configuration(
        "%s cannot use %s in row %s (%s): %s"
            .formatted(
                source.target().setting().flag(),
                source.value(),
                item.number(),
                ItemNames.WITHOUT_KEY.name(item.body(), MAX_QUOTE_LENGTH),
                problem));
  }
}
