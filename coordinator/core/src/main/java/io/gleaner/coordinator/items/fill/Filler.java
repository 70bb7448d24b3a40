package io.gleaner.coordinator.items.fill;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.coordinator.input.ItemDigest.HighWaterMark;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.OtherInputException;
import io.gleaner.coordinator.items.fill.LostItemsCheck.Audit;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.queue.FullQueuePolicy;
import io.gleaner.queue.ItemPublisher;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the items of an input to an open Job's queue, and then seals the Job, which fixes its
 * number of items.
 *
 * <p>Progress is recorded in the ledger as a high-water mark: the number of items that the broker
 * has confirmed. If the process is killed, another filler with the same input resumes from the
 * mark. An item may then be published twice, which is harmless, but is never skipped. The input
 * must also have the {@link AnnouncedItems} beyond the mark, which may have run.
 *
 * <p>A Job that sorts its items does not publish them by ascending index. Its mark therefore covers
 * the whole list from the start, and only the seal shows that all items are published. The same
 * holds for a refreshed Job, whose kept items count as done wherever they are in the list.
 */
public final class Filler {
  private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(1);
  private static final String QUEUE_RECREATED =
      "The queue no longer existed. It was recreated, and %s";
  private static final long ITEMS_PER_MARK = 1_000;
  private static final long MIN_MARK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long MAX_MARK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final JobSession session;
  private final QueueAccess queue;
  private final ItemSource input;

  /** Null if the input can be read only once, so that a pass which fails cannot be repeated. */
  private final @Nullable FillRecords files;

  private final Supplier<ItemPublisher> messages;
  private final RetryLoop retry;
  private final Audit audit;
  private final CancelledItems cancelled;
  private final ColumnRecorder columns;
  private final Optional<HighWaterMark> planned;
  private HighWaterMark mark;
  private boolean sealed;

  /** The leader token under which the ledger's mark was last compared with {@link #mark}. */
  private long comparedUnder;

  private final Deque<HighWaterMark> unconfirmed = new ArrayDeque<>();
  private long passes;
  private long markedNanos = System.nanoTime();

  /**
   * Checks that the queue returns unacknowledged messages for redelivery. The check runs alongside
   * publishing, and must pass before the Job is sealed.
   */
  private final FutureTask<Boolean> returnCheck;

  /**
   * The broker has confirmed all items below this index, although the high-water mark may not cover
   * them yet.
   */
  private long confirmed;

  /**
   * How many items have been compared with an earlier run's input or read for sorting, or -1 if
   * neither is in progress.
   */
  private volatile long checked;

  private volatile long itemsRead;

  private Optional<ColumnRecord.Kind> itemKind = Optional.empty();
  private Runnable declared = () -> {};
  private Consumer<WorkItem> publishing = item -> {};
  private LongConsumer marked = items -> {};

  /**
   * Creates a filler without starting it. The session should lead the Job already. The stop token
   * does not interrupt a read that is blocked on the input.
   */
  public Filler(
      JobSession session,
      QueueAccess queue,
      ItemSource input,
      FillRecords files,
      StopToken stopToken,
      Notices notices) {
    this(
        session,
        queue,
        input,
        files,
        () -> queue.waitingPublisher(session, stopToken),
        new RetryLoop(stopToken, notices));
  }

  /**
   * Returns a filler for a Job that this process has just created, and whose queue exists. It reads
   * the input once and writes no file, so it throws after an outage of the broker.
   */
  public static Filler withoutFiles(
      JobSession session,
      QueueAccess queue,
      FullQueuePolicy whenFull,
      ItemSource input,
      RetryLoop retry) {
    Supplier<ItemPublisher> messages =
        () -> {
          ItemPublisher publisher = queue.publishers().open(session.uid(), /* awaitsRoom= */ false);
          publisher.whenFull(whenFull);
          publisher.whenBlocked(session::noteBlocked);
          return publisher;
        };
    return new Filler(session, queue, input, null, messages, retry);
  }

