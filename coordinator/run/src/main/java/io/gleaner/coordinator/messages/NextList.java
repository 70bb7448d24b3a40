package io.gleaner.coordinator.messages;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MessagePositions;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.InputRule;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Makes the list of the next Job from a locked log, while this process leads the current Job. It
 * also hands the messages that are given up from each Job to the next. Not thread-safe.
 */
final class NextList {
  private final MessageLog log;
  private BitSet repeated = new BitSet();
  private boolean differs;

  /** The positions of the messages that the next Job is expected to run. */
  private BitSet unfinished = new BitSet();

  NextList(MessageLog log) {
    this.log = log;
  }

  /** Returns whether a Job reads its list from its state folder, and not straight from the log. */
  static boolean isStored(InputRule rule, JobFiles files) {
    return rule.updated() || files.plannedList().isPresent();
  }

  /** Writes to the log what users have given up or taken back in the current Job. */
  void settleGivenUp(JobSession session, JobFiles files) {
    record(
        new LogLine.GivenUp(
            session.uid(), givenUp(session, files), superseded(log.state, session, files)));
  }

  private void record(LogLine.GivenUp line) {
    if (log.state.givenUp.isChangedBy(line)) {
      log.write(line);
    }
  }

  private long known(JobSession session) {
    return log.state.itemsThrough(
        JobParameters.inputRule(session.spec().parameters()).messages().round());
  }

  private BitSet givenUp(JobSession session, JobFiles files) {
    long known = known(session);
    return givenUp(log.state, session, files, rule -> log.firstItems(known, rule.cleaned()));
  }

  /**
   * Returns the indexes in the log of the messages that are given up once the current Job ends.
   *
   * @param logged opens the logged messages from which that Job was made
   */
  private static BitSet givenUp(
      LogState state, JobSession session, JobFiles files, Function<InputRule, ItemCursor> logged) {
    GivenUpMessages notes = new GivenUpMessages(session);
    BitSet inherited = state.givenUp.leftOutOf(session.uid());
    BitSet next = (BitSet) inherited.clone();
    next.andNot(notes.takenBack());
    if (session.positions().areLogged()) {
      return union(next, session.positions().positionsOf(notes.items()));
    }
    // Release 0.7.0 has not recorded which message an item is, so it is found by its body.
    Collection<Bytes> bodies =
        notes
            .bodies(
                notes.items(), files, it -> MessageSelection.allBut(inherited).of(logged.apply(it)))
            .values();
    if (!bodies.isEmpty()) {
      try (ItemCursor all = logged.apply(JobParameters.inputRule(session.spec().parameters()))) {
        next.or(lastWith(bodies, all, union(inherited, superseded(state, session, files))));
      }
    }
    return next;
  }

  /**
   * Returns what the current Job has left out as superseded. One that reads the log has them all.
   */
  private static BitSet superseded(LogState state, JobSession session, JobFiles files) {
    return isStored(JobParameters.inputRule(session.spec().parameters()), files)
        ? state.givenUp.supersededIn(session.uid())
        : new BitSet();
  }

  private static BitSet union(BitSet some, BitSet others) {
    BitSet all = (BitSet) some.clone();
    all.or(others);
    return all;
  }

  /** Returns what the Job after this one would leave out, from a log that is not open here. */
  static BitSet peekLeftOut(Path log, JobSession session, JobFiles files) {
    LogState state = MessageLog.peekGivenUp(log);
    return union(
        givenUp(state, session, files, rule -> MessageLog.peek(log, rule.cleaned())),
        superseded(state, session, files));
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
   * Returns the list, and writes to the log what it leaves out. The log's last round must have
   * ended.
   *
   * @param current the rule of the current Job
   * @param latestOnly see {@link MessageSelection#latestOnly}
   */
  ItemCursor read(JobSession session, JobFiles files, InputRule current, boolean latestOnly) {
    long all = log.state.items();
    long known = known(session);
    BitSet givenUp = givenUp(session, files);
    BitSet superseded = superseded(log.state, session, files);
    BitSet leftOut = union(givenUp, superseded);
    MessageSelection selection = MessageSelection.allBut(leftOut);
    if (latestOnly) {
      selection = selection.latestOnly(log.firstItems(all, current.cleaned()), known);
      selection.skipped().stream().filter(at -> !leftOut.get(at)).forEach(superseded::set);
    }
    record(new LogLine.GivenUp(session.uid(), givenUp, superseded));
    differs = !givenUp.equals(log.state.givenUp.leftOutOf(session.uid())) || all > known;
    repeated = selection.repeated();
    unfinished = unfinished(session, known, all);
    return selection.of(log.firstItems(all, current.cleaned()));
  }

  private static BitSet unfinished(JobSession session, long known, long all) {
    BitSet unfinished = new GivenUpMessages(session).takenBack();
    unfinished.set((int) known, (int) all);
    MessagePositions positions = session.positions();
    BitSet done = session.endedItems();
    done.andNot(session.failedItems());
    for (int index = done.nextClearBit(0);
        positions.areLogged() && positions.positionOf(index) < known;
        index = done.nextClearBit(index + 1)) {
      unfinished.set((int) positions.positionOf(index));
    }
    return unfinished;
  }

  /** Returns the positions in that list that must run although an equal item has. */
  BitSet repeated() {
    return repeated;
  }

  /** Returns whether the list has other messages than the current Job, even if they look alike. */
  boolean differs() {
    return differs;
  }

  /** Notes on a new Job which of the logged messages its items are. */
  void notePositions(JobSession session, JobFiles files) {
    if (!session.positions().isPending()) {
      return;
    }
    InputRule rule = JobParameters.inputRule(session.spec().parameters());
    BitSet leftOut =
        union(log.state.givenUp.leftOutOf(session.uid()), superseded(log.state, session, files));
    Optional<MessagePositions> positions =
        isStored(rule, files)
            ? new StoredList(files.items()).locate(log, known(session), rule, leftOut, unfinished)
            : Optional.of(MessagePositions.allBut(leftOut));
    positions.ifPresent(it -> session.durably(() -> session.calls().streams(it::storeIn)));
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
