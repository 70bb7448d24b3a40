package io.gleaner.coordinator.messages;

import java.util.BitSet;

/**
 * What the {@link LogLine.GivenUp} lines of a log add up to. A line counts only for the Jobs after
 * the one that it names, so that the list of a Job never changes. Not thread-safe.
 */
final class GivenUpHistory {
  private LogLine.GivenUp latest = new LogLine.GivenUp("", new BitSet());
  private BitSet beforeLatestJob = new BitSet();

  void add(LogLine.GivenUp line) {
    if (!line.job().equals(latest.job())) {
      beforeLatestJob = latest.items();
    }
    latest = line;
  }

  /** Returns the indexes of the messages that the current Job, which has this uid, leaves out. */
  BitSet leftOutOf(String uid) {
    return (BitSet) (latest.job().equals(uid) ? beforeLatestJob : latest.items()).clone();
  }

  /** Returns the indexes of the messages that the next Job leaves out. */
  BitSet leftOutOfNext() {
    return (BitSet) latest.items().clone();
  }
}
