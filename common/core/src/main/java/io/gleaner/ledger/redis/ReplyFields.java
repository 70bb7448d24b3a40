package io.gleaner.ledger.redis;

import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Phase;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Reads the fields of a script's reply in order. */
final class ReplyFields {
  private final List<?> fields;
  private int at;

  ReplyFields(Object array) {
    fields = (List<?>) array;
  }

  boolean more() {
    return at < fields.size();
  }

  long number() {
    return (Long) fields.get(at++);
  }

  int integer() {
    return Math.toIntExact(number());
  }

  boolean flag() {
    return number() == 1;
  }

  byte[] blob() {
    return (byte[]) fields.get(at++);
  }

  String text() {
    return new String(blob(), StandardCharsets.UTF_8);
  }

  ReplyFields array() {
    return new ReplyFields(fields.get(at++));
  }

  /**
   * Calls {@code read} repeatedly until all remaining fields are consumed, and returns the values.
   */
  <T> List<T> all(Function<ReplyFields, T> read) {
    List<T> values = new ArrayList<>(fields.size() - at);
    while (more()) {
      values.add(read.apply(this));
    }
    return values;
  }

  JobView view() {
    ReplyFields view = array();
    // The view in a tombstone has no fields for draining and pausing.
    return new JobView(
        Phase.valueOf(view.text()),
        view.text(),
        view.flag(),
        view.flag(),
        view.number(),
        view.more() && view.flag(),
        view.more() && view.flag());
  }
}
