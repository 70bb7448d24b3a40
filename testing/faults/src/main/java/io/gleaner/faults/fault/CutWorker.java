package io.gleaner.faults.fault;

import io.gleaner.faults.proxy.Flow;
import io.gleaner.faults.proxy.Wires;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Resets the connections of one worker, or blocks their traffic while they stay open. */
record CutWorker(Cut cut, Flow flow, Span span) implements Fault {
  /** The server or servers that the worker is cut off from. */
  enum Cut {
    RABBITMQ,
    REDIS,
    BOTH
  }

  @Override
  public String name() {
    String how =
        switch (flow) {
          case RESETTING -> "reset";
          case HELD_UP -> "black hole";
          case ANSWERS_HELD_UP -> "black hole for answers";
          case PASSING -> "none";
        };
    String to =
        switch (cut) {
          case RABBITMQ -> "RabbitMQ";
          case REDIS -> "Redis";
          case BOTH -> "both servers";
        };
    return "worker cut off from %s (%s) %s".formatted(to, how, span.describe());
  }

  @Override
  public Optional<Injection> inject(FaultSite site, RandomGenerator random) {
    List<Wires> all = site.loneWires();
    int which = random.nextInt(all.size());
    Wires wires = all.get(which);
    if (cut != Cut.REDIS) {
      wires.broker().set(flow);
    }
    if (cut != Cut.RABBITMQ) {
      wires.ledger().set(flow);
    }
    return Optional.of(new Injection("alone-" + (which + 1), wires::heal));
  }
}
