package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.retry.RetryPolicy;
import io.gleaner.worker.state.InFlightItem.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Commits finished items and claims waiting ones. Both travel in one {@code Exchange} request to
 * the ledger. Only a distant worker has more than one such request in flight.
 */
final class Exchanges {
  /** Limits the bytes of items and outputs in one request. The first item always fits. */
  static final long MAX_REQUEST_BYTES = 4L << 20;

  private static final int MAX_IN_FLIGHT = 4;

  /**
   * In a Job with a high rate limit, the ledger grants at once the starts that were missed within
   * this many microseconds.
   */
  private static final long CATCH_UP_MICROS = 10_000;

  static void exchange(WorkerDraft draft) {
    if (!draft.registered()
        || !(draft.canSend(LedgerRequest.Exchange.class) || mayOverlap(draft))) {
      return;
    }
    List<Commit> commits = commits(draft);
    List<Claim> claims = new ArrayList<>();
    if (draft.working()
        && draft.due(draft.admission.claimsPausedUntil())
        && !AllocationRules.hidesFailure(draft)) {
      List<InFlightItem> waiting = inClaimOrder(draft);
      // Do not prefetch while claiming a suspect item, which may crash this worker.
      boolean suspect = !waiting.isEmpty() && waiting.get(0).suspect;
      boolean batch =
          !suspect && draft.workload.prefetch().ahead() > 0 && !Reservations.allHaveSlots(draft);
      int room = Math.min(suspect ? draft.freeSlots() : draft.room(), maxClaimsUnderRate(draft));
      if (!waiting.isEmpty() && waiting.get(0).isolated && Isolation.isClear(draft)) {
        room = 1;
      } else if (room == 0
          && !waiting.isEmpty()
          && MemoryShares.isCheckDue(draft, waiting.get(0))) {
        room = 1;
      }
      // The claim of an item that is over starts nothing, so it needs no room.
      waiting.addAll(Reservations.over(draft));
      long bytes = 0;
      int chunkRoom = ChunkRoom.forClaims(draft);
      for (InFlightItem item : waiting) {
        if (Chunk.is(item.index()) && !item.opened && !draft.usesBacklog() && chunkRoom-- <= 0) {
          continue;
        }
        bytes += item.bodyWanted ? item.work.body().size() : 0;
        if ((item.over || item.opened || claims.size() < room)
            && (bytes <= MAX_REQUEST_BYTES || claims.isEmpty())) {
          claims.add(claim(item, batch, Pauses.apply(draft)));
          draft.items.put(item.forAnotherClaim(Step.CLAIMING, item.bodyWanted, batch));
        }
      }
    }
    if (!commits.isEmpty() || !claims.isEmpty()) {
      draft.session.beginExchange();
      draft.send(
          new LedgerRequest.Exchange(draft.settings.id(), commits, claims)
              .on(draft.settings.host(), draft.settings.keepsItems()));
    }
  }

  /**
   * Returns true if an exchange may follow others that have no reply yet. They concern different
   * items, and the ledger handles them in order. Large commits do not overlap, and a rate limit
   * needs each reply for the next turn.
   */
  private static boolean mayOverlap(WorkerDraft draft) {
    return draft.distance.isFar()
        && draft.session.exchanges() < MAX_IN_FLIGHT
        && !draft.recoversOrLeaves()
        && !draft.session.regaining()
        && !draft.spec().hasRate()
        && draft.now >= draft.admission.claimsPausedUntil()
        && draft.state.uncommittedBytes() <= draft.distance.commitBytes();
  }

  /**
   * Returns how many claims are worth sending under the Job's rate limit: as many as the ledger may
   * grant at once, plus one whose refusal tells the worker its next turn. Without a rate limit,
   * there is no maximum.
   */
  private static int maxClaimsUnderRate(WorkerDraft draft) {
    long step = draft.spec().stepMicros();
    return step == 0 ? Integer.MAX_VALUE : (int) (2 + CATCH_UP_MICROS / step);
  }

