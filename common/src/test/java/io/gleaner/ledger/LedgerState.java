package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.JobSummary.RegisteredWorker;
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
 * All that the ledger knows of one Job: what {@link LedgerRules} decides from, and what the Redis
 * scripts keep in the keys of the Job's hash tag. Whoever changes it changes a copy.
 */
public final class LedgerState implements Cloneable {
  /** No Job and no trace of one. */
  public static final LedgerState NOTHING = new LedgerState();

  /** The Job's identity, new at every opening; empty when there is no Job. */
  public String uid = "";

  /** Raised when an ended Job is reopened. */
  public long generation;

  /** The Redis process the ledger was last used in. */
  public String runId = "";

  /** Raised by every recovery from a restart, and by every reopening. */
  public long epoch;

  /** What was asked for. */
  public LedgerSpec spec = Specs.of("");

  /** When, on Redis' clock in milliseconds; a reopening counts anew. */
  public long openedAt;

  /** Every item below it is confirmed by the broker. */
  public long mark;

  /** Of the items below the mark. */
  public String digest = "";

  /** How many items there are, with what was found; −1 until sealed. */
  public long total = -1;

  /** Where the Job stands. */
  public Phase phase = Phase.ACTIVE;

  /** Why it failed. */
  public String reason = "";

  /** The generation whose end was told. */
  public long told;

  /** The leader's estimate of the time left in milliseconds, or -1 if none was made. */
  public long estimate = -1;

  /** Nothing is granted. */
  public boolean suspended;

  /** Nothing is granted, and the Job is suspended once nothing runs. */
  public boolean draining;

  /**
   * By how much the ledger's clock is ahead of Redis', in microseconds: it stays so when that is
   * set back.
   */
  public long clockAhead;

  /** When the ledger was last used, to a tenth of a second, on its own clock in microseconds. */
  public long clock;

  /** The last fencing token given. */
  public long lastToken;

  /** Until then nothing is granted or quiescent, since holders of lost leases may be at work. */
  public long settlingUntil;

  /** The last step at which an attempt started, in microseconds; 0 without a rate. */
  public long lastStart;

  /** The turn of the next worker that comes too soon, in microseconds. */
  public long nextTurn;

  /** Until then nothing starts, as an exit code has asked for, in microseconds. */
  public long pausedUntil;

  /** Who may fill and coordinate. */
  public Leader leader = Leader.NOBODY;

  /** Indexes of the items that are done. */
  public PSortedSet<Long> done = TreePSet.empty();

  /** The dead letters. */
  public PSortedMap<Long, DeadLetter> dead = TreePMap.empty();

  /** The items that a user has cancelled and that are not dead letters yet. */
  public PSortedSet<Long> cancelling = TreePSet.empty();

  /** The dead letters that were cancelled. */
  public PSortedSet<Long> cancelled = TreePSet.empty();

  /** Of the items in flight. */
  public PSortedMap<Long, Lease> leases = TreePMap.empty();

  /** Chunks that are granted no more: their items are single ones. */
  public PSortedSet<Long> loose = TreePSet.empty();

  /** Of backup attempts, each beside a lease. */
  public PSortedMap<Long, Backup> backups = TreePMap.empty();

  /** Of the items that were started in vain. */
  public PSortedMap<Long, ItemHistory> histories = TreePMap.empty();

  /** How many attempts each unfinished item was given back. */
  public PSortedMap<Long, Integer> refunds = TreePMap.empty();

  /** How often each unfinished item has continued from a checkpoint. */
  public PSortedMap<Long, Integer> continued = TreePMap.empty();

  /** How often all items together have continued from a checkpoint. */
  public long continuations;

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

  /** When the memory of these items of the backlog last doubled. */
  public PSortedMap<Long, Long> grownAt = TreePMap.empty();

  /** The workers that the leader can start for them. */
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

  /** Waiting to be collected. */
  public PVector<ItemResult> results = TreePVector.empty();

  /** Numbers of results that were committed with the one before, and are discarded with it. */
  public PSortedSet<Long> together = TreePSet.empty();

  /** How many results were collected and deleted before them. */
  public long resultsFrom;

  /** The size of those that wait. */
  public long resultBytes;

  /**
   * How many attempts failed or were lost and were followed, or may yet be followed, by another.
   */
  public long retries;

  /** The verdict of a deleted Job and its uid. */
  public @Nullable Tombstone tombstone;

  /** The same, to be changed. */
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

  /** Whether there is a Job. */
  public boolean present() {
    return !uid.isEmpty();
  }

  /** Whether an item is done or a dead letter, or a chunk loose. */
  public boolean terminal(long index) {
    return loose.contains(index) || done.contains(index) || dead.containsKey(index);
  }

  /**
   * Who may fill and coordinate.
   *
   * @param holder its name
   * @param token what its requests carry, 0 for nobody
   * @param until when its lead ends unless renewed, on Redis' clock in milliseconds
   */
  public record Leader(String holder, long token, long until) {
    /** Nobody leads. */
    public static final Leader NOBODY = new Leader("", 0, 0);
  }

  /**
   * What stays of a deleted Job.
   *
   * @param uid whose it is
   * @param verdict how it had ended
   */
  public record Tombstone(String uid, JobView verdict) {}
}
