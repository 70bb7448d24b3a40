package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The complete state of a worker. The {@link WorkerMachine} modifies only a copy, so a state that
 * it has returned never changes.
 *
 * <p>The state consists of parts whose fields are private, so that only the part itself writes
 * them. The rules in this package, such as {@link Leases}, combine the parts and produce the
 * effects.
 */
public final class MachineState {
  /** A time that is never reached. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The state of a worker that has just started. */
  public static final MachineState START = new MachineState();

  final InFlightItems items;
  final LedgerSession session;
  final LaneSet lanes;
  final BarrierState barriers;
  final Heartbeats heartbeats;
  final Admission admission;
  final Workload workload;
  final Assignments assignments;
  final Lifetime lifetime;
  final Distance distance;

  private MachineState() {
    items = new InFlightItems();
    session = new LedgerSession();
    lanes = new LaneSet();
    barriers = new BarrierState();
    heartbeats = new Heartbeats();
    admission = new Admission();
    workload = new Workload();
    assignments = new Assignments();
    lifetime = new Lifetime();
    distance = new Distance();
  }

  private MachineState(MachineState original) {
    items = original.items.copy();
    session = original.session.copy();
    lanes = original.lanes.copy();
    barriers = original.barriers.copy();
    heartbeats = original.heartbeats.copy();
    admission = original.admission.copy();
    workload = original.workload.copy();
    assignments = original.assignments.copy();
    lifetime = original.lifetime.copy();
    distance = original.distance.copy();
  }

  /** Returns a copy that can be modified without affecting this state. */
  MachineState copy() {
    return new MachineState(this);
  }

  /** Returns whether the worker is connected to its queue. */
  public boolean isQueueUp() {
    return lanes.queueUp();
  }

  /** Returns whether the worker has an item beside which no other Job's item may run. */
  public boolean needsIdleNeighbours() {
    return Isolation.needsIdleNeighbours(this);
  }

  /** Returns the Job's spec, or null until the worker is registered. */
  public @Nullable LedgerSpec spec() {
    return session.spec();
  }

  /** Returns how many items the worker may run at once now. */
  public int slots(WorkerSettings settings) {
    return workload.slots(settings.slots());
  }

  /** Returns whether the Job had ended when the ledger last answered. */
  public boolean jobHasEnded() {
    JobView view = session.view();
    return view != null && view.phase().terminal();
  }

  public String uid() {
    return session.uid();
  }

  /** Returns how many items this worker has committed as dead letters. */
  public long dead() {
    return workload.dead();
  }

  /**
   * Returns how long the worker should collect events before its next step. With short items, one
   * step per item would cost more than the items themselves.
   */
  public long lingerMillis(WorkerSettings initial) {
    if (admission.holds() > 0) {
      return 0;
    }
    WorkerSettings settings = initial.withSlots(slots(initial));
    int waiting = items.count(InFlightItem.Step.RUNNING) - settings.slots();
    LedgerSpec spec = spec();
    if (spec != null && items.hasChunk()) {
      List<InFlightItem> granted = items.inStep(InFlightItem.Step.RUNNING);
      granted.removeIf(item -> !Chunk.is(item.index()));
      waiting = Math.max(waiting, (granted.size() - settings.slots()) * spec.chunk());
    }
    return workload.prefetch().lingerMillis(waiting, settings);
  }

  /**
   * Returns the time after which no handler may run unless a lease is renewed, or {@link #NEVER} if
   * no handler is running.
   */
  public long guardDeadline(LeaseTerms terms) {
    LedgerSpec spec = spec();
    // A worker that stops its own handlers uses the margin for that, and the guard only backs it
    // up.
    long margin =
        spec != null && terms.pausesCommands() ? Leases.marginMillis(spec.shortLeaseMillis()) : 0;
    return items.inStep(InFlightItem.Step.RUNNING).stream()
        .mapToLong(item -> item.leaseUntil - margin)
        .min()
        .orElse(NEVER);
  }

  /** Returns how long after {@code now} the worker's last lease ends, or 0 if it has none. */
  public long leaseLeftMillis(long now) {
    return items.values().stream()
        .filter(InFlightItem::held)
        .mapToLong(item -> item.leaseUntil - now)
        .reduce(0, Math::max);
  }

  /** Returns the total size of the outcomes that are about to be committed, or are being. */
  public long uncommittedBytes() {
    long bytes = 0;
    for (InFlightItem.Step step : List.of(InFlightItem.Step.ENDED, InFlightItem.Step.COMMITTING)) {
      for (InFlightItem item : items.inStep(step)) {
        bytes += item.outcome == null ? 0 : item.outcome.size();
      }
    }
    return bytes;
  }
}