  /**
   * Builds the commits for the next request and marks their items as COMMITTING. Large outputs are
   * spread over several requests, because each is in memory several times while it is sent, and
   * delays the next heartbeat.
   */
  private static List<Commit> commits(WorkerDraft draft) {
    List<Commit> commits = new ArrayList<>();
    long bytes = 0;
    for (InFlightItem item : draft.items.inStep(Step.ENDED)) {
      if (item.commitAt != 0 && !draft.due(item.commitAt)) {
        continue;
      }
      Commit next = commit(item);
      bytes += sizeOf(next);
      if (bytes > draft.distance.commitBytes() && !commits.isEmpty()) {
        return commits;
      }
      commits.add(next);
      draft.items.put(item.moveTo(Step.COMMITTING));
    }
    return commits;
  }

  /**
   * Returns the waiting items in the order in which to claim them: isolated, then those that need
   * more memory, then suspect, then offered, then the rest, of which those that keep asking to wait
   * go last. While the Job drains, and until the rate limit gives this worker its next turn, only
   * items that already have an outcome are returned, since they need no new start.
   */
  private static List<InFlightItem> inClaimOrder(WorkerDraft draft) {
    List<InFlightItem> waiting = new ArrayList<>(draft.items.inStep(Step.WAITING));
    waiting.removeIf(
        item -> item.outcome == null && (draft.draining() || !draft.due(draft.admission.turnAt())));
    waiting.removeIf(item -> item.outcome == null && !Reservations.mayRun(draft, item));
    waiting.sort(
        Comparator.<InFlightItem>comparingInt(item ->
                item.isolated
                    ? 0
                    : item.extraShares > 0 ? 1 : item.suspect ? 2 : item.offered ? 3 : 4)
            .thenComparing(InFlightItem::goesLast)
            .thenComparingLong(item -> Reservations.rank(draft, item))
            .thenComparingLong(ChunkRoom::rank));
    return waiting;
  }

  private static Commit commit(InFlightItem item) {
    Grant grant = Objects.requireNonNull(item.grant);
    AttemptOutcome outcome = Objects.requireNonNull(item.outcome);
    long pause = outcome.kind() == AttemptOutcome.Kind.IGNORED ? outcome.pauseMillis() : 0;
    int jitter = jitter(grant.token());
    return new Commit(grant, item.attempt, item.work.body(), outcome, jitter, pause);
  }

  private static long sizeOf(Commit commit) {
    return (long) commit.item().size() + commit.outcome().size();
  }

  private static Claim claim(InFlightItem item, boolean batch, boolean pausable) {
    long index = item.index();
    return new Claim(
        index,
        jitter(index),
        item.bodyWanted ? item.work.body() : null,
        batch,
        item.isolated,
        pausable,
        item.earlyBelow);
  }

  /**
   * Derives a retry jitter from a seed. A hash is used instead of a random number so that the state
   * machine remains a pure function.
   */
  private static int jitter(long seed) {
    return (int) Math.floorMod((seed * 0x9E3779B97F4A7C15L) >>> 20, RetryPolicy.JITTER_SCALE + 1L);
  }

  static void exchanged(
      WorkerDraft draft, LedgerRequest.Exchange request, LedgerReply.Exchanged reply, long sentAt) {
    draft.distance.committed(
        request.commits().stream().mapToLong(Exchanges::sizeOf).sum(), draft.now - sentAt);
    for (int i = 0; i < request.commits().size(); i++) {
      InFlightItem item = draft.items.get(request.commits().get(i).grant(), Step.COMMITTING);
      if (item != null) {
        boolean askedToWait = request.commits().get(i).pauseMillis() > 0;
        committed(
            draft, askedToWait ? item.withWaits(item.waits + 1) : item, reply.commits().get(i));
      }
    }
    if (draft.items.count(Step.RUNNING) == 0) {
      draft.workload.updatePrefetch(draft.workload.prefetch().moved(draft.now));
    }
    for (int i = 0; i < request.claims().size(); i++) {
      InFlightItem item = draft.items.get(request.claims().get(i).index());
      if (item != null && item.step == Step.CLAIMING) {
        claimed(draft, item, reply.claims().get(i), sentAt);
      }
    }
  }