  private Filler(
      JobSession session,
      QueueAccess queue,
      ItemSource input,
      @Nullable FillRecords files,
      Supplier<ItemPublisher> messages,
      RetryLoop retry) {
    this.session = session;
    this.queue = queue;
    this.input =
        JobParameters.order(session.spec())
            .<ItemSource>map(order -> Objects.requireNonNull(files).sorted(input, order))
            .orElse(input);
    this.files = files;
    this.messages = messages;
    this.planned = files == null ? Optional.empty() : files.plannedList();
    this.retry = retry;
    this.audit = new Audit(queue.admin()::depth);
    this.cancelled = new CancelledItems(session, input);
    this.columns = new ColumnRecorder(session);
    this.returnCheck =
        new FutureTask<>(() -> retry.insistOn(queue.admin()::verifyRedelivery), true);
    this.mark = new HighWaterMark(session.opened().mark(), session.opened().digest());
    this.sealed = session.opened().total() >= 0;
    this.checked = mark.items() > 0 ? 0 : -1;
  }

  /** Sets the callback that runs once the Job's queue exists, so that workers may start. */
  public void whenDeclared(Runnable next) {
    declared = next;
  }

  /**
   * Sets the callback that receives the number of published items, including those of earlier runs,
   * a few times a second.
   */
  public void whenMarked(LongConsumer next) {
    marked = next;
  }

  /** Sets the callback that sees each item of the input before it is published. */
  public void beforePublishing(Consumer<WorkItem> next) {
    publishing = next;
  }

  /** Makes {@link #fill} record the columns of items of this kind, for the Job's workers. */
  public void recordColumns(ColumnRecord.Kind kind) {
    itemKind = Optional.of(kind);
  }

  /** Returns the input. Its order of starts can be read once the queue has been declared. */
  public ItemSource input() {
    return input;
  }

  /** Returns the number of items in the input, once it is known. May be called from any thread. */
  public OptionalLong total() {
    return input.total();
  }

  /**
   * Returns how many items of the input have been read for publishing. May be called from any
   * thread.
   */
  public long itemsRead() {
    return itemsRead;
  }

  /**
   * Returns how many items another cursor can read without waiting for the input. May be called
   * from any thread.
   */
  public long itemsAtHand() {
    return checked >= 0 ? 0 : Math.max(itemsRead, session.opened().mark());
  }

  /**
   * Returns how many items have been compared with an earlier run's input, or read for sorting. It
   * is empty unless that step, which precedes the start of workers, is in progress. May be called
   * from any thread.
   */
  public OptionalLong checked() {
    long items = checked;
    return items < 0 ? OptionalLong.empty() : OptionalLong.of(items);
  }

  /**
   * Publishes every item and waits for the broker's confirmations. With {@code seal}, it then seals
   * the Job durably. If it is stopped, it returns early or throws a {@code StoppedException}.
   * Throws a configuration error if the Job was started with a different input.
   */
  public FillResult fill(boolean seal) {
    // Check before publishing anything, so that a wrong input changes nothing.
    requireSameInput();
    itemKind.ifPresent(columns::begin);
    if (input instanceof SortableItems sorted) {
      sort(sorted);
    }
    planned.ifPresent(this::markWholeList);
    declare();
    Background.run("proof", returnCheck, error -> {});
    try {
      while (true) {
        try {
          return publishRest(seal);
        } catch (OvertakenException e) {
          requireSameInput();
        }
      }
    } finally {
      // If the broker is blocking publishers, the check would otherwise wait on after filling has
      // ended.
      returnCheck.cancel(true);
    }
  }

  private FillResult publishRest(boolean seal) {
    FillResult all =
        sealed
            ? new FillResult(mark.items(), true)
            : files == null ? pass() : retry.insist(this::pass);
    if (all.complete()) {
      Background.result(returnCheck);
      // A seal that this filler has come upon since it began may not be durable yet.
      if (seal && session.opened().total() < 0) {
        seal(all.items());
      }
    }
    return all;
  }

