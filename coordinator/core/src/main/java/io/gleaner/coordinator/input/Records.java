package io.gleaner.coordinator.input;

import io.gleaner.item.Bytes;
import java.util.List;
import java.util.ListIterator;
import org.jspecify.annotations.Nullable;

/** The lines, or otherwise delimited records, of an input. */
interface Records {
  /** Returns the next record, or null at the end. May wait for it. */
  @Nullable Bytes next();

  /** Returns the position in the input, from 1, of the record that was returned last. */
  long number();

  /** Returns records that are in memory. */
  static Records of(List<Bytes> values) {
    ListIterator<Bytes> iterator = values.listIterator();
    return new Records() {
      @Override
      public @Nullable Bytes next() {
        return iterator.hasNext() ? iterator.next() : null;
      }

      @Override
      public long number() {
        return iterator.nextIndex();
      }
    };
  }
}
