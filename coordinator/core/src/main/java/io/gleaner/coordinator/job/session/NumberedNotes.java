package io.gleaner.coordinator.job.session;

import io.gleaner.ledger.ByteStreams;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/** The notes on a Job whose names are a prefix and an index. */
public record NumberedNotes(JobSession session, String prefix) {
  private static final int PAGE = 100;

  /** Returns the notes that name the items of a Job which a user has given up. */
  public static NumberedNotes ofGivenUpItems(JobSession session) {
    return new NumberedNotes(session, "given-up/item/");
  }

  /** Creates or replaces the note with this index. */
  public void write(long index, String note) {
    session.writeNote(name(index), note);
  }

  /** Removes the note with this index, if there is one. */
  public void remove(long index) {
    session.calls().streams(it -> it.remove(name(index)));
  }

  /** Returns the indexes that have a note. */
  public BitSet indexes() {
    BitSet indexes = new BitSet();
    all().forEach(note -> indexes.set(indexIn(note)));
    return indexes;
  }

  /** Returns the notes in the order of their indexes. */
  public List<ByteStreams.State> all() {
    List<ByteStreams.State> notes = new ArrayList<>();
    while (true) {
      String after = notes.isEmpty() ? "" : notes.getLast().name();
      List<ByteStreams.State> page = session.calls().streams(it -> it.list(prefix, after, PAGE));
      notes.addAll(page);
      if (page.size() < PAGE) {
        return notes;
      }
    }
  }

  /** Returns the index of one of {@link #all}. */
  public static int indexIn(ByteStreams.State note) {
    return Integer.parseInt(note.name().substring(note.name().lastIndexOf('/') + 1));
  }

  /** The leading zeros keep the notes in the order of their indexes. */
  private String name(long index) {
    return prefix + String.format(Locale.ROOT, "%010d", index);
  }
}
