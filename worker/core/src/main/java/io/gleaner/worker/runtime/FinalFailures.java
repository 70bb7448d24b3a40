package io.gleaner.worker.runtime;

import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.worker.handler.FailedItem;
import io.gleaner.worker.state.WorkerEvent;
import java.util.Objects;
import java.util.function.Consumer;

/** Reports each final failure. Only the ledger's replies show which failure is final. */
final class FinalFailures {
  private static final String NO_ATTEMPT_LEFT =
      "it has no attempts left, and the last one ended without an outcome, as when its worker dies";

  private final String job;
  private final ItemNames names;
  private final Consumer<FailedItem> listener;

  FinalFailures(String job, ItemNames names, Consumer<FailedItem> listener) {
    this.job = job;
    this.names = names;
    this.listener = listener;
  }

  void announce(WorkerEvent event) {
    if (event instanceof WorkerEvent.Answered answered
        && answered.request() instanceof LedgerRequest.Exchange request
        && answered.reply() instanceof LedgerReply.Exchanged reply) {
      for (int i = 0; i < request.commits().size(); i++) {
        Commit commit = request.commits().get(i);
        AttemptOutcome outcome = commit.outcome();
        if (outcome.kind() != Kind.DONE
            && outcome.kind() != Kind.CANCELLED
            && reply.commits().get(i) instanceof CommitOutcome.Committed) {
          tell(commit.grant().index(), commit.item(), outcome.error(), outcome.errorTail());
        }
      }
      for (int i = 0; i < request.claims().size(); i++) {
        if (reply.claims().get(i) instanceof ClaimOutcome.OutOfAttempts out && !out.cancelled()) {
          Claim claim = request.claims().get(i);
          tell(claim.index(), Objects.requireNonNull(claim.body()), NO_ATTEMPT_LEFT, "");
        }
      }
    }
  }

  private void tell(long index, Bytes body, String error, String errorTail) {
    listener.accept(new FailedItem(job, new WorkItem(index, body), names, error, errorTail));
  }
}
