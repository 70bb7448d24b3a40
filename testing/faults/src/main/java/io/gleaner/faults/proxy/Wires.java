package io.gleaner.faults.proxy;

import java.net.InetAddress;

/** The proxies through which one client process reaches the broker and the ledger. */
public record Wires(TcpProxy broker, TcpProxy ledger) implements AutoCloseable {
  /** Starts proxies on an address of this machine, for the servers at these ports. */
  public static Wires to(int brokerPort, int ledgerPort, InetAddress address) {
    return new Wires(TcpProxy.to(brokerPort, address), TcpProxy.to(ledgerPort, address));
  }

  /** Makes both proxies forward everything again. */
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
