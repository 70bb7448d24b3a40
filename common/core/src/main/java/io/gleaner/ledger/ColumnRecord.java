package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import java.util.Collections;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells the workers that are started separately whether a Job's items have columns, and which. It
 * is the note of one of the Job's {@link ByteStreams}. A filler stores it before the first item.
 *
 * @param sample an item with the columns of the first one and dummy values, or null if the items
 *     have no columns or none has been read yet
 */
public record ColumnRecord(Kind kind, @Nullable Bytes sample) {
  /** The record of items that are taken whole. */
  public static final ColumnRecord NONE = new ColumnRecord(Kind.WHOLE, null);

  /** The name of the stream, which {@code submitted.lua} has too. */
  private static final String STREAM = "items/columns";

  /** What the items are made of. */
  public enum Kind {
    /** The items have no columns. */
    WHOLE,
    /** The items are JSON objects, as far as the first one shows. */
    OBJECTS,
    /** Each item is a row of a table, or a combination of values. */
    ROWS,
    /** Each item has several lines of the input. */
    BATCHES
  }

  /** Returns the record of a Job whose first item this is. */
  public ColumnRecord withColumnsOf(Bytes item) {
    Columns row = Columns.of(item);
    if (kind == Kind.OBJECTS && row.names().isEmpty()) {
      return NONE;
    }
    return new ColumnRecord(
        kind,
        new Columns(row.names(), Collections.nCopies(row.values().size(), Bytes.utf8("x"))).item());
  }

  /** Returns true if the items have columns that are not known yet. */
  public boolean awaitsFirstItem() {
    return kind != Kind.WHOLE && sample == null;
  }

  /** Replaces the Job's record with this one. */
  public CompletionStage<ByteStreams.State> storeIn(ByteStreams streams) {
    return streams.writeNote(STREAM, note());
  }

  /** Returns the text that the ledger stores. */
  public String note() {
    return sample == null ? kind.name() : kind + " " + sample.text();
  }

  /** Reads the Job's record, which is empty if there is none or its kind is unknown. */
  public static CompletionStage<Optional<ColumnRecord>> read(ByteStreams streams) {
    return streams.readNote(STREAM).thenApply(ColumnRecord::parse);
  }

  private static Optional<ColumnRecord> parse(String note) {
    String[] fields = note.split(" ", 2);
    return Stream.of(Kind.values())
        .filter(kind -> kind.name().equals(fields[0]))
        .findAny()
        .map(kind -> new ColumnRecord(kind, fields.length < 2 ? null : Bytes.utf8(fields[1])));
  }
}
