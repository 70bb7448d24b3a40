package io.gleaner.coordinator.spi;

import io.gleaner.config.SizeLimits;
import io.gleaner.coordinator.input.Cleaning;
import io.gleaner.coordinator.input.FileItemSource;
import io.gleaner.coordinator.input.InputNotices;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemCut;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.InputRule;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The items that a builder was given. */
public sealed interface Items {
  static Items of(Collection<?> values) {
    List<Bytes> copy = new ArrayList<>(values.size());
    try {
      values.forEach(value -> copy.add(convert(value, copy.size())));
    } catch (GleanerException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    return new Listed(copy);
  }

  static Items of(Stream<?> values) {
    return new Streamed(Objects.requireNonNull(values));
  }

  /** Converts the values to JSON at once, so that later changes of them have no effect. */
  static Items ofJson(Collection<?> values, JsonWriters json) {
    List<Bytes> texts = values.stream().map(json.withZones()).toList();
    Items items = of(texts);
    // A zone is written in brackets at the end of a string.
    boolean mayHaveZones = texts.stream().anyMatch(it -> it.text().contains("]\""));
    return new ListedJson(
        items, mayHaveZones ? of(values.stream().map(json.withoutZones()).toList()) : items);
  }

  static Items ofJson(Stream<?> values, JsonWriters json) {
    return new StreamedJson(Objects.requireNonNull(values), json);
  }

  static Items of(Path file, ItemFormat format) {
    return new FromFile(Objects.requireNonNull(file), format);
  }

  default ItemFormat format() {
    return ItemFormat.LINES;
  }

  /** Returns items that are produced only when they are read, and anew each time. */
  static Items supplied(Supplier<Items> producer) {
    return new Supplied(producer);
  }

  /** Returns the items for a Job that reads them at once, and only once. */
  default Items produced() {
    return this;
  }

  /** Returns whether {@link #read} may be called more than once. */
  default boolean canReadAgain() {
    return preview().isPresent();
  }

  /** Closes a stream, whether or not it has been read. */
  default void release() {}

  /** Returns the rule by which a new Job reads these items. */
  default InputRule wantedRule() {
    return InputRule.forNewJob(/* cleaned= */ true, 0);
  }

  /** Returns the items if they can be read without consuming the input. */
  default Optional<ItemSource> preview() {
    return Optional.empty();
  }

  /** Returns the items of a collection, as a new Job gets them. */
  default Optional<List<Bytes>> inMemory() {
    return Optional.empty();
  }

  /** Returns the first item, if there is one and it can be read without consuming the input. */
  default Optional<Bytes> first() {
    return preview()
        .flatMap(source -> {
          try (ItemCursor cursor = source.items()) {
            return Optional.ofNullable(cursor.next()).map(WorkItem::body);
          }
        });
  }

  /** Opens the items for filling. The caller closes the source. */
  ItemSource open(Path spool, InputRule rule, Notices notices);

  /** Opens the items for a single pass. */
  ItemCursor read(InputRule rule, Notices notices);

  private static Bytes convert(@Nullable Object value, long index) {
    if (value == null) {
      throw GleanerException.configuration("The item at index %s is null.".formatted(index));
    }
    Bytes item =
        switch (value) {
          case byte[] bytes -> Bytes.wrap(bytes.clone());
          case Bytes bytes -> bytes;
          case String text -> Bytes.utf8(text);
          default -> Bytes.utf8(ownText(value, index));
        };
    if (item.size() > SizeLimits.MAX_ITEM_BYTES) {
      throw GleanerException.configuration(
          "The item at index %s is larger than 8 MiB: write it to a file, and use the file's name as the item."
              .formatted(index));
    }
    return item;
  }

  private static String ownText(Object value, long index) {
    String text = value.toString();
    if (text.contains("@") && text.startsWith(value.getClass().getName() + "@")) {
      throw GleanerException.configuration(
          "The item at index %s has the type %s, whose toString() does not give its content. To send such objects, call jsonItems() instead of items()."
              .formatted(index, value.getClass().getTypeName()));
    }
    return text;
  }

  private static ItemCursor cursor(Iterator<?> values, Runnable closing) {
    return new ItemCursor() {
      private long index;

      @Override
      public @Nullable WorkItem next() {
        try {
          if (!values.hasNext()) {
            return null;
          }
          Bytes body = convert(values.next(), index);
          return new WorkItem(index++, body);
        } catch (Error e) {
          // The stream is the caller's code, and the run's threads expect only exceptions from it.
          throw GleanerException.permanent(
              "The item at index %s cannot be produced: %s.".formatted(index, e), e);
        }
      }

      @Override
      public void close() {
        closing.run();
      }
    };
  }

  /** Items that are held in memory. */
  record Listed(List<Bytes> values) implements Items, ItemSource {
    @Override
    public Optional<List<Bytes>> inMemory() {
      return Optional.of(values);
    }

    @Override
    public Optional<ItemSource> preview() {
      return Optional.of(this);
    }

    @Override
    public ItemSource open(Path spool, InputRule rule, Notices notices) {
      return this;
    }

    @Override
    public ItemCursor read(InputRule rule, Notices notices) {
      return items();
    }

    @Override
    public ItemCursor items() {
      return cursor(values.iterator(), () -> {});
    }

    @Override
    public OptionalLong total() {
      return OptionalLong.of(values.size());
    }
  }

  /** Items that can be read only once, and are therefore copied to the Job's folder. */
  record Streamed(Stream<?> values) implements Items {
    @Override
    public void release() {
      values.close();
    }

    @Override
    public ItemSource open(Path spool, InputRule rule, Notices notices) {
      return new Spool(spool).record(read(rule, notices));
    }

    @Override
    public ItemCursor read(InputRule rule, Notices notices) {
      return cursor(values.iterator(), values::close);
    }
  }

  /**
   * Objects that are written as JSON. A Job recognizes its items by their bytes, so one that 0.6.0
   * began gets them without time zones, as it did then.
   */
  sealed interface AsJson extends Items {
    /** Returns the texts for a Job with this rule. */
    Items texts(InputRule rule);

    @Override
    default InputRule wantedRule() {
      return Items.super.wantedRule().withZones();
    }

    @Override
    default ItemSource open(Path spool, InputRule rule, Notices notices) {
      return texts(rule).open(spool, rule, notices);
    }

    @Override
    default ItemCursor read(InputRule rule, Notices notices) {
      return texts(rule).read(rule, notices);
    }
  }

  /** JSON items that are held in memory. */
  record ListedJson(Items withZones, Items withoutZones) implements AsJson {
    @Override
    public Items texts(InputRule rule) {
      return rule.zones() ? withZones : withoutZones;
    }

    @Override
    public Optional<ItemSource> preview() {
      return withZones.preview();
    }

    @Override
    public Optional<List<Bytes>> inMemory() {
      return withZones.inMemory();
    }
  }

  /** The items of a stream that the caller's code opens on demand. */
  record Supplied(Supplier<Items> producer) implements Items {
    @Override
    public Items produced() {
      return producer.get();
    }

    @Override
    public boolean canReadAgain() {
      return true;
    }

    @Override
    public ItemSource open(Path spool, InputRule rule, Notices notices) {
      return produced().open(spool, rule, notices);
    }

    /** Only a new Job reads such items without having produced them first. */
    @Override
    public ItemCursor read(InputRule rule, Notices notices) {
      Items items = produced();
      try {
        return items.read(items.wantedRule(), notices);
      } catch (RuntimeException e) {
        items.release();
        throw e;
      }
    }
  }

  /** JSON items that can be read only once. */
  record StreamedJson(Stream<?> values, JsonWriters json) implements AsJson {
    @Override
    public void release() {
      values.close();
    }

    @Override
    public Items texts(InputRule rule) {
      return new Streamed(values.map(rule.zones() ? json.withZones() : json.withoutZones()));
    }
  }

  /** The lines or rows of a file. */
  record FromFile(Path file, ItemFormat format) implements Items {
    @Override
    public Optional<ItemSource> preview() {
      return FileItemSource.canReadAgain(file)
          ? Optional.of(FileItemSource.open(file, cut(wantedRule(), new InputNotices())))
          : Optional.empty();
    }

    private ItemCut cut(InputRule rule, InputNotices notices) {
      return new ItemCut(format, SizeLimits.MAX_ITEM_BYTES).with(Cleaning.of(rule, notices));
    }

    @Override
    public ItemSource open(Path spool, InputRule rule, Notices notices) {
      return FileItemSource.canReadAgain(file)
          ? FileItemSource.open(file, cutBy(rule, notices))
          : new Spool(spool).record(read(rule, notices));
    }

    @Override
    public ItemCursor read(InputRule rule, Notices notices) {
      return cutBy(rule, notices).read(FileItemSource.stream(file), file.toString(), first -> {});
    }

    private ItemCut cutBy(InputRule rule, Notices notices) {
      InputNotices cleaned = new InputNotices("items(Collection)");
      cleaned.deliverTo(notices::say);
      return cut(rule, cleaned);
    }
  }

  /**
   * Writes an object as JSON, with or without the zones of its times. See {@link InputRule#zones}.
   */
  record JsonWriters(Function<Object, Bytes> withZones, Function<Object, Bytes> withoutZones) {}
}
