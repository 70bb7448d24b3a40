package io.gleaner.worker.state;

import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.queue.QueueEvent;

/** Adds the events that are waiting for a frozen worker to that worker's fingerprint. */
// Fingerprints are never stored, so ordinals are safe.
@SuppressWarnings("EnumOrdinal")
final class EventPrint {
  private final WorkerPrint print;

  EventPrint(WorkerPrint print) {
    this.print = print;
  }

  void event(WorkerEvent event) {
    Object kind = event instanceof WorkerEvent.OfQueue said ? said.event() : event;
    print.add(kind.getClass().getSimpleName().hashCode());
    if (event instanceof WorkerEvent.Answered answered) {
      print.request(answered.request());
      reply(answered.reply());
      print.time(answered.sentAt());
    } else if (event instanceof WorkerEvent.OfQueue said
        && said.event() instanceof QueueEvent.Delivered delivered) {
      print.delivery(delivered.delivery().id());
      print.item(delivered.delivery().item().index());
    } else if (event instanceof WorkerEvent.ChunkEnded ended) {
      print.grant(ended.chunk());
      ended.outcomes().forEach(each -> print.add(each.outcome().kind().ordinal()));
      print.add(ended.running().size());
    } else if (event instanceof WorkerEvent.OfQueue said
        && said.event() instanceof QueueEvent.Settled aside) {
      print.delivery(aside.delivery());
    } else if (event instanceof WorkerEvent.HandlerEnded ended) {
      print.grant(ended.grant());
      print.add(ended.outcome().kind().ordinal());
    } else if (event instanceof WorkerEvent.HandlerNotStarted not) {
      print.grant(not.grant());
    } else if (event instanceof WorkerEvent.Straggler straggler) {
      print.item(straggler.index());
    } else if (event instanceof WorkerEvent.BarrierPassed passed) {
      print.barrier(passed.number());
    } else if (event instanceof WorkerEvent.BarrierBroken broken) {
      print.barrier(broken.number());
    } else if (event instanceof WorkerEvent.OfQueue said
        && said.event() instanceof QueueEvent.LaneLost lost) {
      print.lane(lost.lane());
    }
  }

  private void reply(LedgerReply reply) {
    print.add(reply.getClass().getSimpleName().hashCode());
    if (reply instanceof LedgerReply.Exchanged exchanged) {
      // Waits are durations, so only an outcome that contains a token needs to be normalized.
      exchanged.commits().forEach(outcome -> print.add(outcome.toString().hashCode()));
      exchanged.claims().forEach(this::claimed);
      print.view(exchanged.view());
    } else if (reply instanceof LedgerReply.Renewed renewed) {
      print.add(renewed.held().hashCode());
      renewed.cancelling().forEach(print::item);
      print.view(renewed.view());
    } else if (reply instanceof LedgerReply.Released released) {
      print.view(released.view());
    } else if (reply instanceof LedgerReply.Sought sought) {
      print.add(sought.found());
      print.add(sought.waitMillis());
      print.view(sought.view());
    } else if (reply instanceof LedgerReply.Offers offers) {
      offers.items().forEach(item -> print.item(item.index()));
    } else if (reply instanceof LedgerReply.Assigned assigned) {
      assigned.items().forEach(item -> print.reservation(item.reservation()));
      print.items(assigned.over());
      print.items(assigned.unknown());
    } else if (reply instanceof LedgerReply.Left left) {
      print.view(left.view());
    } else if (reply instanceof LedgerReply.NotQuiescent not) {
      print.view(not.view());
    } else if (reply instanceof LedgerReply.Registered registered) {
      print.view(registered.view());
    } else if (reply instanceof LedgerReply.Recovered recovered) {
      print.epoch(recovered.epoch());
    }
  }

  private void claimed(ClaimOutcome outcome) {
    if (outcome instanceof ClaimOutcome.Granted granted) {
      print.token(granted.token());
      print.add(granted.attempt());
    } else {
      print.add(outcome.toString().hashCode());
    }
  }
}
