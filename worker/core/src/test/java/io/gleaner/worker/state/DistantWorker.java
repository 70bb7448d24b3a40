package io.gleaner.worker.state;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.QueueEvent;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/**
 * Simulates a worker whose servers answer after a fixed round trip. The queue never runs empty, and
 * its lanes cost as many round trips as RabbitMQ's. The ledger agrees to every request.
 */
final class DistantWorker extends MachineCase {
  int lanesOpened;
  int deliveries;

  private final int slots;
  private final long roundTrip;
  private final LongUnaryOperator itemMillis;
  private final TreeMap<Long, Queue<Runnable>> agenda = new TreeMap<>();
  private final Set<Integer> consuming = new HashSet<>();
  private final Map<Long, Long> unclaimedSince = new HashMap<>();
  private final Queue<Grant> awaitingSlot = new ArrayDeque<>();
  private long adapterBusyUntil;
  private long token;
  private int running;
  private int finished;
  private long busyMillis;
  private long longestWait;

  DistantWorker(int slots, long roundTrip, LongUnaryOperator itemMillis) {
    super(settings(slots), MachineState.START);
    this.slots = slots;
    this.roundTrip = roundTrip;
    this.itemMillis = itemMillis;
    register();
    effects().forEach(this::carryOut);
    handle(new WorkerEvent.DistanceMeasured(roundTrip));
  }

  void runFor(long millis) {
    for (long end = now + millis; now < end; ) {
      now = Math.min(Math.min(end, wakeAt()), agenda.isEmpty() ? end : agenda.firstKey());
      Queue<Runnable> due = agenda.remove(now);
      if (due == null) {
        handle(new WorkerEvent.Tick());
      } else {
        due.forEach(Runnable::run);
      }
    }
  }

  double idleRoundTripsPerItem() {
    return (double) (slots * now - busyMillis) / finished / roundTrip;
  }

  int unclaimed() {
    return unclaimedSince.size();
  }

  /** Returns the longest time for which a delivery was neither claimed nor requeued. */
  long longestWaitMillis() {
    return unclaimedSince.values().stream()
        .map(since -> now - since)
        .reduce(longestWait, Math::max);
  }

  private void after(long millis, Runnable action) {
    agenda.computeIfAbsent(now + millis, time -> new ArrayDeque<>()).add(action);
  }

  private void handle(WorkerEvent event) {
    step(event);
    effects().forEach(this::carryOut);
  }

  private void carryOut(WorkerEffect effect) {
    if (effect instanceof WorkerEffect.Send send) {
      WorkerEvent reply = new WorkerEvent.Answered(send.request(), replyTo(send.request()), now);
      after(roundTrip, () -> handle(reply));
    } else if (effect instanceof WorkerEffect.Barrier barrier) {
      after(2 * roundTrip, () -> handle(new WorkerEvent.BarrierPassed(barrier.number())));
    } else if (effect instanceof WorkerEffect.StartHandler start) {
      awaitingSlot.add(start.grant());
      startNext();
    } else if (effect instanceof WorkerEffect.WithdrawHandlers) {
      awaitingSlot.forEach(
          grant -> after(0, () -> handle(new WorkerEvent.HandlerNotStarted(grant))));
      awaitingSlot.clear();
    } else if (effect instanceof WorkerEffect.OpenLane open) {
      lanesOpened++;
      consuming.add(open.lane());
      long delay = occupyAdapter(3);
      for (int i = 0; i < open.credit(); i++) {
        after(delay, () -> deliver(open.lane()));
      }
    } else if (effect instanceof WorkerEffect.CancelLane cancel) {
      consuming.remove(cancel.lane());
      occupyAdapter(1);
    } else if (effect instanceof WorkerEffect.CloseLane) {
      occupyAdapter(1);
    } else if (effect instanceof WorkerEffect.Acknowledge acknowledge) {
      replace(acknowledge.delivery());
    } else if (effect instanceof WorkerEffect.GiveBack giveBack) {
      endWait(giveBack.delivery().tag());
      replace(giveBack.delivery());
    }
  }

  /** Queues a blocking call to the broker, and returns the time until it has ended. */
  private long occupyAdapter(int roundTrips) {
    adapterBusyUntil = Math.max(now, adapterBusyUntil) + roundTrips * roundTrip;
    return adapterBusyUntil - now;
  }

  private void replace(DeliveryId settled) {
    after(occupyAdapter(0) + roundTrip, () -> deliver(settled.lane()));
  }

  /** Delivers a new item, whose index is also its tag. */
  private void deliver(int lane) {
    if (consuming.contains(lane)) {
      long index = ++deliveries;
      unclaimedSince.put(index, now);
      Delivery delivery =
          new Delivery(new DeliveryId(lane, index), "uid", new WorkItem(index, Bytes.EMPTY));
      handle(new WorkerEvent.OfQueue(new QueueEvent.Delivered(delivery)));
    }
  }

  private void endWait(long index) {
    longestWait = Math.max(longestWait, now - unclaimedSince.getOrDefault(index, now));
    unclaimedSince.remove(index);
  }

  private void startNext() {
    if (running < slots && !awaitingSlot.isEmpty()) {
      Grant grant = awaitingSlot.remove();
      long millis = itemMillis.applyAsLong(grant.index());
      running++;
      after(millis, () -> finish(grant, millis));
    }
  }

  private void finish(Grant grant, long millis) {
    running--;
    finished++;
    busyMillis += millis;
    startNext();
    handle(new WorkerEvent.HandlerEnded(grant, DONE, 1_000 * millis));
  }

  private LedgerReply replyTo(LedgerRequest request) {
    if (request instanceof LedgerRequest.Exchange exchange) {
      exchange.claims().forEach(claim -> endWait(claim.index()));
      return new LedgerReply.Exchanged(
          Collections.nCopies(exchange.commits().size(), new CommitOutcome.Committed()),
          exchange.claims().stream()
              .<ClaimOutcome>map(claim -> new ClaimOutcome.Granted(++token, 1))
              .toList(),
          ACTIVE);
    }
    return request instanceof LedgerRequest.Renew renew
        ? renewed(Collections.nCopies(renew.held().size(), true), List.of(), ACTIVE)
        : new LedgerReply.Released(ACTIVE);
  }
}
