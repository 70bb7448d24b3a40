package io.gleaner.faults.proxy;

import java.net.InetAddress;

/**
 * One party's ways to the servers.
 *
 * @param broker to the broker
 * @param ledger to the ledger
 */
public record Wires(TcpProxy broker, TcpProxy ledger) implements AutoCloseable {
  /** Starts proxies on an address of this machine, for the servers at these ports. */
  public static Wires to(int brokerPort, int ledgerPort, InetAddress address) {
    return new Wires(TcpProxy.to(brokerPort, address), TcpProxy.to(ledgerPort, address));
  }

  /** Lets everything pass again. */
  public void heal() {
    broker.set(Flow.PASSING);
    ledger.set(Flow.PASSING);
  }

  @Override
  public void close() {
    broker.close();
    ledger.close();
  }
}
