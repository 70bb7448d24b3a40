package io.gleaner.ledger.redis;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.ItemState;
import io.gleaner.ledger.LedgerReply;

/** Converts the raw replies of the Lua scripts to {@link LedgerReply} objects. */
final class ReplyDecoder {
  /** A decoded reply, with the server's time when the script ran. */
  record Answer(long nowMicros, LedgerReply reply) {}

  static Answer decode(Object raw) {
    ReplyFields fields = new ReplyFields(raw);
    return new Answer(fields.number(), reply(fields.text(), fields));
  }

  private static LedgerReply reply(String kind, ReplyFields in) {
    return switch (kind) {
      case "opened" ->
          new LedgerReply.Opened(
              in.text(), in.number(), in.flag(), in.number(), in.text(), in.number(), in.view());
      case "taken" -> new LedgerReply.Taken(LedgerBlobs.spec(in.blob()));
      case "leading" -> new LedgerReply.Leading(in.number());
      case "notLeader" -> new LedgerReply.NotLeader(in.text(), in.number());
      case "accepted" -> new LedgerReply.Accepted();
      case "declined" -> new LedgerReply.Declined();
      case "sealRefused" -> new LedgerReply.SealRefused(in.number(), in.number());
      case "registered" ->
          new LedgerReply.Registered(in.text(), LedgerBlobs.spec(in.blob()), in.view());
      case "exchanged" ->
          new LedgerReply.Exchanged(
              in.array().all(ReplyDecoder::commit), in.array().all(ReplyDecoder::claim), in.view());
      case "renewed" ->
          new LedgerReply.Renewed(
              in.array().all(ReplyFields::flag),
              in.array().all(ReplyFields::number),
              in.view(),
              LedgerBlobs.spec(in.blob()));
      case "cancelling" ->
          new LedgerReply.Cancelling(
              in.array().all(each -> ItemState.valueOf(each.text())), in.view());
      case "offers" -> new LedgerReply.Offers(in.array().all(ReplyDecoder::item));
      case "listed" -> new LedgerReply.Listed(in.array().all(ReplyDecoder::item), in.number());
      case "assigned" -> BacklogCodec.assigned(in);
      case "backlog" -> new LedgerReply.BacklogRead(BacklogCodec.backlog(in));
      case "released" -> new LedgerReply.Released(in.view());
      case "sought" -> new LedgerReply.Sought(in.number(), in.number(), in.view());
      case "turn" -> new LedgerReply.Turn(in.number());
      case "revoked" -> new LedgerReply.Revoked(in.array().all(ReplyFields::number));
      case "left" -> new LedgerReply.Left(in.view());
      case "notQuiescent" -> new LedgerReply.NotQuiescent(in.view());
      case "recovered" -> new LedgerReply.Recovered(in.number());
      case "retrying" -> new LedgerReply.Retrying(in.array().all(ReplyFields::number), in.flag());
      case "busy" -> new LedgerReply.Busy(in.integer());
      case "restarted" -> new LedgerReply.Restarted();
      case "absent" -> new LedgerReply.Absent(in.more() ? in.view() : null);
      default -> throw unknown("reply", kind);
    };
  }

  private static CommitOutcome commit(ReplyFields in) {
    ReplyFields outcome = in.array();
    String kind = outcome.text();
    return switch (kind) {
      case "committed" -> new CommitOutcome.Committed();
      case "found" -> new CommitOutcome.Found(outcome.number());
      case "notSealed" -> new CommitOutcome.NotSealed();
      case "retryAfter" -> new CommitOutcome.RetryAfter(outcome.number());
      case "waitsAlone" -> new CommitOutcome.WaitsAlone(outcome.number());
      case "handOver" -> new CommitOutcome.HandOver();
      case "partMissing" -> new CommitOutcome.PartMissing();
      case "refused" -> new CommitOutcome.Refused();
      default -> throw unknown("outcome of a commit", kind);
    };
  }

  private static ClaimOutcome claim(ReplyFields in) {
    ReplyFields outcome = in.array();
    String kind = outcome.text();
    return switch (kind) {
      case "granted" ->
          new ClaimOutcome.Granted(outcome.number(), outcome.integer(), outcome.integer());
      case "notYet" -> new ClaimOutcome.NotYet(outcome.number());
      case "tooSoon" -> new ClaimOutcome.TooSoon(outcome.number());
      case "held" -> new ClaimOutcome.HeldByAnother(outcome.number());
      case "hostPaused" -> new ClaimOutcome.HostPaused(outcome.number(), outcome.flag());
      case "suspect" -> new ClaimOutcome.Suspect();
      case "isolate" -> new ClaimOutcome.Isolate();
      case "loose" -> new ClaimOutcome.Loose();
      case "terminal" -> new ClaimOutcome.Terminal();
      case "finder" -> new ClaimOutcome.Finder(outcome.all(ReplyDecoder::item));
      case "bodyWanted" -> new ClaimOutcome.BodyWanted();
      case "outOfAttempts" -> new ClaimOutcome.OutOfAttempts(outcome.flag());
      case "suspended" -> new ClaimOutcome.Suspended();
      case "resultsFull" -> new ClaimOutcome.ResultsFull(outcome.number());
      case "ended" -> new ClaimOutcome.Ended();
      case "notAnItem" -> new ClaimOutcome.NotAnItem();
      default -> throw unknown("outcome of a claim", kind);
    };
  }

  private static WorkItem item(ReplyFields in) {
    return new WorkItem(in.number(), Bytes.wrap(in.blob()));
  }

  private static GleanerException unknown(String what, String kind) {
    return new GleanerException(
        ErrorKind.INVARIANT_BROKEN, "a script of the ledger gave an unknown " + what + ": " + kind);
  }
}
