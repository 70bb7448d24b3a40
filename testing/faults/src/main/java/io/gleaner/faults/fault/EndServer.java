package io.gleaner.faults.fault;

import io.gleaner.faults.servers.Server;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Stops a server, cleanly or with {@code kill -9}, and restarts it with its data. */
record EndServer(boolean broker, boolean kill) implements Fault {
  @Override
  public String name() {
    return (kill ? "kill -9 of " : "clean restart of ") + (broker ? "RabbitMQ" : "Redis");
  }

  @Override
  public Span span() {
    // After a clean stop Redis is restarted at once, so running items are expected to survive.
    return broker || kill ? Span.SHORT : Span.MOMENT;
  }

  @Override
  public boolean exclusive() {
    return true;
  }

  @Override
  public Optional<Injection> inject(FaultSite site, RandomGenerator random) {
    Server server = broker ? site.backend().broker() : site.backend().ledger();
    if (kill) {
      server.kill();
    } else {
      server.stop();
    }
    return Optional.of(new Injection(broker ? "RabbitMQ" : "Redis", server::start));
  }
}