  private static void committed(WorkerDraft draft, InFlightItem item, CommitOutcome outcome) {
    AttemptOutcome ended = Objects.requireNonNull(item.outcome);
    switch (outcome) {
      case CommitOutcome.Committed _ -> terminal(draft, item, ended.kind());
      case CommitOutcome.Found found -> {
        List<WorkItem> items = WorkItem.from(found.first(), ended.found());
        terminal(draft, item.withItemsToPublish(items), ended.kind());
      }
      case CommitOutcome.NotSealed _ -> {
        // Keep the item even if it has no delivery (it was lost, or belonged to a chunk), so that
        // its outcome is not lost.
        long retryAt = draft.now + draft.settings.pollMillis();
        draft.items.put(item.moveTo(Step.PARKED).copyWith(each -> each.parkedUntil = retryAt));
      }
      case CommitOutcome.RetryAfter retry -> retryAt(draft, item, draft.now + retry.waitMillis());
      case CommitOutcome.WaitsAlone alone ->
          retryAt(
              draft, item.withWaits(InFlightItem.GOES_LAST_FROM), draft.now + alone.waitMillis());
      default -> draft.putOrDrop(item.forAnotherClaim(Step.WAITING, false, true));
    }
  }

  private static void retryAt(WorkerDraft draft, InFlightItem item, long time) {
    draft.assignments.expectRetry(time);
    // An attempt that does not count brings the item no closer to leaving the room.
    boolean counted = Objects.requireNonNull(item.outcome).kind() != AttemptOutcome.Kind.IGNORED;
    draft.putOrDrop(item.awaitingRetry(time, counted));
  }

  private static void terminal(WorkerDraft draft, InFlightItem item, AttemptOutcome.Kind kind) {
    boolean done = kind == AttemptOutcome.Kind.DONE;
    draft.workload.committed(done ? 1 : 0, done ? 0 : 1);
    if (draft.remainingItems() <= 0) {
      draft.lifetime.stopBy(draft.now);
    }
    Acknowledgements.settle(draft, item);
  }

  /** Returns whether a claim's outcome shows that the item's finished attempt no longer counts. */
  private static boolean supersedesResult(InFlightItem item, ClaimOutcome outcome) {
    if (item.outcome == null || item.outcome.kind() != AttemptOutcome.Kind.DONE) {
      return false;
    }
    return outcome instanceof ClaimOutcome.Granted granted
        ? !new Grant(item.index(), granted.token()).equals(item.grant)
        : outcome instanceof ClaimOutcome.HeldByAnother
            || outcome instanceof ClaimOutcome.NotYet
            || outcome instanceof ClaimOutcome.TooSoon;
  }

