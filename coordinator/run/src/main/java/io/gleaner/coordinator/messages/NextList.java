package io.gleaner.coordinator.messages;

import io.gleaner.coordinator.input.InputRule;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.job.description.JobParameters;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Makes the list of the next Job from a locked log, while this process leads the current Job. It
 * also hands the messages that are given up from each Job to the next. Not thread-safe.
 */
final class NextList {
  private final MessageLog log;
  private BitSet repeated = new BitSet();
  private boolean differs;

  NextList(MessageLog log) {
    this.log = log;
  }

  /** Returns whether a Job reads its list from its state folder, and not straight from the log. */
  static boolean isStored(InputRule rule, JobFiles files) {
    return rule.updated() || files.plannedList().isPresent();
  }

  /** Writes to the log what users have given up or taken back in the current Job. */
  void settleGivenUp(JobSession session, JobFiles files) {
    GivenUpMessages notes = new GivenUpMessages(session);
    InputRule rule = JobParameters.inputRule(session.spec().parameters());
    long known = log.state.itemsThrough(rule.messages().round());
    BitSet inherited = log.state.givenUp.leftOutOf(session.uid());
    Collection<Bytes> bodies =
        notes
            .bodies(
                notes.items(),
                files,
                it -> MessageSelection.allBut(inherited).of(log.firstItems(known, it.cleaned())))
            .values();
    BitSet next = (BitSet) inherited.clone();
    next.andNot(notes.takenBack());
    if (!bodies.isEmpty()) {
      next.or(lastWith(bodies, log.firstItems(known, rule.cleaned()), inherited));
    }
    if (!next.equals(log.state.givenUp.leftOutOfNext())) {
      log.write(new LogLine.GivenUp(session.uid(), next));
    }
    differs = !next.equals(inherited) || log.state.items() > known;
  }

  /**
   * Returns one message for each of these bodies. An update knows items only by their bodies, so it
   * does not matter which of several equal messages is given up.
   */
  private static BitSet lastWith(Collection<Bytes> bodies, ItemCursor logged, BitSet excluded) {
    Map<Bytes, Deque<Integer>> found = new HashMap<>();
    bodies.forEach(body -> found.put(body, new ArrayDeque<>()));
    for (WorkItem item = logged.next(); item != null; item = logged.next()) {
      Deque<Integer> equal = found.get(item.body());
      if (equal != null && !excluded.get((int) item.index())) {
        equal.push((int) item.index());
      }
    }
    BitSet last = new BitSet();
    bodies.forEach(
        body -> Optional.ofNullable(found.get(body)).map(Deque::poll).ifPresent(last::set));
    return last;
  }

  /**
   * Returns the list. The log's last round must have ended.
   *
   * @param current the rule of the current Job
   * @param latestOnly see {@link MessageSelection#latestOnly}
   */
  ItemCursor read(InputRule current, boolean latestOnly) {
    long all = log.state.items();
    MessageSelection selection = MessageSelection.allBut(log.state.givenUp.leftOutOfNext());
    if (latestOnly) {
      selection =
          selection.latestOnly(
              log.firstItems(all, current.cleaned()),
              log.state.itemsThrough(current.messages().round()));
    }
    repeated = selection.repeated();
    return selection.of(log.firstItems(all, current.cleaned()));
  }

  /** Returns the positions in that list that must run although an equal item has. */
  BitSet repeated() {
    return repeated;
  }

  /** Returns whether the list has other messages than the current Job, even if they look alike. */
  boolean differs() {
    return differs;
  }

  /** Shows the messages that a Job leaves out to the commands that reach only the ledger. */
  void showGivenUp(JobSession session) {
    GivenUpMessages notes = new GivenUpMessages(session);
    notes.noteLog(log.path());
    BitSet leftOut = log.state.givenUp.leftOutOf(session.uid());
    boolean cleans = JobParameters.inputRule(session.spec().parameters()).cleaned();
    ItemCursor logged = log.firstItems(leftOut.length(), cleans);
    for (WorkItem item = logged.next(); item != null; item = logged.next()) {
      if (leftOut.get((int) item.index())) {
        notes.inherit(item);
      }
    }
  }
}
