package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.plan.FingerprintIndex;
import io.gleaner.coordinator.plan.ItemRecord;
import io.gleaner.coordinator.plan.LongColumn;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.disk.AppendChannel;
import io.gleaner.item.Fingerprint;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The content of a {@link StampJournal} in memory. */
final class Stamps {
  /** The entries of an item form a chain, which ends at the unused row 0. */
  private final LongColumn firstEntries = new LongColumn();

  private final LongColumn nextEntries = new LongColumn();
  private final LongColumn subjects = new LongColumn();
  private final LongColumn values = new LongColumn();
  private final FingerprintIndex ownFiles = new FingerprintIndex();
  private final List<Entry> added = new ArrayList<>();
  private int entries;
  private boolean watchesNamedFiles;
  private @Nullable FingerprintIndex allEntries;
  private @Nullable FingerprintIndex sharedSubjects;

  private record Entry(int index, long subject, long value) {}

  static Stamps read(StampJournal journal) {
    return read(journal, index -> true);
  }

  /** Reads the Job's own files, and the entries of some items. */
  static Stamps read(StampJournal journal, IntPredicate wanted) {
    Stamps stamps = new Stamps();
    journal.read((index, subject, value) -> {
      if (subject == StampJournal.OWN_FILE) {
        stamps.ownFiles.add(value, 0);
      } else if (subject == StampJournal.WATCHES_NAMED_FILES) {
        stamps.watchesNamedFiles = true;
      } else if (wanted.test(index)
          && (subject != StampJournal.OUTPUT || !stamps.has(index, subject))) {
        // After a kill an output is stamped again, and may have been edited in between.
        stamps.put(index, subject, value);
      }
    });
    return stamps;
  }

  /** Returns a value, or {@link ItemRecord#UNKNOWN}. */
  long get(int index, long subject) {
    return values.get(find(index, subject));
  }

  boolean has(int index, long subject) {
    return get(index, subject) != ItemRecord.UNKNOWN;
  }

  /** Returns whether 0.7.0 has doubted the attempt that began then, and nobody has accepted it. */
  boolean doubts(int index, long startedAt) {
    return has(index, StampJournal.FAILED_PIPE)
        && get(index, StampJournal.FAILED_PIPE) == startedAt
        && get(index, StampJournal.ACCEPTED_PIPE) != startedAt;
  }

  /** Returns whether any item had this entry when this method was first called. */
  boolean anyHas(long subject, long value) {
    if (allEntries == null) {
      allEntries = new FingerprintIndex();
      for (int entry = 1; entry <= entries; entry++) {
        allEntries.add(Fingerprint.add(subjects.get(entry), values.get(entry)), 0);
      }
    }
    return allEntries.peek(Fingerprint.add(subject, value)) != FingerprintIndex.ABSENT;
  }

  /** Returns whether several items had this subject when this method was first called. */
  boolean severalHave(long subject) {
    if (sharedSubjects == null) {
      FingerprintIndex seen = new FingerprintIndex();
      sharedSubjects = new FingerprintIndex();
      for (int entry = 1; entry <= entries; entry++) {
        long each = subjects.get(entry);
        (seen.peek(each) == FingerprintIndex.ABSENT ? seen : sharedSubjects).add(each, 0);
      }
    }
    return sharedSubjects.peek(subject) != FingerprintIndex.ABSENT;
  }

  /** Returns whether the journal has the entry {@link StampJournal#WATCHES_NAMED_FILES}. */
  boolean watchesNamedFiles() {
    return watchesNamedFiles;
  }

  void put(int index, long subject, long value) {
    int entry = find(index, subject);
    if (entry == 0) {
      entry = ++entries;
      subjects.set(entry, subject);
      nextEntries.set(entry, firstEntries.get(index));
      firstEntries.set(index, entry);
    }
    values.set(entry, value);
  }

  /** Puts an entry that {@link #saveAdded} also writes. */
  void add(int index, long subject, long value) {
    if (get(index, subject) != value) {
      put(index, subject, value);
      added.add(new Entry(index, subject, value));
    }
  }

  /** Appends the entries that were added to a journal. */
  void saveAdded(StampJournal journal) {
    try (StampJournal.Appender appender = journal.appender()) {
      added.forEach(entry -> appender.add(entry.index, entry.subject, entry.value));
    }
  }

  private int find(int index, long subject) {
    int entry = (int) firstEntries.get(index);
    while (entry != 0 && subjects.get(entry) != subject) {
      entry = (int) nextEntries.get(entry);
    }
    return entry;
  }

  /** Returns the paths that the Job is known to write. */
  FingerprintIndex ownFiles() {
    return ownFiles;
  }

  /** Writes an item's entries to another journal, under its index there. */
  void copy(int index, AppendChannel journal, long newIndex) {
    for (int entry = (int) firstEntries.get(index);
        entry != 0;
        entry = (int) nextEntries.get(entry)) {
      long subject = subjects.get(entry);
      if (subject != StampJournal.FAILED_PIPE && subject != StampJournal.ACCEPTED_PIPE) {
        journal.append(StampJournal.entry(newIndex, subject, values.get(entry)));
      }
    }
  }
}
