package io.gleaner.coordinator.fill;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.fill.LostItemsCheck.Audit;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.coordinator.input.ItemDigest.HighWaterMark;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.session.JobFiles;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.session.QueueAccess;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.queue.ItemPublisher;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.OptionalLong;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Fills an opened Job from an input: goes on where an earlier run stopped, seals at the end. Killed
 * at any point, another filler with the same input carries on; an item may then be published twice,
 * which is harmless, and is never left out.
 */
public final class Filler {
  private static final Duration AUDIT_EVERY = Duration.ofSeconds(1);
  private static final String GONE = "The queue was gone. It was made again, and %s";
  private static final long MARKED_AT_ONCE = 1_000;
  private static final long SHORTEST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long LONGEST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final JobSession session;
  private final QueueAccess queue;
  private final ItemSource input;
  private final JobFiles files;
  private final RetryLoop retry;
  private final Audit audit;
  private HighWaterMark mark;
  private final Deque<HighWaterMark> unconfirmed = new ArrayDeque<>();
  private long passes;
  private long markedNanos = System.nanoTime();

  /** Goes on beside the publishing: before the Job is sealed nobody takes it for done. */
  private final FutureTask<Boolean> proof;

  /** What is below this index is in the queue: confirmed, though the mark may not cover it yet. */
  private long confirmed;

  /** How many items were compared with those of an earlier run; -1 where none are, or no more. */
  private volatile long checked;

  private Runnable declared = () -> {};
  private LongConsumer marked = items -> {};

  /** Does nothing yet. An input that waits for its next item is not interrupted by a stop. */
  public Filler(
      JobSession session,
      QueueAccess queue,
      ItemSource input,
      JobFiles files,
      StopToken stopToken,
      Consumer<String> notices) {
    this.session = session;
    this.queue = queue;
    this.input = input;
    this.files = files;
    this.retry = new RetryLoop(stopToken, notices);
    this.audit = new Audit(queue.admin());
    this.proof = new FutureTask<>(() -> retry.insistOn(queue.admin()::proveReturns), true);
    this.mark = new HighWaterMark(session.opened().mark(), session.opened().digest());
    this.checked = mark.items() > 0 ? 0 : -1;
  }

  /** Has this run once the Job's queue is there: workers may start. */
  public void whenDeclared(Runnable next) {
    declared = next;
  }

  /** Has this hear, a few times a second, how many items are published, by earlier runs too. */
  public void whenMarked(LongConsumer next) {
    marked = next;
  }

  /** How many items the input has, once that is known. From any thread. */
  public OptionalLong total() {
    return input.total();
  }

  /**
   * While the input is compared with that of an earlier run, before any worker starts: how many
   * items have been. From any thread.
   */
  public OptionalLong checked() {
    long items = checked;
    return items < 0 ? OptionalLong.empty() : OptionalLong.of(items);
  }

  /**
   * Publishes every item, confirmed, and with {@code seal} seals the Job durably. Returns before
   * that when it is to stop; a configuration error if the Job was filled from another input.
   */
  public FillResult fill(boolean seal) {
    // Before anything is published: another input must leave no trace.
    requireSameInput();
    declare();
    Thread unused = Background.run("proof", proof, error -> {});
    try {
      boolean sealed = session.opened().total() >= 0;
      FillResult all = sealed ? new FillResult(mark.items(), true) : retry.insist(this::pass);
      if (all.complete()) {
        Background.result(proof);
        if (seal && !sealed) {
          seal(all.items());
        }
      }
      return all;
    } finally {
      // A broker that blocks publishers would keep it waiting when nobody does any more.
      proof.cancel(true);
    }
  }

  /**
   * Refuses an input, as a configuration error, that is not the one that the Job was begun with; of
   * a sealed Job it must have all items and no more.
   */
  public void requireSameInput() {
    try (ItemCursor cursor = input.items()) {
      ItemDigest unused = mark.check(mark.items() == 0 ? cursor : () -> counted(cursor.next()));
      if (session.opened().total() >= 0 && cursor.next() != null) {
        throw HighWaterMark.otherInput(
            "it has more than the " + mark.items() + " items of before.");
      }
    }
    checked = -1;
  }

  private @Nullable WorkItem counted(@Nullable WorkItem item) {
    if (item != null) {
      checked = item.index() + 1;
    }
    return item;
  }

  /** Makes sure of the queue, and that everything below the mark that is not terminal is in it. */
  private void declare() {
    // A Job that this run has opened has its queue from then.
    if (!session.opened().created()) {
      retry.insistOn(this::renew);
      retry.insist(queue.admin()::create);
    }
    // Before anything is published: where the broker waits for room, workers make it.
    declared.run();
    if (files.mayMissItems()) {
      retry.insistOn(() -> restore("The queue was new: %s"));
    }
    new Republisher(session, queue, retry).resume();
  }

  /** Makes the queue again if it is gone or stuck. What it had stays missing until restored. */
  private void renew() {
    queue.admin().deleteIfStuck();
    if (audit.depth().items() < 0) {
      files.mayMissItems(mark.items() > 0);
      confirmed = 0;
      queue.admin().create();
    }
  }

  /** Before it publishes anew: a broker that is back may have a queue that never confirms. */
  private void restore(String sentence) {
    renew();
    if (files.mayMissItems() && !session.summary().ended()) {
      publishMissing(sentence);
      files.mayMissItems(false);
    }
  }

