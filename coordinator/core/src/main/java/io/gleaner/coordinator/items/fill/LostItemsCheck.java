package io.gleaner.coordinator.items.fill;

import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.standstill.DroppedMessages;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.queue.QueueAdmin;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Decides whether some of a Job's items are certainly lost. It is for a process that does not have
 * the input, and so can only fail the Job. It therefore requires that the queue answers and that no
 * coordinator leads the Job, and it waits longer than a filler does before publishing items again.
 */
public final class LostItemsCheck implements Function<JobSnapshot, Optional<String>> {
  /**
   * The failure reason of a Job whose unfinished items were neither in the queue nor held by a
   * worker.
   */
  public static final String ITEMS_LOST = "ItemsLost";

  /**
   * How long a clustered queue may withhold the messages of a vanished worker. It does so until it
   * declares that worker's broker node dead, which takes up to 75 seconds (Erlang's net_ticktime).
   */
  private static final long WITHHELD_MILLIS = 120_000;

  private static final long CHECK_INTERVAL_MILLIS = 1_000;
  private static final int MAX_RANGES = 50;

  private final Audit audit;
  private final BooleanSupplier confirmAbsence;
  private final boolean trustsDeletion;
  private long checkedAt;

  /** Creates a check of this queue. */
  public LostItemsCheck(QueueAdmin admin) {
    this(admin::depth, admin::confirmAbsence, /* trustsDeletion= */ false);
  }

  private LostItemsCheck(
      Supplier<QueueAdmin.Depth> queue, BooleanSupplier confirmAbsence, boolean trustsDeletion) {
    this.confirmAbsence = confirmAbsence;
    this.audit = new Audit(queue);
    this.trustsDeletion = trustsDeletion;
  }

  /**
   * Creates a check for a submitted Job. Nobody can create its queue again and fill it, so the
   * check does not wait long if the queue has been deleted. Its returned messages are not lost,
   * because a client's worker puts them back.
   */
  public static LostItemsCheck ofSubmitted(Supplier<QueueAccess> connect) {
    return new LostItemsCheck(
        () -> withReturned(ask(connect, QueueAdmin::depth)),
        () -> ask(connect, QueueAdmin::confirmAbsence),
        /* trustsDeletion= */ true);
  }

  private static <T> T ask(Supplier<QueueAccess> connect, Function<QueueAdmin, T> question) {
    try (QueueAccess queue = connect.get()) {
      return question.apply(queue.admin());
    }
  }

  private static QueueAdmin.Depth withReturned(QueueAdmin.Depth depth) {
    return new QueueAdmin.Depth(depth.items() + depth.returned(), 0, depth.foreign());
  }

  /**
   * Returns {@value #ITEMS_LOST} if items are certainly lost, in which case the Job would otherwise
   * never end.
   */
  @Override
  public Optional<String> apply(JobSnapshot job) {
    if (!job.leader().isEmpty() || job.hasList()) {
      audit.reset();
    } else if (Math.abs(job.now() - checkedAt) >= CHECK_INTERVAL_MILLIS) {
      checkedAt = job.now();
      try {
        long missing = audit.missingFor(job);
        long withheld = trustsDeletion && audit.queueIsGone ? 0 : WITHHELD_MILLIS;
        return missing >= Math.max(Audit.toleranceMillis(job), withheld)
                && (!audit.queueIsGone || confirmAbsence.getAsBoolean())
            ? Optional.of(ITEMS_LOST)
            : Optional.empty();
      } catch (GleanerException e) {
        if (e.kind() != ErrorKind.TRANSIENT) {
          throw e;
        }
        audit.reset();
      }
    }
    return Optional.empty();
  }

  /**
   * Formats item indexes as ranges of 1-based numbers, such as {@code 4, 8-10}. After 50 ranges it
   * only says how many more items there are.
   */
  public static String ranges(BitSet indexes) {
    StringJoiner text = new StringJoiner(", ");
    int shown = 0;
    int from = indexes.nextSetBit(0);
    for (int i = 0; i < MAX_RANGES && from >= 0; i++) {
      int end = indexes.nextClearBit(from);
      text.add(end - from == 1 ? String.valueOf(from + 1) : (from + 1) + "-" + end);
      shown += end - from;
      from = indexes.nextSetBit(end);
    }
    int more = indexes.cardinality() - shown;
    return more == 0 ? text.toString() : text + " and " + more + " more";
  }

  /**
   * Detects missing items: unfinished items that neither the queue nor a worker has, for example
   * after the queue was purged. One check is not enough, because a delivery may be in transit. So
   * it measures, by Redis' clock, how long items have seemed missing while the Job made no
   * progress.
   */
  static final class Audit {
    /**
     * The maximum time credited between two checks. A longer gap was not observed, or the clock was
     * changed.
     */
    private static final long MAX_GAP_MILLIS = 5_000;

    private final Supplier<QueueAdmin.Depth> queue;
    private boolean queueIsGone;

    /** The Job's progress counters at the previous check, or empty before the first check. */
    private List<Long> last = List.of();

    private long lastCheckAt;
    private long missing;

    Audit(Supplier<QueueAdmin.Depth> queue) {
      this.queue = queue;
    }

    /**
     * Returns for how many milliseconds items have seemed missing. It queries the queue only if all
     * workers are idle.
     */
    long missingFor(JobSnapshot job) {
      if (!idle(job) || depth().items() > 0) {
        reset();
        return 0;
      }
      List<Long> state =
          List.of(job.done(), job.failed(), job.retries(), job.generation(), job.view().epoch());
      long since = Math.min(Math.max(job.now() - lastCheckAt, 0), MAX_GAP_MILLIS);
      missing = state.equals(last) ? missing + since : 0;
      last = state;
      lastCheckAt = job.now();
      return missing;
    }

    /** Returns the depth of the queue, with an item count of -1 if the queue does not exist. */
    QueueAdmin.Depth depth() {
      try {
        queueIsGone = false;
        return queue.get();
      } catch (GleanerException e) {
        if (e.kind() != ErrorKind.PERMANENT) {
          throw e;
        }
        queueIsGone = true;
        return new QueueAdmin.Depth(-1, 0, 0);
      }
    }

    /**
     * Returns a sentence, with a leading space, on what probably removed items from the queue. It
     * is empty if the cause is unknown.
     */
    String cause() {
      return DroppedMessages.advice(depth().returned());
    }

    /** Resets the measurement. */
    void reset() {
      last = List.of();
      missing = 0;
    }

    /**
     * Returns how many milliseconds an item can seem missing merely because a worker has failed.
     * This covers the worker's last heartbeat, the broker's timeout for it, and its lease.
     */
    static long toleranceMillis(JobSnapshot job) {
      return 2 * job.spec().shortLeaseMillis();
    }

    /**
     * Returns whether unfinished items remain although all live workers are idle. The leases of
     * dead workers expire within {@link #toleranceMillis}.
     */
    private static boolean idle(JobSnapshot job) {
      return job.total() > job.done() + job.failed()
          && !job.ended()
          && !job.view().suspended()
          && job.workers().stream()
              .filter(job::isLive)
              .allMatch(worker -> worker.info().state().equals(WorkerInfo.IDLE));
    }
  }
}
