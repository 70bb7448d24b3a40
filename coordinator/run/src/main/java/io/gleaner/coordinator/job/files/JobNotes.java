package io.gleaner.coordinator.job.files;

import io.gleaner.statefolder.StateEntry;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Notes about what a Job's results are made from, which are synced together. */
public final class JobNotes {
  private final JobEntries entries;
  private final Map<StateEntry, String> notes = new EnumMap<>(StateEntry.class);

  JobNotes(JobEntries entries) {
    this.entries = entries;
  }

  void put(StateEntry entry, String text) {
    notes.put(entry, text);
  }

  /** Adds what {@link JobFiles#declaredInputs} returns. */
  public void putDeclaredInputs(List<String> templates) {
    put(StateEntry.INPUTS, String.join("\0", templates));
  }

  /** Durably writes the notes. */
  public void write() {
    entries.write(notes);
  }
}
