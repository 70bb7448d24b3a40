package io.gleaner.coordinator.messages;

import java.util.BitSet;

/**
 * What the {@link LogLine.GivenUp} lines of a log add up to. A line counts only for the Jobs after
 * the one that it names, so that the list of a Job never changes. Not thread-safe.
 */
final class GivenUpHistory {
  private LogLine.GivenUp latest = new LogLine.GivenUp("", new BitSet(), new BitSet());
  private LogLine.GivenUp beforeLatestJob = latest;

  void add(LogLine.GivenUp line) {
    if (!line.job().equals(latest.job())) {
      beforeLatestJob = latest;
    }
    latest = line;
  }

  /** Returns the indexes of the messages that the current Job, which has this uid, leaves out. */
  BitSet leftOutOf(String uid) {
    return (BitSet) lineOf(uid).items().clone();
  }

  /** Returns the indexes of the messages that were superseded when that Job's list was made. */
  BitSet supersededIn(String uid) {
    return (BitSet) lineOf(uid).superseded().clone();
  }

  private LogLine.GivenUp lineOf(String uid) {
    return latest.job().equals(uid) ? beforeLatestJob : latest;
  }

  /** Returns whether a line leaves out other messages than the latest one. */
  boolean isChangedBy(LogLine.GivenUp line) {
    return !line.items().equals(latest.items()) || !line.superseded().equals(latest.superseded());
  }

  /** Returns the indexes of the messages that the next Job leaves out. */
  BitSet leftOutOfNext() {
    return (BitSet) latest.items().clone();
  }
}
