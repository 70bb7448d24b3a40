package io.gleaner.coordinator.submitted;

import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerRules;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.MemoryLedger;
import io.gleaner.ledger.RedisInstance;
import io.gleaner.ledger.Submission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One state of the model: the ledger, the index, the broker and the processes. A list has one item,
 * so a message is just the uid of its try. A move changes a {@link #copy}.
 */
final class ModelWorld {
  /** The duration of every lease, lead and claim. Each {@link #tick} ends them all. */
  static final long LEASE_MILLIS = 10_000;

  /** The stamp of an entry that is no longer due. */
  static final long SETTLED = -1;

  final Scenario scenario;
  private final LedgerRules rules;
  private final @Nullable ClientRule removed;
  private RedisInstance redis = new RedisInstance("first", 1_700_000_000_000_000L);
  private long counter;

  LedgerState ledger = LedgerState.NOTHING;

  /** What a crash would leave of the ledger, or null if none can happen any more. */
  @Nullable LedgerState durable;

  /** The stamp of each entry, by uid. */
  final SortedMap<String, Long> index = new TreeMap<>();

  /** What a crash would leave of the index, or null if none can happen any more. */
  @Nullable SortedMap<String, Long> durableIndex;

  /** The messages of each queue, as a text with one letter for each. */
  final SortedMap<Long, String> queues = new TreeMap<>();

  /** The queues that a process has declared too late, and has died before it could delete. */
  final SortedSet<Long> orphans = new TreeSet<>();

  /** The uid and generation of each end for which onEnd was called. */
  final SortedSet<String> handled = new TreeSet<>();

  /** The uids of the Jobs for which submit() has returned. */
  final SortedSet<String> promised = new TreeSet<>();

  final List<ModelProcess> processes = new ArrayList<>();
  @Nullable Invariant violated;

  ModelWorld(Scenario scenario, LedgerRules rules, @Nullable ClientRule removed) {
    this.scenario = scenario;
    this.rules = rules;
    this.removed = removed;
  }

  ModelWorld copy() {
    ModelWorld copy = new ModelWorld(scenario, rules, removed);
    copy.redis = redis;
    copy.counter = counter;
    copy.ledger = ledger;
    copy.durable = durable;
    copy.index.putAll(index);
    copy.durableIndex = durableIndex;
    copy.queues.putAll(queues);
    copy.orphans.addAll(orphans);
    copy.handled.addAll(handled);
    copy.promised.addAll(promised);
    processes.forEach(process -> copy.processes.add(process.copyInto(copy)));
    return copy;
  }

  boolean has(ClientRule rule) {
    return rule != removed;
  }

  void require(boolean holds, Invariant invariant) {
    if (!holds && violated == null) {
      violated = invariant;
    }
  }

  /** Returns a number that is larger than all earlier ones. */
  long nextNumber() {
    return ++counter;
  }

  LedgerReply send(String uid, LedgerRequest request) {
    LedgerRules.Applied applied = rules.apply(ledger, uid, request, redis);
    ledger = applied.state();
    return applied.reply();
  }

  Optional<JobSnapshot> job() {
    return MemoryLedger.summaryOf(ledger, redis);
  }

  /** Returns the ledger as a crash would leave it now. */
  LedgerState afterCrash() {
    return durable == null ? ledger : durable;
  }

  /** Records that submit() returns for a Job, unless it has been deleted meanwhile. */
  void promise(String uid) {
    if (ledger.uid.equals(uid)) {
      require(afterCrash().uid.equals(uid) && afterCrash().total >= 0, Invariant.NO_LOST_ITEM);
      if (ledger.hasList) {
        promised.add(uid);
      }
    }
  }

  /** A small list is sealed before its entry is certain, so it has one only once it is promised. */
  boolean needsEntry(JobSnapshot job) {
    return !job.hasList() || promised.contains(job.uid());
  }

  void barrier() {
    durable = durable == null ? null : ledger;
  }

  void indexBarrier() {
    durableIndex = durableIndex == null ? null : new TreeMap<>(index);
  }

  boolean isDue(String uid) {
    return index.getOrDefault(uid, SETTLED) != SETTLED;
  }

  /** Returns the name of the queue with an id. */
  long queue(long id) {
    return has(ClientRule.QUEUES_HAVE_THEIR_OWN_NAMES) || id == Submission.NO_QUEUES ? id : 1;
  }

  /** Returns false if the queue does not exist. */
  boolean publish(long id, String uid) {
    return queues.computeIfPresent(queue(id), (name, old) -> old.contains(uid) ? old : old + uid)
        != null;
  }

  void tick() {
    redis = new RedisInstance(redis.runId(), redis.nowMicros() + 2_000 * LEASE_MILLIS);
    processes.forEach(ModelProcess::onTick);
  }

  void crash() {
    ledger = afterCrash();
    durable = null;
    redis = new RedisInstance("second", redis.nowMicros() + 1_000);
    send("", new LedgerRequest.Recover(false));
    processes.forEach(ModelProcess::onCrash);
  }

  void crashIndex() {
    if (durableIndex != null) {
      index.clear();
      index.putAll(durableIndex);
      durableIndex = null;
    }
  }

  /** Returns a text that is equal for states that differ only in times, tokens, ids and stamps. */
  String fingerprint() {
    List<Long> ids = new ArrayList<>(List.of(Submission.NO_QUEUES));
    StringBuilder out = new StringBuilder();
    print(ledger, ids, out);
    if (durable != null) {
      print(durable, ids, out);
    }
    queues.forEach((id, held) -> out.append(rename(id, ids) + held + orphans.contains(id)));
    index.keySet().forEach(uid -> out.append(uid).append(isDue(uid) ? '+' : '-'));
    SortedMap<String, Long> stored = durableIndex;
    if (stored != null) {
      out.append('/');
      stored.forEach((uid, stamp) -> out.append(uid).append(printStamp(uid, stamp)));
    }
    // The caretakers are interchangeable, so their order is ignored.
    return out
        + processes.stream().map(it -> it.print(ids)).sorted().collect(Collectors.joining(";"));
  }

  private void print(LedgerState state, List<Long> ids, StringBuilder out) {
    out.append(state.tombstone == null ? "" : state.tombstone.uid()).append('(');
    JobSnapshot job = MemoryLedger.summaryOf(state, redis).orElse(null);
    if (job != null) {
      Submission submission = job.submission().orElseThrow();
      out.append(job.uid()).append(job.generation()).append(job.view().phase());
      out.append(job.total()).append(job.done()).append(job.failed());
      out.append(submission.toRepublish());
      for (boolean flag :
          List.of(
              job.told(),
              promised.contains(job.uid()),
              state.schedule.isEmpty(),
              handled.contains(job.uid() + job.generation()),
              submission.deleting(),
              job.hasLiveWorkers(),
              !job.leader().isEmpty(),
              job.now() < state.settlingUntil,
              job.now() < submission.end().claimedUntil())) {
        out.append(flag ? 'y' : 'n');
      }
      out.append(rename(queue(submission.queues()), ids));
      submission.retiredQueues().forEach(id -> out.append(rename(queue(id), ids)));
    }
    out.append(')');
  }

  /** Tells whether a stamp is the present one of its entry, or the one that a crash would leave. */
  int printStamp(String uid, long stamp) {
    boolean isStored = durableIndex != null && durableIndex.getOrDefault(uid, 0L) == stamp;
    return stamp == SETTLED
        ? 4
        : (index.getOrDefault(uid, 0L) == stamp ? 2 : 0) + (isStored ? 1 : 0);
  }

  /** Numbers the ids of queues in the order of their first appearance. */
  static int rename(long id, List<Long> ids) {
    if (!ids.contains(id)) {
      ids.add(id);
    }
    return ids.indexOf(id);
  }
}
