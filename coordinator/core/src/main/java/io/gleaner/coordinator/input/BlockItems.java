package io.gleaner.coordinator.input;

import io.gleaner.disk.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Cuts a stream into blocks of whole records. No byte is altered. */
final class BlockItems implements ItemCursor {
  private final ChunkedInput in;
  private final String name;
  private final BlockRule rule;
  private final ItemCut cut;
  private final ItemReader records;
  private boolean started;
  private byte[] header = {};

  /** A group of records that has been read but did not fit into the previous block. */
  private final ByteArrayOutputStream group = new ByteArrayOutputStream();

  /** Whether a delimiter has been read, whose second half begins the next record. */
  private boolean recordStarted;

  private long index;

  BlockItems(ChunkedInput in, String name, BlockRule rule, ItemCut cut) {
    this.in = in;
    this.name = name;
    this.rule = rule;
    this.cut = cut;
    Bytes delimiter = Bytes.latin1(rule.recordEnd().latin1() + rule.recordStart().latin1());
    this.records = new ItemReader(in, name, delimiter, cut.maxItemBytes());
  }

  @Override
  public @Nullable WorkItem next() {
    if (!started) {
      started = true;
      readLines(cut.cleaning().skipRows());
      header = readLines(rule.headerLines());
    }
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    block.writeBytes(header);
    int groups = 0;
    while (!isFull(block.size(), groups) && (group.size() > 0 || readGroup())) {
      if (groups > 0 && !hasRoomFor(block.size() + group.size())) {
        break;
      }
      block.writeBytes(group.toByteArray());
      group.reset();
      groups++;
      requireFit(block.size());
    }
    return groups == 0 ? null : new WorkItem(index++, Bytes.wrap(block.toByteArray()));
  }

  private boolean isFull(int size, int groups) {
    if (rule.groups() > 0) {
      return groups == rule.groups();
    }
    return size - header.length >= rule.bytes() + (rule.cutAfterSize() ? 1 : 0);
  }

  private boolean hasRoomFor(int size) {
    return rule.groups() > 0
        || (size <= cut.maxItemBytes()
            && (rule.cutAfterSize() || size - header.length <= rule.bytes()));
  }

  private boolean readGroup() {
    for (int count = 0; count < rule.groupSize(); ) {
      int before = group.size();
      Bytes content = records.next();
      if (recordStarted) {
        group.writeBytes(rule.recordStart().array());
      }
      recordStarted = content != null && records.wasDelimited();
      if (content == null) {
        break;
      }
      group.writeBytes(content.array());
      if (recordStarted) {
        group.writeBytes(rule.recordEnd().array());
      }
      requireFit(group.size());
      // A record start at the very beginning does not end a record.
      count += group.size() > before ? 1 : 0;
    }
    return group.size() > 0;
  }

  private byte[] readLines(int count) {
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    try {
      for (int left = count; left > 0; ) {
        int next = in.read();
        if (next < 0) {
          break;
        }
        lines.write(next);
        requireFit(lines.size());
        left -= next == '\n' ? 1 : 0;
      }
    } catch (IOException e) {
      throw FileErrors.reading(name, e);
    }
    return lines.toByteArray();
  }

  private void requireFit(int size) {
    if (size > cut.maxItemBytes()) {
      throw GleanerException.configuration(
          "Block %s of %s has more than %s bytes, the limit for an item. Put fewer records into a block, or use --block."
              .formatted(index + 1, name, cut.maxItemBytes()));
    }
  }
}