  /**
   * Throws a configuration error unless the input begins with the items that the Job already has.
   * For a sealed or refreshed Job, the input must have exactly those items.
   */
  public void requireSameInput() {
    HighWaterMark known =
        planned.orElseGet(() -> sealed ? mark : AnnouncedItems.orLater(session, mark));
    try (ItemCursor cursor = input.items()) {
      known.check(mark.items() == 0 ? cursor : cursor.watchedBy(this::count));
      if ((planned.isPresent() || sealed) && cursor.next() != null) {
        throw new OtherInputException(
            "it has more than the " + known.items() + " items of before.");
      }
    } catch (OtherInputException e) {
      input.reject();
      throw e;
    }
    checked = -1;
  }

  private void count(WorkItem item) {
    checked = item.number();
  }

  private void sort(SortableItems sorted) {
    // The file of an item that is kept may have been deleted since it ran.
    long accepted = Math.max(mark.items(), files().keptItems());
    HighWaterMark all = sorted.sort(accepted, retry.stopToken(), this::count);
    checked = -1;
    markWholeList(all);
  }

  private void markWholeList(HighWaterMark all) {
    itemsRead = all.items();
    if (all.items() > mark.items()) {
      // Sealing finds out whether another filler has been here since.
      advance(all, token -> {});
    }
  }

  /** Returns whether items below the mark may still have to be published for the first time. */
  private boolean hasUnpublishedBelowMark() {
    return knowsListInAdvance() && session.summary().total() < 0;
  }

  private boolean knowsListInAdvance() {
    return input instanceof SortableItems || planned.isPresent();
  }

  /** Ensures that the queue exists and holds every unfinished item below the high-water mark. */
  private void declare() {
    // If this run created the Job, it created the queue at the same time.
    if (!session.opened().created()) {
      retry.insistOn(this::recreateQueueIfLost);
      retry.insist(queue.admin()::create);
    }
    // Start the workers before publishing, because a full queue gets room only when they consume.
    declared.run();
    if (files != null && files.mayMissItems()) {
      retry.insistOn(() -> restore("The queue had to be recreated: %s"));
    }
    new Republisher(session, queue, retry).resume();
  }

  /**
   * Recreates the queue if it is missing or stuck. Its items stay missing until {@link #restore}
   * publishes them again.
   */
  private void recreateQueueIfLost() {
    queue.admin().deleteIfStuck();
    if (audit.depth().items() < 0) {
      files().mayMissItems(mark.items() > 0);
      confirmed = 0;
      queue.admin().create();
    }
  }

  /**
   * Recreates the queue if necessary, and publishes again any items that it may have lost. This
   * precedes further publishing, because a restarted broker may have a queue that never confirms
   * messages.
   */
  private void restore(String sentence) {
    recreateQueueIfLost();
    if (files().mayMissItems() && !session.summary().ended()) {
      // While the mark is ahead, each pass publishes all unfinished items anyway.
      if (!hasUnpublishedBelowMark()) {
        publishMissing(sentence);
      }
      files().mayMissItems(false);
    }
  }

  /**
   * Publishes again every unfinished item that is below the high-water mark or was added by another
   * item, and returns how many there were.
   *
   * @param sentence the notice to show if there were any, with a {@code %s} for "N items were
   *     published again."
   */
  public long publishMissing(String sentence) {
    BitSet settled = session.read(LedgerReading::settled);
    long count =
        publishMarked(settled) + new Republisher(session, queue, retry).publishFound(settled);
    if (count > 0) {
      String items = "%s item%s published again.".formatted(count, count == 1 ? " was" : "s were");
      retry.notices().say(sentence.formatted(items));
    }
    return count;
  }

  /** Publishes the items below the mark that are not settled, and returns their number. */
  private long publishMarked(BitSet settled) {
    long count = 0;
    try (ItemCursor cursor = input.inStartOrder();
        ItemPublisher publisher = publisher()) {
      for (long read = 0; read < mark.items(); read++) {
        WorkItem item = cursor.next();
        if (item != null && !settled.get(Math.toIntExact(item.index()))) {
          publisher.publish(item);
          count++;
        }
        retry.stopToken().goOnOrThrow(Duration.ZERO);
      }
      publisher.flush();
    }
    return count;
  }

