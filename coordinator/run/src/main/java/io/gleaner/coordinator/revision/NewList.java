package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.coordinator.input.ItemDigest.HighWaterMark;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.plan.FingerprintIndex;
import io.gleaner.coordinator.plan.Identities;
import io.gleaner.coordinator.plan.Identity;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;

/**
 * A whole list, copied to a file so that it can be read several times, with the identities of its
 * items.
 */
public final class NewList implements AutoCloseable {
  private final Spool spool;
  private final Path file;
  private final Identities identities = new Identities();
  private final FingerprintIndex outputs = new FingerprintIndex();
  private final ItemDigest digest = new ItemDigest();

  private NewList(Path file) {
    this.file = file;
    this.spool = new Spool(file);
  }

  /** Which items of a list may have one output. */
  public enum SharedOutputs {
    /** A refresh has one record for each output. */
    NONE,
    OF_EQUAL_ITEMS,
    /** Messages cannot be taken out of their list, so the collector fails the later one. */
    ANY
  }

  /**
   * Reads a list to its end, and closes the cursor with the copy. Throws a configuration error if
   * its outputs clash.
   */
  public static NewList read(ItemCursor input, Path file, Work work, SharedOutputs shared) {
    NewList list = new NewList(file);
    try (ItemCursor items = list.spool.record(input).bufferedItems()) {
      for (WorkItem item = items.next(); item != null; item = items.next()) {
        list.add(item, work, shared);
      }
      if (shared != SharedOutputs.ANY) {
        OutputClashes.refuse(work, list);
      }
      return list;
    } catch (RuntimeException e) {
      try (list) {
        throw e;
      }
    }
  }

  private void add(WorkItem item, Work work, SharedOutputs shared) {
    work.requireKey(item);
    Bytes name = work.files().output(item);
    long output = name == null ? 0 : StampJournal.fingerprint(name);
    if (name != null) {
      int other = outputs.peek(output);
      if (shared == SharedOutputs.NONE && other != FingerprintIndex.ABSENT) {
        throw GleanerException.configuration(
            "Both %s and %s have the output %s, so they could never be up to date together. Remove one, or put what tells them apart into the name of the output."
                .formatted(
                    work.names().describe(other, item(other).body()),
                    work.names().describe(item.index(), item.body()),
                    Explanation.shown(name)));
      }
      outputs.add(output, identities.size());
    }
    identities.add(work.identify(item, output));
    digest.add(item.body());
  }

  /** Returns the items from the first one. */
  public Iterator<WorkItem> items() {
    ItemCursor cursor = spool.bufferedItems();
    return new Iterator<>() {
      private int left = identities.size();

      @Override
      public boolean hasNext() {
        return left > 0;
      }

      @Override
      public WorkItem next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        left--;
        return Objects.requireNonNull(cursor.next());
      }
    };
  }

  ItemCursor cursor() {
    return spool.bufferedItems();
  }

  /** Returns the item at a position. This reads all items before it. */
  WorkItem item(int position) {
    Iterator<WorkItem> items = items();
    for (int skipped = 0; skipped < position; skipped++) {
      items.next();
    }
    return items.next();
  }

  /** Returns the length and the checksum of the list. */
  public HighWaterMark mark() {
    return digest.mark();
  }

  List<Identity> identities() {
    return identities;
  }

  FingerprintIndex outputs() {
    return outputs;
  }

  Path file() {
    return file;
  }

  @Override
  public void close() {
    spool.close();
  }
}
