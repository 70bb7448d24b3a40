package io.gleaner.ledger.redis;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.SmallList;
import io.gleaner.ledger.WorkerInfo;
import java.util.List;

/** Converts each {@link LedgerRequest} to a call of a Lua script. */
final class RequestEncoder {
  static ScriptCall encode(String uid, LedgerRequest request) {
    return switch (request) {
      case LedgerRequest.Exchange exchange -> exchange(uid, exchange);
      case LedgerRequest.CommitChunk commit -> commitChunk(uid, commit);
      case LedgerRequest.Renew renew -> renew(uid, renew);
      case LedgerRequest.Release release -> release(uid, release);
      case LedgerRequest.SeekStraggler seek ->
          new ScriptCall(LuaScript.SEEK_STRAGGLER, uid)
              .text(id(seek.worker()))
              .number(seek.longMillis());
      case LedgerRequest.TakeOffers take ->
          new ScriptCall(LuaScript.TAKE_OFFERS, uid).text(id(take.worker())).number(take.most());
      case LedgerRequest.TakeItems take ->
          BacklogCodec.take(
              new ScriptCall(LuaScript.TAKE_ITEMS, uid).text(id(take.worker())), take);
      case LedgerRequest.TakeListed take ->
          new ScriptCall(LuaScript.TAKE_LISTED, uid).numbers(take.returned()).number(take.most());
      case LedgerRequest.TakeTurn _ -> new ScriptCall(LuaScript.TAKE_TURN, uid);
      case LedgerRequest.Register register ->
          worker(new ScriptCall(LuaScript.REGISTER, uid), register.worker());
      case LedgerRequest.Leave leave ->
          new ScriptCall(LuaScript.LEAVE, uid).text(id(leave.worker()));
      case LedgerRequest.Cancel cancel ->
          new ScriptCall(LuaScript.CANCEL, uid)
              .numbers(cancel.indexes())
              .flag(cancel.evenIfEnded());
      case LedgerRequest.Open open ->
          new ScriptCall(LuaScript.OPEN, uid).text(open.uid()).blob(LedgerBlobs.of(open.spec()));
      case LedgerRequest.Recover recover ->
          new ScriptCall(LuaScript.RECOVER, uid).flag(recover.alone());
      case LedgerRequest.Lead lead ->
          new ScriptCall(LuaScript.LEAD, uid).text(lead.holder()).number(lead.ttlMillis());
      case LedgerRequest.OfLeader leading -> leading(uid, leading);
      case LedgerRequest.OfSubmitted submitted -> submitted(uid, submitted);
      default -> throw new IllegalStateException("no script for " + request);
    };
  }