  private static void claimed(
      WorkerDraft draft, InFlightItem item, ClaimOutcome outcome, long sentAt) {
    if (supersedesResult(item, outcome)) {
      draft.effect(
          new WorkerEffect.Discarded(
              item.work, draft.now - item.grantedAt, /* leaseEnded= */ true));
    }
    switch (outcome) {
      case ClaimOutcome.Granted granted -> granted(draft, item, granted, sentAt);
      case ClaimOutcome.HeldByAnother held -> {
        // Keep the delivery, because the worker that holds the lease may have lost its own.
        // A long lease usually ends early, and not always with a notification.
        long wait = Math.min(held.waitMillis(), draft.shortLeaseMillis());
        draft.putOrDrop(item.parkedUntil(draft.now + wait));
      }
      case ClaimOutcome.NotYet notYet -> ParkingRoom.notYet(draft, item, notYet.waitMillis());
      case ClaimOutcome.Terminal _, ClaimOutcome.OutOfAttempts _ ->
          Acknowledgements.settle(draft, item);
      case ClaimOutcome.Loose _ -> OpenedChunks.loose(draft, item);
      case ClaimOutcome.Finder finder ->
          Acknowledgements.settle(draft, item.withItemsToPublish(finder.items()));
      case ClaimOutcome.BodyWanted _ -> {
        boolean over = !Reservations.mayRun(draft, item);
        draft.items.put(item.waiting(true, item.suspect).copyWith(each -> each.over = over));
      }
      case ClaimOutcome.Suspect _ -> {
        // More suspect items may follow, so stop prefetching until they have been processed.
        draft.workload.updatePrefetch(draft.workload.prefetch().stalled(draft.settings, draft.now));
        draft.putOrDrop(item.waiting(item.bodyWanted, true));
      }
      case ClaimOutcome.Isolate _ -> Isolation.begin(draft, item);
      case ClaimOutcome.NotAnItem _ -> {
        String why = "the Job has no item of index " + item.index();
        item.deliveries.forEach(id -> draft.effect(new WorkerEffect.SetAside(id, why)));
        draft.drop(item);
      }
      default -> {
        if (outcome instanceof ClaimOutcome.TooSoon tooSoon) {
          // The reason applies to all items, so the whole worker waits for its turn.
          draft.admission.awaitTurn(draft.now + tooSoon.waitMillis());
        } else if (outcome instanceof ClaimOutcome.HostPaused paused) {
          HostSteering.pause(draft, paused);
        } else if (outcome instanceof ClaimOutcome.ResultsFull full) {
          draft.admission.extendClaimPause(draft.now + draft.settings.pollMillis());
          draft.effect(new WorkerEffect.ResultsWait(full.waitingBytes()));
        }
        // The item keeps waiting. If the Job is suspended or has ended, the Job view in the same
        // reply says so, and Shutdown handles it.
        draft.putOrDrop(item.resetTo(Step.WAITING));
      }
    }
  }

  private static void granted(
      WorkerDraft draft, InFlightItem item, ClaimOutcome.Granted granted, long sentAt) {
    long until = sentAt + draft.shortLeaseMillis();
    Grant grant = new Grant(item.index(), granted.token());
    if (item.outcome != null && grant.equals(item.grant)) {
      // The old grant is still valid, so commit the existing outcome without running the item
      // again.
      draft.items.put(item.moveTo(Step.ENDED).withLeaseUntil(until));
      return;
    }
    InFlightItem running = item.granted(grant, granted.attempt(), sentAt, until);
    running.reviewAt = Chunk.is(item.index()) ? RunningChunks.nextReview(draft) : 0;
    if (Chunk.is(item.index()) && draft.settings.maxItems() != WorkerSettings.UNLIMITED) {
      // The --max-items limit could be reached in the middle of the chunk, so unpack the chunk
      // without running it.
      RunningChunks.commitLast(draft, running, List.of(), List.of());
      return;
    }
    running.extraShares = MemoryShares.extra(draft, granted.outOfMemory());
    if (!MemoryShares.fits(draft, running)) {
      running.offered = item.offered && running.extraShares > 0;
      Shutdown.release(draft, running, false);
      return;
    }
    long startBy = Leases.safeUntil(draft, until);
    // Fencing tokens increase, and each allows one start. A token that is not newer than the last
    // one started was already used: its handler has ended or was withdrawn, and the outcome is no
    // longer known.
    boolean fresh = grant.token() > draft.admission.lastStartedToken();
    boolean brief = running.batch || Chunk.is(item.index());
    boolean inTime =
        draft.now < startBy
            && (brief || draft.admission.admit(draft.now - sentAt, draft.shortLeaseMillis()));
    if (draft.working()
        && draft.slots() > 0
        && fresh
        && inTime
        && Reservations.mayRun(draft, item)) {
      draft.admission.started(grant.token());
      draft.items.put(running);
      LeaseExtension.started(draft, running);
      draft.effect(
          new WorkerEffect.StartHandler(
              item.work, grant, granted.attempt(), startBy, granted.outOfMemory()));
    } else {
      Shutdown.release(draft, running, false);
    }
  }
}
