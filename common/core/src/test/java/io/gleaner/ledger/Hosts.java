package io.gleaner.ledger;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Knows which hosts are up, and which of them get no items. */
record Hosts(LedgerDraft draft) {
  private static final int FIRST_FAILURE_LIMIT = 5;

  long pauseMillis() {
    return unitMillis() / 3;
  }

  long waitMillis() {
    return 8 * unitMillis();
  }

  long unitMillis() {
    return Math.min(draft.state.spec.leaseMillis(), 15_000);
  }

  void watch() {
    if (draft.state.failureLimit == 0) {
      draft.state.failureLimit = FIRST_FAILURE_LIMIT;
    }
  }

  HostRecord get(String host) {
    return draft.state.hosts.getOrDefault(host, HostRecord.NEW);
  }

  void put(String host, HostRecord record) {
    draft.state.hosts = draft.state.hosts.plus(host, record);
  }

  void clear(String host) {
    put(host, get(host).cleared());
  }

  /** Returns a worker's host, or null if the worker is not registered or the rules are off. */
  @Nullable String of(String worker) {
    return draft.state.failureLimit > 0 && draft.state.workers.containsKey(worker)
        ? draft.hostOf(worker)
        : null;
  }

  boolean isUsable(String host) {
    return !get(host).leftOut();
  }

  boolean isHealthy(String host) {
    return isUsable(host) && get(host).failures() < draft.state.failureLimit;
  }

  boolean isInDoubt(String host) {
    return isUsable(host) && !isHealthy(host) && get(host).accusedAt() == 0;
  }

  boolean itemsMayBeRetried() {
    return draft.state.spec.retry().maxAttempts() > 1;
  }

  boolean isOnTrial(String host) {
    HostRecord record = get(host);
    return record.leftOut()
        ? itemsMayBeRetried() && (record.probing() || draft.now >= record.trialAt())
        : record.accusedAt() > 0;
  }

  boolean takesItems(String worker) {
    JobSnapshot.RegisteredWorker it = draft.state.workers.get(worker);
    return it != null
        && draft.now < it.seenAt() + draft.state.spec.shortLeaseMillis()
        && it.info().slots() > 0
        && !it.info().state().equals(WorkerInfo.STOPPING);
  }

  boolean anyUp(Predicate<String> test) {
    return draft.state.workers.keySet().stream()
        .filter(this::takesItems)
        .map(draft::hostOf)
        .anyMatch(test);
  }

  boolean moreExpected() {
    return draft.state.expectedUntil < 0 || draft.now < draft.state.expectedUntil;
  }

  void beginWait() {
    if (draft.state.expectedUntil < 0) {
      draft.state.expectedUntil = draft.now + waitMillis();
    }
  }

  boolean isHeldBack(String host) {
    if (!isUsable(host)) {
      return draft.now < get(host).resumeAt()
          || moreExpected()
          || anyUp(this::isUsable)
          || !draft.has(LedgerRule.THE_LAST_HOST_WORKS);
    }
    return !isHealthy(host)
        && (moreExpected() || anyUp(this::isHealthy))
        && draft.has(LedgerRule.FAILING_HOSTS_PAUSE);
  }

  boolean holdsBack(String worker) {
    String host = of(worker);
    return host != null && isHeldBack(host);
  }

  void arrive(String host) {
    if (draft.state.failureLimit == 0) {
      if (anyUp(other -> !other.equals(host))) {
        watch();
      }
    } else if (!isUsable(host) && !anyUp(host::equals)) {
      put(
          host,
          isOnTrial(host) ? get(host).leftOutUntil(draft.now + waitMillis()) : get(host).cleared());
    }
  }

  LedgerReply expect(boolean more) {
    draft.state.expectedUntil = more ? -1 : 0;
    if (more) {
      watch();
    }
    return new LedgerReply.Accepted();
  }

  LedgerReply forget() {
    draft.state.hosts.keySet().forEach(this::clear);
    draft.state.placements.forEach((index, place) ->
        draft.state.placements = draft.state.placements.plus(index, place.waitingUntil(0)));
    draft.state.failureLimit = Math.min(draft.state.failureLimit, FIRST_FAILURE_LIMIT);
    return expect(false);
  }

  List<FailingHost> failing() {
    return draft.state.hosts.keySet().stream()
        .filter(host -> !isUsable(host) || isHeldBack(host))
        .map(host -> FailingHost.of(host, !isUsable(host), isOnTrial(host), get(host).error()))
        .toList();
  }
}
