package io.gleaner.ledger;

import static io.gleaner.ledger.LedgerRule.SUPERSEDED_TAKE_UP_NOTHING;
import static io.gleaner.ledger.LedgerRule.TAKING_UP_AN_ITEM_LOOSENS_ITS_CHUNK;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.LedgerReply.Left;
import io.gleaner.ledger.LedgerReply.NotQuiescent;
import io.gleaner.ledger.LedgerReply.Registered;
import io.gleaner.ledger.LedgerReply.Released;
import io.gleaner.ledger.LedgerReply.Renewed;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Handles the registrations, heartbeats, releases and departures of workers. */
final class Workers {
  /** After this many consecutive releases of an item, each further one counts as an attempt. */
  static final int FREE_RELEASES = 2;

  /** The error of an item whose attempts were used up by releases. */
  static final String STOPPED = "stopped again and again before it could finish";

  private Workers() {}

  static LedgerReply register(LedgerDraft draft, LedgerRequest.Register register) {
    new Hosts(draft).arrive(register.worker().host());
    seen(draft, register.worker());
    return new Registered(draft.state.uid, draft.state.spec, draft.view());
  }

  private static void seen(LedgerDraft draft, WorkerInfo worker) {
    RegisteredWorker before = draft.state.workers.get(worker.id());
    long since = before == null ? draft.now : before.registeredAt();
    draft.state.workers =
        draft.state.workers.plus(worker.id(), new RegisteredWorker(worker, since, draft.now));
  }

  static LedgerReply renew(LedgerDraft draft, LedgerRequest.Renew renew) {
    seen(draft, renew.worker());
    String worker = renew.worker().id();
    List<Boolean> answers = new ArrayList<>();
    List<Long> cancelling = new ArrayList<>();
    Set<Grant> listed = new HashSet<>();
    for (LedgerRequest.Held held : renew.held()) {
      // Even if the grant was superseded, its handler may still be running, so it is listed until
      // it is released.
      draft.state.grants = draft.state.grants.plus(held.grant(), worker);
      listed.add(held.grant());
      boolean holds = renewLease(draft, renew, held);
      answers.add(holds);
      if (holds && Cancelling.isAsked(draft, held.grant().index())) {
        cancelling.add(held.grant().index());
      }
    }
    if (renew.complete() || draft.settling()) {
      ExtendedLeases.disown(draft, worker, listed);
    }
    if (renew.complete()) {
      List.copyOf(draft.state.grants.entrySet())
          .forEach(entry -> {
            if (entry.getValue().equals(worker) && !listed.contains(entry.getKey())) {
              draft.state.grants = draft.state.grants.minus(entry.getKey());
            }
          });
    }
    return new Renewed(answers, cancelling, draft.view(), draft.state.spec);
  }

  private static boolean renewLease(
      LedgerDraft draft, LedgerRequest.Renew renew, LedgerRequest.Held held) {
    Grant grant = held.grant();
    long index = grant.index();
    Lease lease = draft.state.leases.get(index);
    if (draft.terminal(index) || !(held.live() || held.pausable())) {
      return false;
    }
    boolean extended = held.extendMillis() > 0 && !draft.state.spec.speculate() && !Chunk.is(index);
    long until =
        draft.now + Math.max(draft.state.spec.leaseMillis(), extended ? held.extendMillis() : 0);
    if (lease != null && lease.token() == grant.token()) {
      draft.state.leases =
          draft.state.leases.plus(index, lease.renewed(until, extended).pausable(held.pausable()));
      return true;
    }
    Lease backup = draft.backup(index);
    if (backup != null && backup.token() == grant.token()) {
      draft.state.backups =
          draft.state.backups.plus(index, new Backup.Running(backup.renewed(until, false)));
      return true;
    }
    // The holder of a lease that a restart dropped may regain it during the settling period. Only
    // the item's newest token qualifies: an older one was superseded, even if its holder has not
    // noticed.
    boolean newer = lease == null || lease.token() < grant.token();
    boolean superseded = grant.token() < draft.history(index).token();
    newer &= !superseded || !draft.has(SUPERSEDED_TAKE_UP_NOTHING);
    boolean valid = held.live() || !draft.has(LedgerRule.PAUSED_REGAIN_NOTHING);
    if (valid && draft.settling() && renew.epoch() == draft.state.epoch && newer) {
      String worker = renew.worker().id();
      draft.state.leases =
          draft.state.leases.plus(
              index,
              new Lease(
                  worker,
                  grant.token(),
                  held.attempt(),
                  held.batch(),
                  until,
                  extended,
                  held.pausable()));
      int size = draft.state.spec.chunk();
      if (size > 0 && !Chunk.is(index) && draft.has(TAKING_UP_AN_ITEM_LOOSENS_ITS_CHUNK)) {
        // A worker that has regained the chunk as well is about to commit it.
        Lease ofChunk = draft.state.leases.get(Chunk.of(index, size));
        if (ofChunk == null || ofChunk.token() != grant.token()) {
          Chunks.loosen(draft, Chunk.of(index, size));
        }
      }
      draft.state.lastToken = Math.max(draft.state.lastToken, grant.token());
      return true;
    }
    return false;
  }

