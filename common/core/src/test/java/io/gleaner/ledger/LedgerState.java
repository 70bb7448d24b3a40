package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * The ledger's state for one Job. {@link LedgerRules} decides from it, and the Redis scripts keep
 * the same data in the Job's keys. States are shared, so make a {@link #copy} before changing one.
 */
public final class LedgerState implements Cloneable {
  /** The state with neither a Job nor a tombstone. */
  public static final LedgerState NOTHING = new LedgerState();

  /** Distinguishes this Job from earlier ones of the same name. It is empty if there is no Job. */
  public String uid = "";

  /** Raised when an ended Job is reopened. */
  public long generation;

  /** The Redis process the ledger was last used in. */
  public String runId = "";

  /** Raised by every recovery from a restart, and by every reopening. */
  public long epoch;

  /** The Job's settings. */
  public LedgerSpec spec = Specs.of("");

  /** When the Job was created or last reopened, in milliseconds on the ledger's clock. */
  public long openedAt;

  /** When the Job was created, or 0 until reopening it has moved {@link #openedAt}. */
  public long createdAt;

  /** When the Job last ended, or 0 if it never has. */
  public long endedAt;

  /** The broker has confirmed every item whose index is below the mark. */
  public long mark;

  /** The digest of the items below the mark. */
  public String digest = "";

  /** The number of items, including found items, or -1 until the Job is sealed. */
  public long total = -1;

  /** Whether the Job is active, complete or failed. */
  public Phase phase = Phase.ACTIVE;

  /** Why the Job failed, or empty if it has not. */
  public String reason = "";

  /** The last generation whose --on-end notification was delivered. */
  public long told;

  /** The leader's estimate of the time left in milliseconds, or -1 if none was made. */
  public long estimate = -1;

  /** While this is true, nothing is granted. */
  public boolean suspended;

  /** While this is true, nothing is granted, and the Job is suspended once nothing runs. */
  public boolean draining;

  /**
   * How far the ledger's clock is ahead of the Redis clock, in microseconds. It grows when the
   * Redis clock is set back.
   */
  public long clockAhead;

  /** When the ledger was last used, to a tenth of a second, on its own clock in microseconds. */
  public long clock;

  /** The last fencing token given. */
  public long lastToken;

  /**
   * The end of the settling period. Until then nothing is granted and the Job is not quiescent,
   * because the holders of lost leases may still be working.
   */
  public long settlingUntil;

  /**
   * The time from which the rate limit measures the gap to the next start, in microseconds; 0
   * without a rate.
   */
  public long lastStart;

  /** When the next worker that claims too soon should ask again, in microseconds. */
  public long nextTurn;

  /**
   * The end of the pause that an exit code has asked for, in microseconds. Nothing starts before
   * it.
   */
  public long pausedUntil;

  /** The process that may fill and coordinate the Job. */
  public Leader leader = Leader.NOBODY;

  /** Indexes of the items that are done. */
  public PSortedSet<Long> done = TreePSet.empty();

  /** The dead letters. */
  public PSortedMap<Long, DeadLetter> dead = TreePMap.empty();

  /** The items that a user has cancelled and that are not dead letters yet. */
  public PSortedSet<Long> cancelling = TreePSet.empty();

  /** The dead letters that were cancelled. */
  public PSortedSet<Long> cancelled = TreePSet.empty();

  /** The leases of items and chunks, by index. */
  public PSortedMap<Long, Lease> leases = TreePMap.empty();

  /** The chunks that are never granted again, and whose items are handled individually. */
  public PSortedSet<Long> loose = TreePSet.empty();

  /** The backup attempts of leased items. */
  public PSortedMap<Long, Backup> backups = TreePMap.empty();

  /** The histories of the unfinished items that were granted before. */
  public PSortedMap<Long, ItemHistory> histories = TreePMap.empty();

  /** How many attempts each unfinished item was given back. */
  public PSortedMap<Long, Integer> refunds = TreePMap.empty();

  /** How often each unfinished item has continued from a checkpoint. */
  public PSortedMap<Long, Integer> continued = TreePMap.empty();

  /** How often each unfinished item has asked to wait. */
  public PSortedMap<Long, Waits.Tally> waited = TreePMap.empty();

  /** The items that wait by themselves. */
  public PSortedSet<Long> solo = TreePSet.empty();

  /** The items that have given way to others since the last success. */
  public PSortedSet<Long> givingWay = TreePSet.empty();

  /** The items that have asked to wait twice since the last success. */
  public PSortedSet<Long> stuck = TreePSet.empty();

  /** How often all items together have continued from a checkpoint. */
  public long continuations;

  /** The number of done items at which successes have made up for the failed first attempts. */
  public long debtPaidAt;

  /** How many failures in a row pause a host; 0 while the Job has had only one host. */
  public int failureLimit;

  /** Until when items wait for hosts that are starting; -1 if that wait has not begun. */
  public long expectedUntil;

  /** The hosts on which attempts have failed. */
  public PSortedMap<String, HostRecord> hosts = TreePMap.empty();

  /** The hosts that unfinished items avoid or prefer. */
  public PSortedMap<Long, Placement> placements = TreePMap.empty();

  /** The bodies of the items that wait for another host. */
  public PSortedMap<Long, Bytes> offers = TreePMap.empty();

  /** The items of the backlog, each of which is either ready or taken. */
  public PSortedMap<Long, BacklogEntry> backlog = TreePMap.empty();

  /** The items of the backlog that may be taken, by {@link BacklogEntry#key}. */
  public PSortedMap<String, Long> ready = TreePMap.empty();

