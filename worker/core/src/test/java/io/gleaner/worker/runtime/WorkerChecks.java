package io.gleaner.worker.runtime;

import static io.gleaner.worker.runtime.Agenda.MILLI;
import static io.gleaner.worker.runtime.Agenda.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.Lease;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerState;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.runtime.SimulatedHandler.Pipelining;
import io.gleaner.worker.state.WorkerEffect;
import io.gleaner.worker.state.WorkerEvent;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks what one simulated worker starts and reports. */
final class WorkerChecks implements SimulatedHandler.Observer {
  private static final long MAX_IDLE_MICROS = 3 * SECOND;

  private final SimulatedJob job;
  private final SimulatedWorker worker;
  private final Set<Grant> begun = new HashSet<>();

  /** The outcomes that the slots have, and the state machine does not. */
  private final Set<Grant> unreported = new HashSet<>();

  /** The items and chunks that were given to the slots, and whose end has not been reported. */
  private final Set<Grant> inSlots = new HashSet<>();

  /** The attempts that may pause or fail the Job, until the ledger has answered for them. */
  private final Set<Grant> unanswered = new HashSet<>();

  private FailurePolicy rules = FailurePolicy.NONE;
  private boolean askedToStop;
  private boolean hasStoppedHandler;
  private int running;
  private long busyAt;

  WorkerChecks(SimulatedJob job, SimulatedWorker worker) {
    this.job = job;
    this.worker = worker;
    this.busyAt = job.agenda.now();
  }

  @Override
  public SimulatedHandler.Work begins(Assignment item, boolean wasSentAhead) {
    Grant grant = grantOf(item);
    assertThat(begun.add(grant)).as("%s begins once", grant).isTrue();
    LedgerState ledger = job.server.state();
    Lease own = ledger.leases.get(item.index());
    Lease lease =
        own == null ? ledger.leases.get(Chunk.of(item.index(), ledger.spec.chunk())) : own;
    assertThat(
            lease != null
                && lease.token() == item.token()
                && job.server.nowMillis() < lease.expiresAt())
        .as("%s begins under a valid lease, which is %s", grant, lease)
        .isTrue();
    running++;
    if (!wasSentAhead || job.scenario.pipelining() == Pipelining.GIVES_ITEMS_BACK) {
      assertThat(askedToStop).as("%s begins after a stop", grant).isFalse();
      assertThat(unanswered).as("the unanswered requests when %s begins", grant).isEmpty();
      assertThat(running).as("the running items").isLessThanOrEqualTo(worker.size());
      job.checkAllowed(item.index(), /* inChunk= */ own == null, worker.cutUntil());
    }
    return job.begin(item.index(), mayRepeatItems());
  }

  private boolean mayRepeatItems() {
    return job.workers.stream().anyMatch(it -> it.cutUntil() > 0);
  }

  @Override
  public void ends(Assignment item) {
    running--;
    job.end(item.index());
  }

  @Override
  public void sentAhead() {
    assertThat(rules.mayStopOtherItems() && !worker.handler.canWithdraw())
        .as("an item is sent ahead that a rule may need back")
        .isFalse();
  }

  @Override
  public void reports(Assignment item, AttemptOutcome outcome) {
    unreported.add(grantOf(item));
    if (outcome.kind() == AttemptOutcome.Kind.DONE) {
      job.succeeded(item.index());
    } else if (rules.of(outcome.exitCode()).stopsOtherItems() && !hasStoppedHandler) {
      unanswered.add(grantOf(item));
    }
  }

  @Override
  public void abandons(Assignment item) {
    assertThat(hasStoppedHandler || !worker.handler.canWithdraw())
        .as("%s is killed although nothing was stopped", grantOf(item))
        .isTrue();
  }

  void decided(WorkerEffect effect) {
    if (effect instanceof WorkerEffect.StartHandler start) {
      inSlots.add(start.grant());
    } else if (effect instanceof WorkerEffect.ApplySettings settings) {
      rules = settings.spec().retry().failures();
    } else if (effect instanceof WorkerEffect.StopHandler stop) {
      job.checkMayBeStopped(stop.grant(), askedToStop || worker.cutUntil() > 0);
      // The failure of a stopped attempt is not committed.
      hasStoppedHandler = true;
      unanswered.clear();
    } else if (effect instanceof WorkerEffect.Exit) {
      assertThat(unreported).as("the outcomes that were never reported").isEmpty();
      assertThat(inSlots).as("the grants whose end was never reported").isEmpty();
    }
  }

  void heard(WorkerEvent event) {
    if (event instanceof WorkerEvent.HandlerEnded ended) {
      reported(ended.grant());
      left(ended.grant());
    } else if (event instanceof WorkerEvent.HandlerNotStarted not) {
      assertThat(begun).doesNotContain(not.grant());
      left(not.grant());
    } else if (event instanceof WorkerEvent.ChunkAdvanced advanced) {
      reported(advanced.chunk(), advanced.done());
    } else if (event instanceof WorkerEvent.ChunkEnded ended) {
      reported(ended.chunk(), ended.outcomes());
      left(ended.chunk());
      ended.running().forEach(index -> inSlots.add(new Grant(index, ended.chunk().token())));
    } else if (event instanceof WorkerEvent.StopAsked) {
      askedToStop = true;
    } else if (event instanceof WorkerEvent.Answered answered
        && answered.request() instanceof LedgerRequest.Exchange exchange) {
      exchange.commits().forEach(commit -> unanswered.remove(commit.grant()));
    }
  }

  /** Notes whether any item could run now. Called ten times a second. */
  void sample(boolean workWaits) {
    long now = job.agenda.now();
    if (!workWaits || askedToStop || !worker.hasIdleSlot()) {
      busyAt = now;
    }
    assertThat((now - busyAt) / MILLI)
        .as("the milliseconds for which a slot is idle while work waits")
        .isLessThanOrEqualTo(MAX_IDLE_MICROS / MILLI);
  }

  private void reported(Grant chunk, List<WorkerEvent.ItemOutcome> outcomes) {
    outcomes.forEach(each -> reported(new Grant(each.item().index(), chunk.token())));
  }

  private void reported(Grant item) {
    assertThat(unreported.remove(item)).as("%s is reported once", item).isTrue();
  }

  private void left(Grant grant) {
    assertThat(inSlots.remove(grant)).as("the end of %s is reported once", grant).isTrue();
  }

  private static Grant grantOf(Assignment item) {
    return new Grant(item.index(), item.token());
  }
}