  private ItemPublisher publisher() {
    int chunk = session.spec().hasRate() ? 0 : session.spec().chunk();
    return ChunkingPublisher.of(
        new WriteAheadPublisher(input, publishing.andThen(columns::publishing), messages.get()),
        chunk);
  }

  /**
   * Watches for lost items after filling has finished: it publishes again what the queue has lost,
   * recreates a deleted queue, and makes dead letters of cancelled items. It checks every second
   * until {@code until} stops it, even after the Job has ended, because a retry may reopen the Job.
   */
  public void audit(StopToken until) {
    RetryLoop auditRetry = new RetryLoop(until, retry.notices());
    while (until.pause(AUDIT_INTERVAL)) {
      auditRetry.insistOn(() -> auditOnce(session.summary(), auditRetry));
    }
  }

  private void auditOnce(JobSnapshot job, RetryLoop auditRetry) {
    if (job.ended()) {
      return;
    }
    cancelled.bury(job, auditRetry.stopToken());
    restore(QUEUE_RECREATED);
    if (new Republisher(session, queue, auditRetry).resume() > 0) {
      // A retry has just put failed items back into the queue.
      audit.reset();
    } else if (audit.missingFor(job) >= Audit.toleranceMillis(job)) {
      // A false alarm does little harm: a worker sets a duplicate aside, or acknowledges it if the
      // item has finished.
      audit.reset();
      String why = "Some items were neither in the queue nor with a worker: %s" + audit.cause();
      files().mayMissItems(true);
      auditRetry.insistOn(() -> restore(why));
    }
  }

  private FillResult pass() {
    if (passes++ > 0) {
      restore(QUEUE_RECREATED);
    }
    if (knowsListInAdvance()) {
      publishMarked(session.read(LedgerReading::settled));
      return new FillResult(mark.items(), true);
    }
    try (ItemCursor cursor = input.bufferedItems();
        ItemPublisher publisher = publisher()) {
      ItemDigest read = mark.check(cursor);
      try {
        return publish(cursor, read, publisher);
      } finally {
        confirmed = Math.max(confirmed, publisher.confirmedBelow());
      }
    }
  }

  private FillResult publish(ItemCursor cursor, ItemDigest read, ItemPublisher publisher) {
    // Skip items that have finished since an earlier pass, so that they take no room in a full
    // queue.
    BitSet settled = session.read(LedgerReading::settled);
    unconfirmed.clear();
    AtomicBoolean stopped = new AtomicBoolean();
    Published published = new Published(read);
    ObjLongConsumer<WorkItem> publish =
        (item, checksum) -> {
          if (stopped.get()) {
            return;
          }
          if (item.index() >= confirmed && !settled.get(Math.toIntExact(item.index()))) {
            publisher.publish(item);
          }
          published.add(checksum);
          itemsRead = published.count();
          moveMark(published, publisher);
          stopped.set(!retry.stopToken().pause(Duration.ZERO));
        };
    Runnable markAll = () -> markAll(published, publisher);
    WorkItem item;
    try (AnnouncedItems announced = new AnnouncedItems(session, read, publish, markAll)) {
      do {
        item = cursor.next();
        if (returnCheck.isDone()) {
          Background.result(returnCheck);
        }
        if (item != null) {
          requireRoomFor(item);
          announced.add(item);
        }
      } while (item != null && !stopped.get());
      announced.finish();
    }
    markAll.run();
    return new FillResult(published.count(), !stopped.get());
  }

  private void requireRoomFor(WorkItem item) {
    if (item.index() >= LedgerSpec.MAX_ITEMS) {
      throw GleanerException.configuration(
          ("The input has more than %s items, the maximum for one job. Job %s has taken"
                  + " that many and cannot finish: delete it, and split the input among several"
                  + " jobs.")
              .formatted(LedgerSpec.MAX_ITEMS, session.job()));
    }
  }

  /** Waits until the broker has confirmed all published items, and moves the mark past them. */
  private void markAll(Published published, ItemPublisher publisher) {
    publisher.flush();
    unconfirmed.clear();
    if (published.count() > mark.items()) {
      advance(published.mark());
    }
  }