  /**
   * Encodes a leader-only request. {@code leading.lua} has a function for each one, named after the
   * request's class.
   */
  private static ScriptCall leading(String uid, LedgerRequest.OfLeader request) {
    ScriptCall call =
        new ScriptCall(LuaScript.LEADING, uid)
            .number(request.leader())
            .text(request.getClass().getSimpleName());
    if (request instanceof LedgerRequest.Amend amend) {
      call.blob(LedgerBlobs.of(amend.spec()));
    } else if (request instanceof LedgerRequest.SetRate rate) {
      call.number(rate.stepMicros());
    } else if (request instanceof LedgerRequest.Filled filled) {
      call.number(filled.mark()).text(filled.digest());
    } else if (request instanceof LedgerRequest.Keep keep) {
      call.blob(Bitmaps.encode(keep.indexes()));
    } else if (request instanceof LedgerRequest.Reject reject) {
      call.number(reject.item().index()).blob(reject.item().body().array()).text(reject.reason());
    } else if (request instanceof LedgerRequest.Retract retract) {
      call.number(retract.item().index()).blob(retract.item().body().array());
      call.number(retract.startedAt()).text(retract.reason());
    } else if (request instanceof LedgerRequest.Seal seal) {
      call.number(seal.total());
    } else if (request instanceof LedgerRequest.Estimate estimate) {
      call.number(estimate.millis());
    } else if (request instanceof LedgerRequest.Revoke revoke) {
      call.text(id(revoke.worker())).text(revoke.reason()).flag(revoke.refund());
    } else if (request instanceof LedgerRequest.Excuse excuse) {
      call.text(id(excuse.worker())).text(excuse.reason());
    } else if (request instanceof LedgerRequest.Announce announce) {
      call.text(announce.message().text());
    } else if (request instanceof LedgerRequest.ExpectHosts expect) {
      call.flag(expect.more());
    } else if (request instanceof LedgerRequest.Fail fail) {
      call.text(fail.reason());
    } else if (request instanceof LedgerRequest.Suspend suspend) {
      call.flag(suspend.suspended());
    } else if (request instanceof LedgerRequest.Discard discard) {
      call.number(discard.through());
    } else if (request instanceof LedgerRequest.Retry retry) {
      call.numbers(retry.indexes());
    } else if (request instanceof LedgerRequest.BuryCancelled bury) {
      call.number(bury.items().size());
      bury.items().forEach(item -> call.number(item.index()).blob(item.body().array()));
    } else if (request instanceof LedgerRequest.Republished republished) {
      call.numbers(republished.indexes());
    } else if (request instanceof LedgerRequest.AddToBacklog add) {
      BacklogCodec.entries(call.flag(add.replace()), add.entries());
    } else if (request instanceof LedgerRequest.AllowGrowth allow) {
      BacklogCodec.growth(call, allow.growth());
    } else if (request instanceof LedgerRequest.BuryUnfit bury) {
      call.number(bury.reasons().size());
      bury.reasons().forEach((index, reason) -> call.number(index).text(reason));
    }
    return call;
  }

  /** Encodes a request for {@code submitted.lua}, which has a function named after its class. */
  private static ScriptCall submitted(String uid, LedgerRequest.OfSubmitted request) {
    ScriptCall call =
        new ScriptCall(LuaScript.SUBMITTED, uid).text(request.getClass().getSimpleName());
    if (request instanceof LedgerRequest.Submit submit) {
      call.text(submit.uid()).blob(LedgerBlobs.of(submit.spec())).number(submit.keepMillis());
      call.blob(submit.parameters().array()).flag(submit.needsCallback());
      call.text(submit.holder()).number(submit.leadMillis()).flag(submit.list().isPresent());
      submit.list().ifPresent(list -> list(call, list));
    } else if (request instanceof LedgerRequest.Fingerprint fingerprint) {
      call.text(fingerprint.fingerprint());
    } else if (request instanceof LedgerRequest.OfferCallback offer) {
      call.number(offer.millis());
    } else if (request instanceof LedgerRequest.ClaimEnd claim) {
      call.number(claim.generation()).text(claim.holder()).number(claim.millis());
      call.flag(claim.hasCallback());
    } else if (request instanceof LedgerRequest.PostponeEnd postpone) {
      call.number(postpone.generation()).text(postpone.holder()).number(postpone.millis());
      call.text(postpone.error());
    } else if (request instanceof LedgerRequest.EndHandled handled) {
      call.number(handled.generation());
    } else if (request instanceof LedgerRequest.OpenQueues open) {
      call.number(open.leader());
    } else if (request instanceof LedgerRequest.QueuesDeleted deleted) {
      call.number(deleted.queues());
    } else if (request instanceof LedgerRequest.BeginDeletion deletion) {
      call.text(deletion.cause().name()).number(deletion.generation());
    }
    return call;
  }

  private static void list(ScriptCall call, SmallList list) {
    call.number(list.items().size());
    list.items().forEach(item -> call.blob(item.array()));
    call.text(list.fingerprint());
    call.text(list.columns().equals(ColumnRecord.NONE) ? "" : list.columns().note());
  }