  /** When to look again at each other item of the backlog. */
  public PSortedMap<Long, Long> taken = TreePMap.empty();

  /** The items of the backlog for which a worker is making room. */
  public PSortedMap<Long, BacklogEntry.Awaited> awaited = TreePMap.empty();

  /** The worker that computed the needs of each item of the backlog, unless the leader did. */
  public PSortedMap<Long, String> addedBy = TreePMap.empty();

  /** When the memory of these items of the backlog last doubled. */
  public PSortedMap<Long, Long> grownAt = TreePMap.empty();

  /** The workers that the leader can start for items that have run out of memory. */
  public Backlog.Growth growth = Backlogs.NO_GROWTH;

  /** When {@link #growth} lapses. */
  public long growthUntil;

  /** The highest rank that the backlog has had. */
  public long highestRank = -1;

  /** The sizes of the workers that take items from the backlog. */
  public PSortedMap<String, BacklogEntry.Range> sizes = TreePMap.empty();

  /** The reason with which each worker was excused. */
  public PSortedMap<String, String> excused = TreePMap.empty();

  /** Former dead letters on their way back to the queue. */
  public PSortedMap<Long, Bytes> republish = TreePMap.empty();

  /** Items that others have found and that are not done, by their own indexes. */
  public PSortedMap<Long, FoundItem> found = TreePMap.empty();

  /** The registered workers. */
  public PSortedMap<String, RegisteredWorker> workers = TreePMap.empty();

  /** Every grant that its worker has not given back, superseded ones included. */
  public PSortedMap<Grant, String> grants = TreePMap.empty();

  /** The results that have yet to be collected. */
  public PVector<ItemResult> results = TreePVector.empty();

  /**
   * The positions of the results that were committed in one chunk with the preceding result, and
   * are discarded with it.
   */
  public PSortedSet<Long> together = TreePSet.empty();

  /** The position of the first uncollected result, which is the number of deleted results. */
  public long resultsFrom;

  /** The size of the uncollected results, in bytes. */
  public long resultBytes;

  /**
   * How many attempts failed or were lost and were followed, or may yet be followed, by another.
   */
  public long retries;

  /** Whether the Job was submitted. The fields down to {@link #endClaim} are only for such Jobs. */
  public boolean submitted;

  /** The id of the queues in use, or {@link Submission#NO_QUEUES}. */
  public long queues;

  /** The ids of the queues that the Job has given up, and that may still exist. */
  public PVector<Long> retiredQueues = TreePVector.empty();

  /** Whether the Job's deletion has begun. */
  public boolean deleting;

  /** How long the Job is kept after its end, or {@link LedgerSpec#UNSET}. */
  public long keepMillis;

  /** See {@link SubmittedInput#parameters}. */
  public Bytes parameters = Bytes.EMPTY;

  /** See {@link SubmittedInput#fingerprint}. */
  public String fingerprint = "";

  /** Whether the ledger keeps the Job's items. */
  public boolean hasList;

  /** The bodies of the unfinished items of such a Job, unless they are in {@link #found}. */
  public PSortedMap<Long, Bytes> list = TreePMap.empty();

  /** When items are due; see {@link Schedule}. */
  public PSortedMap<Long, Long> schedule = TreePMap.empty();

  /** See {@link Submission.End#callbackUntil}. */
  public long callbackUntil;

  /** The latest claim of an end, which may be that of an earlier generation. */
  public EndClaim endClaim = EndClaim.NONE;

  /** The verdict of a deleted Job and its uid. */
  public @Nullable Tombstone tombstone;

  /** Returns a copy that the caller may change. */
  public LedgerState copy() {
    try {
      return (LedgerState) clone();
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("states can be cloned", e);
    }
  }

  private Map<String, Object> values() {
    Map<String, Object> values = new TreeMap<>();
    try {
      for (Field field : LedgerState.class.getFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          values.put(field.getName(), Optional.ofNullable(field.get(this)));
        }
      }
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("its fields are public", e);
    }
    return values;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LedgerState that && values().equals(that.values());
  }

  @Override
  public int hashCode() {
    return values().hashCode();
  }

  @Override
  public String toString() {
    return values().toString();
  }

  /** Returns true if the Job exists. */
  public boolean present() {
    return !uid.isEmpty();
  }

  /** Returns true if an item is done or a dead letter, or if a chunk is loose. */
  public boolean terminal(long index) {
    return loose.contains(index) || done.contains(index) || dead.containsKey(index);
  }

  /**
   * The process that may fill and coordinate the Job.
   *
   * @param holder the leader's name
   * @param token the token that its requests carry, or 0 if there is no leader
   * @param until when its lead expires, in milliseconds on the ledger's clock
   */
  public record Leader(String holder, long token, long until) {
    /** Nobody leads. */
    public static final Leader NOBODY = new Leader("", 0, 0);
  }

  /**
   * The right to act on the end of one generation of a submitted Job.
   *
   * @param holder the worker that has it, or empty during the delay after a failure
   * @param since when that worker took it, or 0
   * @param until the time before which no other worker may take it
   * @param failures how often acting on this end has failed
   */
  public record EndClaim(
      long generation, String holder, long since, long until, int failures, String error) {
    /** Nobody has claimed the end. */
    public static final EndClaim NONE = new EndClaim(0, "", 0, 0, 0, "");
  }

  /**
   * The record that remains of a deleted Job.
   *
   * @param uid the Job's uid
   * @param verdict the Job's final state
   */
  public record Tombstone(String uid, JobView verdict) {}
}
