package io.gleaner.ledger;

import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.ledger.Placement.Failure;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Judges hosts by the outcomes of their attempts. */
record HostOutcomes(LedgerDraft draft, Hosts hosts) {
  private static final int MAX_FAILURE_LIMIT = 100;
  private static final int MAX_DOUBLINGS = 6;
  private static final Set<Kind> FAILURES =
      Set.of(Kind.FAILED, Kind.HOST_FAILED, Kind.FAILED_FOR_GOOD);

  HostOutcomes(LedgerDraft draft) {
    this(draft, new Hosts(draft));
  }

  void success(long index, String worker) {
    String host = hosts.of(worker);
    Placement place = draft.placement(index);
    draft.forgetPlacement(index);
    if (host == null) {
      return;
    }
    for (String bad : accused(place, host)) {
      hosts.put(bad, hosts.get(bad).leftOutUntil(draft.now + hosts.waitMillis()));
      draft.state.placements.keySet().forEach(other -> refund(other, bad));
    }
    endStreak(host);
  }

  void goodChunk(long token, String worker, boolean whole) {
    String host = hosts.of(worker);
    if (host != null) {
      endStreak(host);
      if (!whole) {
        hosts.put(host, hosts.get(host).withGoodChunk(token));
      }
    }
  }

  /** Returns true if the attempt is refunded because of its host. */
  boolean failure(Grant grant, String worker, AttemptOutcome outcome) {
    String host = hosts.of(worker);
    if (host == null
        || !FAILURES.contains(outcome.kind())
        || outcome.error().startsWith(FailedAttempt.OUT_OF_MEMORY)) {
      return false;
    }
    Placement place = draft.placement(grant.index());
    boolean ownWork = outcome.kind() == Kind.HOST_FAILED && place.failedOn().isEmpty();
    Failure before = place.failedOn().getOrDefault(host, new Failure(-1, 0));
    int streak = before.streak();
    if (hosts.isUsable(host) && grant.token() > hosts.get(host).goodChunk()) {
      extendStreak(host, ownWork, outcome.error() + "\0" + outcome.errorTail());
      streak = hosts.get(host).streak();
    }
    for (String other : accused(place, host)) {
      HostRecord record = hosts.get(other);
      hosts.put(
          other,
          record
              .withFailures(draft.state.failureLimit - 1, record.error())
              .withPause(0, false, record.resumeAt()));
    }
    boolean refunded =
        outcome.kind() != Kind.FAILED_FOR_GOOD
            && (ownWork || !hosts.isUsable(host))
            && hosts.isHeldBack(host)
            && Refunds.take(draft, grant.index());
    place = place.withFailure(host, streak, before.attempts() + (refunded ? 0 : 1));
    draft.place(
        grant.index(),
        draft.now - place.homeSince() < hosts.waitMillis() ? place.withHome("", 0) : place);
    return refunded;
  }

  /**
   * Returns the paused hosts on which this item has failed, and which its outcome on {@code judge}
   * shows to be good or bad.
   */
  private List<String> accused(Placement place, String judge) {
    return place.failedOn().entrySet().stream()
        .filter(it -> it.getValue().streak() == hosts.get(it.getKey()).streak())
        .map(Map.Entry::getKey)
        .filter(host -> hosts.isFailing(host) && hosts.isHealthy(judge))
        .toList();
  }

  private void refund(long index, String host) {
    Failure failure = draft.placement(index).failedOn().get(host);
    ItemHistory history = draft.history(index);
    if (failure != null
        && failure.attempts() > 0
        && history.attempts() > 0
        && draft.backup(index) == null
        && Refunds.take(draft, index)) {
      draft.state.histories =
          draft.state.histories.plus(index, history.withAttempts(history.attempts() - 1));
      Lease lease = draft.state.leases.get(index);
      if (lease != null) {
        draft.state.leases =
            draft.state.leases.plus(index, lease.counting(Math.max(1, lease.attempt() - 1)));
      }
      draft.place(
          index,
          draft.placement(index).withFailure(host, failure.streak(), failure.attempts() - 1));
      refund(index, host);
    }
  }

  private void endStreak(String host) {
    int failures = hosts.get(host).failures();
    if (hosts.isUsable(host) && failures > 0) {
      if (hosts.isFailing(host)) {
        draft.state.hosts.keySet().stream().filter(hosts::isFailing).forEach(hosts::clear);
      } else {
        hosts.clear(host);
      }
      draft.state.failureLimit =
          Math.max(draft.state.failureLimit, Math.min(3 * failures, MAX_FAILURE_LIMIT));
    }
  }

  private void extendStreak(String host, boolean ownWork, String error) {
    HostRecord record = hosts.get(host);
    int limit = draft.state.failureLimit;
    record = record.withFailures(Math.max(record.failures() + 1, ownWork ? limit : 0), error);
    if (record.failures() >= limit) {
      int probes = Math.min(record.probes() + (record.probing() ? 1 : 0), MAX_DOUBLINGS);
      record = record.withPause(probes, false, draft.now + (hosts.pauseMillis() << probes));
    }
    hosts.put(host, record);
  }
}