  static LedgerReply release(LedgerDraft draft, LedgerRequest.Release release) {
    draft.cause = release.excuse().isEmpty() ? null : new Refunds.Cause(release.excuse(), true);
    for (Grant grant : release.grants()) {
      draft.state.grants = draft.state.grants.minus(grant);
      release(draft, grant, release.started() && !draft.state.phase.terminal());
    }
    return new Released(draft.view());
  }

  private static void release(LedgerDraft draft, Grant grant, boolean started) {
    long index = grant.index();
    Lease lease = draft.state.leases.get(index);
    Lease backup = draft.backup(index);
    boolean second = backup != null && backup.token() == grant.token();
    if (lease == null || (lease.token() != grant.token() && !second)) {
      return;
    }
    if (Chunk.is(index)) {
      Chunks.loosen(draft, index);
      return;
    }
    ItemHistory before = draft.history(index);
    Refunds.Cause cause =
        Refunds.causeOf(draft, (second && backup != null ? backup : lease).worker());
    int releases = before.releases() + (started && !cause.refund() ? 1 : 0);
    boolean counts =
        started && (cause.refund() ? !Refunds.take(draft, index) : releases > FREE_RELEASES);
    String stopped = before.error().isEmpty() ? STOPPED : before.error();
    String error = cause.reason().isEmpty() ? stopped : cause.reason();
    ItemHistory after =
        new ItemHistory(
            counts ? lease.attempt() : before.attempts(),
            before.notBefore(),
            releases,
            before.suspicion(),
            counts && backup == null ? error : before.error(),
            Math.max(lease.token(), before.token()),
            before.failures());
    if (backup != null) {
      Speculating.goOn(draft, index, second ? backup : lease, counts, after);
    } else {
      draft.unlease(index);
      draft.state.histories =
          draft.state.histories.plus(index, counts ? Suspects.blame(draft, after, lease) : after);
    }
  }

  static LedgerReply leave(LedgerDraft draft, LedgerRequest.Leave leave) {
    if (draft.state.phase.terminal() && !draft.quiescent()) {
      return new NotQuiescent(draft.view());
    }
    ExtendedLeases.disown(draft, leave.worker(), Set.of());
    remove(draft, leave.worker());
    return new Left(draft.view());
  }

  static LedgerReply revoke(LedgerDraft draft, LedgerRequest.Revoke revoke) {
    draft.cause = new Refunds.Cause(revoke.reason(), revoke.refund());
    SortedSet<Long> held = new TreeSet<>();
    List.copyOf(draft.state.leases.entrySet())
        .forEach(entry -> {
          if (entry.getValue().worker().equals(revoke.worker())) {
            held.add(entry.getKey());
            lose(draft, entry.getKey(), entry.getValue());
          }
        });
    for (long index : List.copyOf(draft.state.backups.keySet())) {
      Lease backup = draft.backup(index);
      if (backup != null && backup.worker().equals(revoke.worker())) {
        held.add(index);
        Speculating.lose(draft, index, backup, draft.now);
      }
    }
    remove(draft, revoke.worker());
    return new LedgerReply.Revoked(List.copyOf(held));
  }

  private static void lose(LedgerDraft draft, long index, Lease lease) {
    if (draft.backup(index) == null) {
      Exchanging.lose(draft, index, lease, draft.now, 0);
    } else {
      Speculating.lose(draft, index, lease, draft.now);
    }
  }

  private static void remove(LedgerDraft draft, String worker) {
    draft.state.workers = draft.state.workers.minus(worker);
    draft.state.excused = draft.state.excused.minus(worker);
    List.copyOf(draft.state.grants.entrySet())
        .forEach(entry -> {
          if (entry.getValue().equals(worker)) {
            draft.state.grants = draft.state.grants.minus(entry.getKey());
          }
        });
  }
}