  /**
   * Publishes again what is below the mark, or was found, and is not settled; returns how many. If
   * there are any, {@code sentence} is told, with a place for "N items were published again."
   */
  public long publishMissing(String sentence) {
    BitSet settled = session.read(LedgerReading::settled);
    long count = 0;
    try (ItemCursor cursor = input.items();
        ItemPublisher publisher = publisher()) {
      for (long index = 0; index < mark.items(); index++) {
        WorkItem item = cursor.next();
        if (item != null && !settled.get(Math.toIntExact(index))) {
          publisher.publish(item);
          count++;
        }
        retry.stopToken().goOnOrThrow(Duration.ZERO);
      }
      publisher.flush();
    }
    count += new Republisher(session, queue, retry).publishFound(settled);
    if (count > 0) {
      String items = "%s item%s published again.".formatted(count, count == 1 ? " was" : "s were");
      retry.notices().accept(sentence.formatted(items));
    }
    return count;
  }

  private ItemPublisher publisher() {
    int chunk = session.spec().paced() ? 0 : session.spec().chunk();
    return ChunkingPublisher.of(queue.waitingPublisher(session, retry.stopToken()), chunk);
  }

  /**
   * Sees to it that no item stays missing once all are filled: what the queue has lost is published
   * again, and a queue that somebody has deleted is made again. Looks every second until the pacing
   * says to stop; a Job that has ended may go on again.
   */
  public void audit(StopToken until) {
    RetryLoop insisting = new RetryLoop(until, retry.notices());
    while (until.pause(AUDIT_EVERY)) {
      insisting.insistOn(() -> look(session.summary(), insisting));
    }
  }

  private void look(JobSummary job, RetryLoop insisting) {
    if (job.ended()) {
      return;
    }
    restore(GONE);
    if (new Republisher(session, queue, insisting).resume() > 0) {
      // Somebody has asked for dead letters to be put back.
      audit.forget();
    } else if (audit.missingFor(job) >= Audit.usual(job)) {
      // To be wrong does little harm: a copy of an item is parked or acknowledged as terminal.
      audit.forget();
      String why = "Items were missing, in the queue and with the workers: %s" + audit.cause();
      files.mayMissItems(true);
      insisting.insistOn(() -> restore(why));
    }
  }

  private FillResult pass() {
    if (passes++ > 0) {
      restore(GONE);
    }
    try (ItemCursor cursor = input.items();
        ItemPublisher publisher = publisher()) {
      ItemDigest digest = mark.check(cursor);
      try {
        return publish(cursor, digest, publisher);
      } finally {
        confirmed = Math.max(confirmed, publisher.confirmedBelow());
      }
    }
  }

  private FillResult publish(ItemCursor cursor, ItemDigest digest, ItemPublisher publisher) {
    // Done by now, from an earlier pass. A full queue takes no more of what nobody needs.
    BitSet settled = session.read(LedgerReading::settled);
    unconfirmed.clear();
    boolean ended;
    do {
      WorkItem item = cursor.next();
      if (proof.isDone()) {
        Background.result(proof);
      }
      ended = item == null;
      if (item != null) {
        if (item.index() >= LedgerSpec.MAX_ITEMS) {
          throw GleanerException.configuration(
              ("The input has more than %s items, the most that a job can have. Job %s has taken as"
                      + " many and is not sealed: delete it, and divide the input among several jobs.")
                  .formatted(LedgerSpec.MAX_ITEMS, session.job()));
        }
        if (item.index() >= confirmed && !settled.get(Math.toIntExact(item.index()))) {
          publisher.publish(item);
        }
        digest.add(item.body());
        moveMark(digest, publisher.confirmedBelow());
      }
    } while (!ended && retry.stopToken().pause(Duration.ZERO));
    publisher.flush();
    if (digest.count() > mark.items()) {
      advance(digest.mark());
    }
    return new FillResult(digest.count(), ended);
  }

  /**
   * Moves the mark every thousand items, but not more often than fifty times a second, and at least
   * twice a second where items come slowly. A digest belongs to one count of items, so it is taken
   * when that many are published and kept until they are confirmed.
   */
  private void moveMark(ItemDigest published, long confirmedBelow) {
    long now = System.nanoTime();
    HighWaterMark last = unconfirmed.isEmpty() ? mark : unconfirmed.getLast();
    boolean many = published.count() - last.items() >= MARKED_AT_ONCE;
    if (now - markedNanos >= (many ? SHORTEST_NANOS : LONGEST_NANOS)) {
      unconfirmed.add(published.mark());
      markedNanos = now;
    }
    HighWaterMark next = null;
    while (!unconfirmed.isEmpty() && unconfirmed.getFirst().items() <= confirmedBelow) {
      next = unconfirmed.removeFirst();
    }
    if (next != null) {
      advance(next);
    }
  }

  private void seal(long total) {
    while (true) {
      LedgerReply reply = session.asLeaderDurably(token -> new LedgerRequest.Seal(token, total));
      if (!(reply instanceof LedgerReply.SealRefused refused)) {
        return;
      }
      if (refused.total() >= 0 || refused.mark() > total) {
        String what = refused.total() >= 0 ? "is sealed with" : "has taken";
        throw GleanerException.configuration(
            "Job %s %s %s items already, and this input has %s: another filler had another input."
                .formatted(session.job(), what, refused.mark(), total));
      }
      // A restart of Redis took the mark back; the broker has confirmed the items all the same.
      advance(mark);
    }
  }

  private void advance(HighWaterMark to) {
    // What the mark covers must be readable again, should the queue be lost.
    input.sync();
    session.asLeader(token -> new LedgerRequest.Filled(token, to.items(), to.digest()));
    mark = to;
    marked.accept(to.items());
  }

  /** How many items the input has, and whether its end was reached, and not a stop before. */
  public record FillResult(long items, boolean complete) {}
}