  private static ScriptCall exchange(String uid, LedgerRequest.Exchange exchange) {
    ScriptCall call =
        ofHolder(LuaScript.EXCHANGE, uid, exchange.epoch()).text(id(exchange.worker()));
    call.flag(exchange.keepsItems()).number(exchange.commits().size());
    for (Commit commit : exchange.commits()) {
      AttemptOutcome outcome = commit.outcome();
      grant(call, commit.grant()).text(outcome.kind().name());
      call.blob(ResultBlob.of(new Origin(exchange.worker(), exchange.host()), List.of(commit)));
      call.number(commit.attempt()).number(commit.jitter()).number(commit.pauseMillis());
      call.text(outcome.errorTail());
      call.number(outcome.found().size());
      outcome.found().forEach(item -> call.blob(item.array()));
    }
    call.number(exchange.claims().size());
    for (Claim claim : exchange.claims()) {
      call.number(claim.index()).number(claim.jitter()).flag(claim.batch());
      call.flag(claim.isolated()).flag(claim.pausable()).number(claim.earlyBelow());
      call.flag(claim.body() != null);
      if (claim.body() != null) {
        call.blob(claim.body().array());
      }
    }
    return call;
  }

  private static ScriptCall commitChunk(String uid, LedgerRequest.CommitChunk commit) {
    byte[] bits = new byte[commit.size() / Byte.SIZE];
    long first = Chunk.first(commit.chunk().index(), commit.size());
    for (Commit done : commit.done()) {
      int bit = (int) (done.grant().index() - first);
      // Redis numbers the bits of each byte from the highest.
      bits[bit / Byte.SIZE] |= (byte) (0x80 >>> bit % Byte.SIZE);
    }
    return grant(
            ofHolder(LuaScript.COMMIT_CHUNK, uid, commit.epoch()).text(id(commit.worker())),
            commit.chunk())
        .blob(bits)
        .number(commit.done().size())
        .blob(ResultBlob.of(new Origin(commit.worker(), commit.host()), commit.done()))
        .number(commit.doneInParts())
        .numbers(commit.kept());
  }

  private static ScriptCall renew(String uid, LedgerRequest.Renew renew) {
    ScriptCall call =
        worker(ofHolder(LuaScript.RENEW, uid, renew.epoch()), renew.worker())
            .flag(renew.complete());
    call.number(renew.held().size());
    for (LedgerRequest.Held held : renew.held()) {
      grant(call, held.grant()).number(held.attempt()).flag(held.batch()).flag(held.live());
      call.flag(held.pausable()).number(held.extendMillis());
    }
    return call;
  }

  private static ScriptCall release(String uid, LedgerRequest.Release release) {
    ScriptCall call =
        ofHolder(LuaScript.RELEASE, uid, release.epoch())
            .text(id(release.worker()))
            .flag(release.started());
    call.text(release.excuse()).number(release.grants().size());
    release.grants().forEach(grant -> grant(call, grant));
    return call;
  }

  /** Begins the call of a script that checks the worker's epoch. */
  private static ScriptCall ofHolder(LuaScript script, String uid, long epoch) {
    return new ScriptCall(script, uid).number(epoch);
  }

  private static ScriptCall grant(ScriptCall call, Grant grant) {
    return call.number(grant.index()).number(grant.token());
  }

  private static ScriptCall worker(ScriptCall call, WorkerInfo worker) {
    return call.text(id(worker.id())).blob(LedgerBlobs.of(worker));
  }

  /**
   * Validates and returns a worker's id. It must not contain white space, because the scripts store
   * grants as "worker index token" and find a worker's grants by that prefix.
   */
  private static String id(String worker) {
    if (worker.isEmpty() || worker.chars().anyMatch(c -> c <= ' ')) {
      throw new IllegalArgumentException(
          "a worker's id must not be empty or contain white space: \"" + worker + "\"");
    }
    return worker;
  }
}
