package io.gleaner.ledger;

import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import java.util.List;
import org.pcollections.TreePSet;

/**
 * Decides whether an item that asks to wait pauses its Job or waits by itself. An item that asks
 * again before anything has succeeded also gives way to others, because only their outcomes can
 * tell a bad item from an outage.
 */
public final class Waits {
  private static final int SOLO_FROM = 3;
  private static final int MAX_GIVING_WAY = 900;
  private static final long MAX_EXTRA_MILLIS = 600_000;
  private static final int IDLE_PER_BUSY = 4;

  private Waits() {}

  /**
   * An item's requests to wait.
   *
   * @param count the first request, and those that followed a success of another item, up to three
   * @param done the Job's number of done items at the latest request
   */
  public record Tally(int count, long done) {}

  /** The least time for which an item stays back, and whether it does so without a pause. */
  record Wait(long millis, boolean solo) {
    static final Wait NONE = new Wait(0, false);

    CommitOutcome answer(long waitMillis) {
      return solo
          ? new CommitOutcome.WaitsAlone(waitMillis)
          : new CommitOutcome.RetryAfter(waitMillis);
    }
  }

  /** Records a failure's request to wait, if it has one, and pauses the Job unless it is solo. */
  static Wait ask(LedgerDraft draft, String worker, Commit commit) {
    LedgerState state = draft.state;
    long index = commit.grant().index();
    long pause = commit.pauseMillis();
    state.givingWay = state.givingWay.minus(index);
    state.stuck = state.stuck.minus(index);
    if (pause == 0) {
      return Wait.NONE;
    }
    Tally before = state.waited.getOrDefault(index, new Tally(0, -1));
    boolean repeated = before.done() == state.done.size();
    int count = Math.min(SOLO_FROM, before.count() + (repeated ? 0 : 1));
    state.waited = state.waited.plus(index, new Tally(count, state.done.size()));
    if (repeated) {
      state.stuck = state.stuck.plus(index);
    }
    if (count == SOLO_FROM) {
      long slots = slots(state, worker);
      state.solo = state.solo.plus(index);
      long period = Math.max(pause, IDLE_PER_BUSY * commit.outcome().durationMillis());
      long extra =
          Math.min(Math.max(0, period * state.solo.size() / slots - pause), MAX_EXTRA_MILLIS);
      return new Wait(pause + extra / 2 + extra * commit.jitter() / 1_000, true);
    }
    Pace.pause(draft, pause);
    long away = state.givingWay.size();
    long unfinished = Math.max(state.mark, state.total) - state.done.size() - state.dead.size();
    if (!repeated || away >= MAX_GIVING_WAY || unfinished - state.solo.size() - away <= 1) {
      return Wait.NONE;
    }
    return new Wait(pause + Math.min(2 * pause * (1 + away), MAX_EXTRA_MILLIS), false);
  }

  /** Returns how long a failed item stays back, given its retry delay. */
  static long delay(LedgerDraft draft, long index, Wait wait, long retryDelay) {
    if (!wait.solo() && wait.millis() > 0) {
      draft.state.givingWay = draft.state.givingWay.plus(index);
    }
    return Math.max(wait.millis(), retryDelay);
  }

  /** Lets the items that have given way start again, because an item has succeeded. */
  static void endGivingWay(LedgerDraft draft) {
    LedgerState state = draft.state;
    for (long index : state.givingWay) {
      ItemHistory it = state.histories.get(index);
      if (it != null && it.notBefore() > draft.now) {
        new Schedule(draft).endDelay(index);
        state.histories =
            state.histories.plus(
                index,
                new ItemHistory(
                    it.attempts(),
                    draft.now,
                    it.releases(),
                    it.suspicion(),
                    it.error(),
                    it.token(),
                    it.failures()));
      }
    }
    state.givingWay = TreePSet.empty();
    state.stuck = TreePSet.empty();
  }

  static SoloWaiters soloWaiters(LedgerState state) {
    List<Long> all = state.solo.stream().filter(it -> !state.cancelling.contains(it)).toList();
    return new SoloWaiters(
        all.size(),
        all.stream().limit(SoloWaiters.MAX_INDEXES).toList(),
        state.stuck.stream().filter(it -> !state.cancelling.contains(it)).count());
  }

  /** Estimates the slots of all workers from those of one. */
  private static long slots(LedgerState state, String worker) {
    RegisteredWorker registered = state.workers.get(worker);
    return Math.max(
        1, registered == null ? 0 : (long) registered.info().slots() * state.workers.size());
  }
}
