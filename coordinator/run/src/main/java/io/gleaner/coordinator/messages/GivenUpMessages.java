package io.gleaner.coordinator.messages;

import static io.gleaner.coordinator.job.session.NumberedNotes.indexIn;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MessagePositions;
import io.gleaner.coordinator.job.session.NumberedNotes;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The notes on a Job that say which of its messages a user has given up. Any machine can write
 * them. The next round carries them into the message log, and leaves those messages out of its Job.
 */
public record GivenUpMessages(JobSession session) {
  /** The error that a message which is given up shows instead of that of an attempt. */
  private static final String REASON = "given up";

  /** The bodies of the messages that earlier rounds have given up, by their indexes in the log. */
  private static final String EARLIER = "given-up/earlier/";

  /** One note for each of those that is to run again. */
  private static final String TAKEN_BACK = "given-up/back/";

  private static final String LOG = "messages/log";

  /** Returns the notes of a Job, if it takes messages. */
  public static Optional<GivenUpMessages> of(JobSession session) {
    return Optional.of(new GivenUpMessages(session))
        .filter(notes -> JobParameters.takesMessages(session.spec()));
  }

  /** Durably gives up these items of the Job, so that they do not start even if it is reopened. */
  public void add(BitSet items) {
    durably(() -> items.stream().forEach(index -> itemNotes().write(index, "")));
    // The marks come last, because a retry of all items withdraws those that have no note.
    session.cancelEvenIfEnded(items.stream().asLongStream().boxed().toList());
  }

  /** Returns the items of the Job that are given up, without any that has succeeded after all. */
  public BitSet items() {
    BitSet items = itemNotes().indexes();
    if (!items.isEmpty()) {
      BitSet done = session.endedItems();
      done.andNot(session.failedItems());
      items.andNot(done);
    }
    return items;
  }

  /**
   * Returns the messages that are given up, but are no dead letters of this Job. Each has its
   * {@linkplain MessagePositions position} in place of an index.
   */
  public List<NumberedDeadLetter> withoutDeadLetter(JobFiles files) {
    BitSet waiting = items();
    waiting.andNot(session.failedItems());
    Map<Integer, Bytes> bodies = bodies(waiting, files);
    List<NumberedDeadLetter> letters = new ArrayList<>();
    waiting.stream()
        .forEach(at ->
            letters.add(
                letter(session.positions().positionOf(at), bodies.getOrDefault(at, Bytes.EMPTY))));
    earlier()
        .forEach((index, note) ->
            letters.add(letter(index, Bytes.wrap(Base64.getDecoder().decode(note.note())))));
    return letters;
  }

  private static NumberedDeadLetter letter(long index, Bytes body) {
    return new NumberedDeadLetter(index, new DeadLetter(body, 0, -1, REASON, "", List.of()));
  }

  /** Returns the notes of earlier rounds that are not taken back, by their positions. */
  private Map<Long, ByteStreams.State> earlier() {
    BitSet takenBack = takenBack();
    Map<Long, ByteStreams.State> earlier = new TreeMap<>();
    boolean areLogged = session.positions().areLogged();
    // Release 0.7.0 numbered these messages after the Job's own items.
    long index = session.summary().filled();
    for (ByteStreams.State note : notes(EARLIER).all()) {
      if (!takenBack.get(indexIn(note))) {
        earlier.put(areLogged ? indexIn(note) : index, note);
      }
      index++;
    }
    return earlier;
  }

  /** Returns the positions of the messages that earlier rounds have given up. */
  public Set<Long> ofEarlierRounds() {
    return earlier().keySet();
  }

  /** Returns the positions of all messages that are given up. */
  public Set<Long> all() {
    Set<Long> all = new HashSet<>(earlier().keySet());
    items().stream().forEach(index -> all.add(session.positions().positionOf(index)));
    return all;
  }

  /** Durably lets the next round run these of {@link #all} again. */
  public void takeBack(Collection<Long> positions) {
    Map<Long, ByteStreams.State> earlier = earlier();
    durably(() -> {
      for (long position : positions) {
        ByteStreams.State note = earlier.get(position);
        if (note != null) {
          notes(TAKEN_BACK).write(indexIn(note), "");
        } else {
          session.positions().indexOf(position).ifPresent(itemNotes()::remove);
        }
      }
    });
  }

  /** Throws a permanent error if the next round may have read the notes before the last change. */
  public void requireSeenByNextRound() {
    if (session.laterRound().filter(it -> it.isReplacing(session.summary())).isPresent()) {
      throw GleanerException.permanent(
          "The next round of job %1$s is just starting, and may have missed this. Run gleaner dead-letters %1$s in a moment, and repeat this if necessary."
              .formatted(session.job()));
    }
  }

  /** Returns the indexes in the log of the messages of earlier rounds that are taken back. */
  BitSet takenBack() {
    return notes(TAKEN_BACK).indexes();
  }

  /** Notes a message that an earlier round has given up. */
  void inherit(WorkItem logged) {
    notes(EARLIER).write(logged.index(), Base64.getEncoder().encodeToString(logged.body().array()));
  }

  /** Notes where the log is, for commands that want to show a message which is still waiting. */
  void noteLog(Path log) {
    session.writeNote(LOG, log.toAbsolutePath().toString());
  }

  /**
   * Returns the body of the message at a position, if this machine has the log. The log must not be
   * open in this process.
   */
  public Optional<Bytes> loggedAt(long position) {
    InputRule rule = JobParameters.inputRule(session.spec().parameters());
    return MessageLog.peekAt(Path.of(session.readNote(LOG)), rule, position);
  }

  /**
   * Returns the bodies of those of these items that the ledger or this machine has. The message log
   * must not be open in this process.
   */
  public Map<Integer, Bytes> bodies(BitSet items, JobFiles files) {
    return bodies(
        items,
        files,
        rule -> MessageLog.peekListOf(Path.of(session.readNote(LOG)), rule, session.uid()));
  }

  /**
   * Returns the bodies of those of these items that can be found.
   *
   * @param logged opens the list of a Job that reads it straight from the log
   */
  Map<Integer, Bytes> bodies(BitSet items, JobFiles files, Function<InputRule, ItemCursor> logged) {
    Map<Integer, Bytes> bodies = new TreeMap<>();
    session.forEachDeadLetter(
        items.stream().asLongStream().boxed().toList(),
        dead -> bodies.put(Math.toIntExact(dead.index()), dead.letter().body()));
    if (bodies.size() == items.cardinality()) {
      return bodies;
    }
    AtomicInteger next = new AtomicInteger();
    Predicate<Bytes> wantsMore =
        body -> {
          if (items.get(next.get())) {
            bodies.put(next.get(), body);
          }
          return next.incrementAndGet() < items.length();
        };
    InputRule rule = JobParameters.inputRule(session.spec().parameters());
    if (NextList.isStored(rule, files)) {
      Spool.peek(files.items(), wantsMore);
    } else {
      try (ItemCursor list = logged.apply(rule)) {
        WorkItem item = list.next();
        while (item != null && wantsMore.test(item.body())) {
          item = list.next();
        }
      }
    }
    return bodies;
  }

  private void durably(Runnable writes) {
    session.durably(() -> {
      writes.run();
      return true;
    });
  }

  private NumberedNotes itemNotes() {
    return NumberedNotes.ofGivenUpItems(session);
  }

  private NumberedNotes notes(String prefix) {
    return new NumberedNotes(session, prefix);
  }
}
