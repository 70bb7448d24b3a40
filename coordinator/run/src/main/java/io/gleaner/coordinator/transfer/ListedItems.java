package io.gleaner.coordinator.transfer;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.item.Bytes;
import io.gleaner.item.PickledItem;
import io.gleaner.item.WorkItem;
import io.gleaner.jvm.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An input that remembers a fingerprint of each item that has been read from it. This shows whether
 * an item that a worker names is really in the user's list. It takes eight bytes for each item. Of
 * pickled items it remembers the files instead, because workers ask for those. Thread-safe.
 */
final class ListedItems implements ItemSource {
  private static final int PAGE_SIZE = 1 << 14;

  /** Whether an item is in the list. */
  enum Listed {
    YES,
    NO,
    NOT_READ_YET
  }

  private final ItemSource input;
  private final MessageDigest digest;
  private final List<long[]> pages = new ArrayList<>();
  private final boolean pickled;
  private final Set<Bytes> files = new HashSet<>();
  private long count;
  private boolean ended;

  ListedItems(ItemSource input, boolean pickled) {
    this.pickled = pickled;
    this.input = input;
    this.digest = Sha256.newDigest();
  }

  /** Compares an item with the one that was first read at its index. */
  synchronized Listed contains(WorkItem item) {
    if (item.index() >= count) {
      return ended ? Listed.NO : Listed.NOT_READ_YET;
    }
    if (pickled) {
      return files.contains(item.body()) ? Listed.YES : Listed.NO;
    }
    long known = pages.get((int) (item.index() / PAGE_SIZE))[(int) (item.index() % PAGE_SIZE)];
    return known == fingerprint(item) ? Listed.YES : Listed.NO;
  }

  private synchronized void remember(@Nullable WorkItem item) {
    if (item == null) {
      ended = true;
    } else if (item.index() == count && pickled) {
      files.addAll(PickledItem.parse(item.body()).files());
      count++;
    } else if (item.index() == count) {
      if (count % PAGE_SIZE == 0) {
        pages.add(new long[PAGE_SIZE]);
      }
      pages.getLast()[(int) (count++ % PAGE_SIZE)] = fingerprint(item);
    }
  }

  private long fingerprint(WorkItem item) {
    return ByteBuffer.wrap(digest.digest(item.body().array())).getLong();
  }

  @Override
  public ItemCursor items() {
    ItemCursor cursor = input.items();
    return new ItemCursor() {
      @Override
      public @Nullable WorkItem next() {
        WorkItem item = cursor.next();
        remember(item);
        return item;
      }

      @Override
      public void close() {
        cursor.close();
      }
    };
  }

  @Override
  public OptionalLong total() {
    return input.total();
  }

  @Override
  public void sync() {
    input.sync();
  }

  @Override
  public void reject() {
    input.reject();
  }
}