  /**
   * Advances the high-water mark every thousand items, but at most fifty times a second, and twice
   * a second if items arrive slowly. A digest is valid for one exact item count, so it is taken
   * when the items are published and held until the broker has confirmed them.
   */
  private void moveMark(Published published, ItemPublisher publisher) {
    long now = System.nanoTime();
    HighWaterMark last = unconfirmed.isEmpty() ? mark : unconfirmed.getLast();
    boolean many = published.count() - last.items() >= ITEMS_PER_MARK;
    if (now - markedNanos >= (many ? MIN_MARK_INTERVAL_NANOS : MAX_MARK_INTERVAL_NANOS)) {
      unconfirmed.add(published.mark());
      markedNanos = now;
    }
    HighWaterMark next = null;
    while (!unconfirmed.isEmpty() && unconfirmed.getFirst().items() <= publisher.confirmedBelow()) {
      next = unconfirmed.removeFirst();
    }
    if (next != null) {
      advance(next);
    }
  }

  private void seal(long total) {
    while (true) {
      LedgerReply reply =
          session.asLeaderDurably(token -> {
            requireNotOvertaken(token, mark);
            return new LedgerRequest.Seal(token, total);
          });
      if (!(reply instanceof LedgerReply.SealRefused refused)) {
        return;
      }
      if (refused.total() >= 0 || refused.mark() > total) {
        String what = refused.total() >= 0 ? "is sealed with" : "has taken";
        throw GleanerException.configuration(
            "Job %s %s %s items already, but this input has %s: another process filled it from a different input. Use that input, or another job name."
                .formatted(session.job(), what, refused.mark(), total));
      }
      // A restart of Redis has lost the latest mark. The broker did confirm those items, so record
      // it again.
      advance(mark);
    }
  }

  private void advance(HighWaterMark to) {
    advance(to, token -> requireNotOvertaken(token, to));
  }

  private void advance(HighWaterMark to, LongConsumer checkUnderToken) {
    // The items below the mark must be readable again in case the queue is lost.
    input.sync();
    columns.restore();
    session.asLeader(token -> {
      checkUnderToken.accept(token);
      return new LedgerRequest.Filled(token, to.items(), to.digest());
    });
    mark = to;
    marked.accept(to.items());
  }

  /**
   * Reads the Job again if the lead has been taken anew. If another filler has moved the mark or
   * sealed the Job meanwhile, this takes over its state and throws an {@link OvertakenException}.
   *
   * @param next the mark that is being recorded, which an earlier try may have stored already
   */
  private void requireNotOvertaken(long token, HighWaterMark next) {
    if (token == comparedUnder) {
      return;
    }
    LedgerReply.Opened now = session.refreshed().opened();
    comparedUnder = token;
    HighWaterMark stored = new HighWaterMark(now.mark(), now.digest());
    // A restart of Redis may have lost the latest marks.
    boolean isOwn = stored.items() < mark.items() || stored.equals(mark) || stored.equals(next);
    if (!isOwn || now.total() >= 0) {
      mark = stored;
      sealed = now.total() >= 0;
      throw new OvertakenException();
    }
  }

  private FillRecords files() {
    return Objects.requireNonNull(files, "this filler reads its input only once");
  }

  /** The number and the checksum of the items that a pass has published, or did not have to. */
  private static final class Published {
    private long count;
    private long checksum;

    Published(ItemDigest earlier) {
      count = earlier.count();
      checksum = earlier.checksum();
    }

    void add(long checksumWithItem) {
      count++;
      checksum = checksumWithItem;
    }

    long count() {
      return count;
    }

    HighWaterMark mark() {
      return HighWaterMark.of(count, checksum);
    }
  }

  /** Ends a pass over the input, which must be compared with the Job again. */
  private static final class OvertakenException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * The outcome of filling a Job.
   *
   * @param items how many items were read from the input
   * @param complete true if the end of the input was reached, false if filling was stopped earlier
   */
  public record FillResult(long items, boolean complete) {}
}
