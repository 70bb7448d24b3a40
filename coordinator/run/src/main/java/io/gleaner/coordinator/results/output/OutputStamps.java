package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.plan.ItemRecord;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.disk.FileStamp;
import java.nio.file.Path;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Records which version of its output file each item has written. Indexes are those of the ledger.
 *
 * @param journal is null for a Job that keeps no records
 * @param acceptsLosses whether an output that has been deleted is only recorded as not written
 */
public record OutputStamps(
    @Nullable StampJournal journal, ItemNumbering numbering, boolean acceptsLosses) {
  /** Records nothing. */
  public static final OutputStamps NONE = new OutputStamps(null, ItemNumbering.SAME, false);

  /** Records an output that is now in place, and the other paths that were written with it. */
  public void placed(long index, Path output, Collection<Path> others) {
    if (journal != null) {
      FileStamp stamp = FileStamp.of(output);
      journal.add(
          numbering.toLog(index),
          StampJournal.OUTPUT,
          stamp == null ? ItemRecord.NOT_WRITTEN : stamp.version());
      for (Path other : others) {
        journal.add(0, StampJournal.OWN_FILE, StampJournal.fingerprint(other));
      }
    }
  }

  /** Records that an item is done, but that whatever has the name of its output is not its work. */
  public void notWritten(long index) {
    if (journal != null) {
      journal.add(numbering.toLog(index), StampJournal.OUTPUT, ItemRecord.NOT_WRITTEN);
    }
  }
}
