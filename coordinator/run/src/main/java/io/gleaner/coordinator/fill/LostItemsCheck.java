package io.gleaner.coordinator.fill;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.queue.QueueAdmin;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Whether items of a Job are lost for certain: for somebody who has no input and can only fail the
 * Job. So it takes a queue that answers, nobody who leads the Job, and more time than an {@link
 * Audit} that publishes again.
 */
public final class LostItemsCheck implements Function<JobSummary, Optional<String>> {
  /** Reason of a Job that failed because items were neither in the queue nor with a worker. */
  public static final String ITEMS_LOST = "ItemsLost";

  /**
   * For so long a queue of a cluster may keep back what was with a worker that is gone: until it
   * takes that worker's node for dead (Erlang's net_ticktime, a minute and a quarter at the most).
   */
  private static final long KEPT_BACK_MILLIS = 120_000;

  private static final long EVERY_MILLIS = 1_000;
  private static final int MOST_RANGES = 50;

  private final Consumer<String> notices;
  private final Audit audit;
  private long looked;
  private String told = "";

  /** Has seen nothing yet. Tells when items look missing, and when the queue does not answer. */
  public LostItemsCheck(QueueAdmin admin, Consumer<String> notices) {
    this.audit = new Audit(admin);
    this.notices = notices;
  }

  /** {@value #ITEMS_LOST} if they are: nothing else would ever end the Job. */
  @Override
  public Optional<String> apply(JobSummary job) {
    if (!job.leader().isEmpty()) {
      audit.forget();
    } else if (Math.abs(job.now() - looked) >= EVERY_MILLIS) {
      looked = job.now();
      try {
        return isCertain(job, audit.missingFor(job)) ? Optional.of(ITEMS_LOST) : Optional.empty();
      } catch (GleanerException e) {
        if (e.kind() != ErrorKind.TRANSIENT) {
          throw e;
        }
        audit.forget();
        tell(RetryLoop.sentence(e) + " Waiting for it.");
      }
    }
    return Optional.empty();
  }

  private boolean isCertain(JobSummary job, long missing) {
    long enough = Math.max(Audit.usual(job), KEPT_BACK_MILLIS);
    if (missing == 0) {
      told = "";
    } else if (missing >= Audit.usual(job) && missing < enough) {
      tell(
          "%s of the items are neither done, nor in the queue, nor with a worker. Waiting until it is sure that they are lost."
                  .formatted(job.total() - job.done() - job.failed())
              + audit.cause());
    }
    return missing >= enough;
  }

  /** Items by their numbers, from 1: {@code 4, 8-10}; of very many the first, and how many more. */
  public static String ranges(BitSet indexes) {
    StringJoiner text = new StringJoiner(", ");
    int shown = 0;
    int from = indexes.nextSetBit(0);
    for (int i = 0; i < MOST_RANGES && from >= 0; i++) {
      int end = indexes.nextClearBit(from);
      text.add(end - from == 1 ? String.valueOf(from + 1) : (from + 1) + "-" + end);
      shown += end - from;
      from = indexes.nextSetBit(end);
    }
    int more = indexes.cardinality() - shown;
    return more == 0 ? text.toString() : text + " and " + more + " more";
  }

  private void tell(String sentence) {
    if (!sentence.equals(told)) {
      told = sentence;
      notices.accept(sentence);
    }
  }

  /**
   * Notices that items are missing: they are not terminal, and neither the queue nor a worker has
   * them, as after somebody has purged the queue. One look cannot tell, since a delivery may be on
   * its way; so it must look like that for a while, by Redis' clock, without anything having
   * happened.
   */
  static final class Audit {
    /** What a look stands for at most: nobody has seen a longer pause, and clocks may be set. */
    private static final long MOST_MILLIS = 5_000;

    private final QueueAdmin admin;

    /** What changes as soon as anything happens; empty before the first look. */
    private List<Long> last = List.of();

    private long lastLook;
    private long missing;

    Audit(QueueAdmin admin) {
      this.admin = admin;
    }

    /** How many milliseconds items have looked missing. Asks the queue only if they may be. */
    long missingFor(JobSummary job) {
      if (!idle(job) || depth().items() > 0) {
        forget();
        return 0;
      }
      List<Long> state =
          List.of(job.done(), job.failed(), job.retries(), job.generation(), job.view().epoch());
      long since = Math.min(Math.max(job.now() - lastLook, 0), MOST_MILLIS);
      missing = state.equals(last) ? missing + since : 0;
      last = state;
      lastLook = job.now();
      return missing;
    }

    /** Its items are -1 if the queue is gone. */
    QueueAdmin.Depth depth() {
      try {
        return admin.depth();
      } catch (GleanerException e) {
        if (e.kind() != ErrorKind.PERMANENT) {
          throw e;
        }
        return new QueueAdmin.Depth(-1, 0, 0);
      }
    }

    /** What has likely taken items from the queue, as a sentence behind a space. */
    String cause() {
      long returned = depth().returned();
      return returned == 0
          ? ""
          : (" The broker has taken %s message%s out of the queue itself, as a policy with a"
                  + " message-ttl, a max-length or a delivery-limit tells it to: remove that.")
              .formatted(returned, returned == 1 ? "" : "s");
    }

    /** Begins anew: what was seen so far says nothing any more. */
    void forget() {
      last = List.of();
      missing = 0;
    }

    /**
     * How long a delivery may be on its way unseen while nothing is wrong but a worker: its last
     * heartbeat, the broker's patience with it, and its lease.
     */
    static long usual(JobSummary job) {
      return 2 * job.spec().leaseMillis();
    }

    /** Items are left, and no live worker holds one; leases of dead ones end within that time. */
    private static boolean idle(JobSummary job) {
      return job.total() > job.done() + job.failed()
          && !job.ended()
          && !job.view().suspended()
          && job.workers().stream()
              .filter(job::isLive)
              .allMatch(worker -> worker.info().state().equals(WorkerInfo.IDLE));
    }
  }
}
