package io.gleaner.coordinator.applied.loop;

import io.gleaner.coordinator.lifecycle.ExcusedDeaths;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.Specs;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;

/** A WorkQueueJob's ledger whose state is set by the test. */
@NullMarked
final class FakeLedger implements RecordedWorkerPool.AppliedLedger, ExcusedDeaths.Outcomes {
  final List<String> revoked = new ArrayList<>();
  final List<Long> putBack = new ArrayList<>();

  /** The items that a worker is reported to have held when its leases are revoked. */
  List<Long> held = List.of();

  final BitSet endedItems = new BitSet();
  final BitSet deadLetters = new BitSet();
  boolean ready = true;
  boolean suspended;
  private Phase phase = Phase.ACTIVE;
  private String reason = "";
  private long done;
  private long failed;

  /** Sets the Job's phase, the reason for it and the item counts. */
  void is(Phase now, String why, long itemsDone, long itemsFailed) {
    phase = now;
    reason = why;
    done = itemsDone;
    failed = itemsFailed;
  }

  /** Returns a summary of the current state. */
  JobSnapshot summary() {
    JobView view = new JobView(phase, reason, phase.terminal(), suspended, 1);
    LedgerSpec spec = Specs.of("{}");
    return new JobSnapshot(
        "q",
        "u",
        1,
        spec,
        view,
        false,
        0,
        10,
        10,
        done,
        failed,
        0,
        0,
        0,
        0,
        0,
        0,
        "",
        0,
        List.of(),
        0,
        0,
        List.of(),
        -1,
        SoloWaiters.NONE);
  }

  @Override
  public LedgerReply ask(LongFunction<LedgerRequest> request) {
    LedgerRequest asked = request.apply(1);
    if (asked instanceof LedgerRequest.Revoke revoke) {
      revoked.add(revoke.worker());
      return new LedgerReply.Revoked(held);
    }
    suspended = ((LedgerRequest.Suspend) asked).suspended();
    return new LedgerReply.Accepted();
  }

  @Override
  public ExcusedDeaths.Outcomes outcomes() {
    return this;
  }

  @Override
  public BitSet ended() {
    return endedItems;
  }

  @Override
  public OptionalLong nextDeadLetter(long from) {
    return deadLetters.stream().asLongStream().filter(index -> index >= from).findFirst();
  }

  @Override
  public String putBack(List<Long> indexes) {
    putBack.addAll(indexes);
    is(Phase.ACTIVE, "", done, 0);
    return "%d item was put back".formatted(indexes.size());
  }
}
