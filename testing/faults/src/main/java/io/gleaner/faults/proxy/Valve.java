package io.gleaner.faults.proxy;

/** Holds the current flow of a proxy, and blocks the connections that it holds back. */
final class Valve {
  private Flow flow = Flow.PASSING;

  synchronized void set(Flow next) {
    flow = next;
    notifyAll();
  }

  synchronized Flow flow() {
    return flow;
  }

  /**
   * Waits until bytes may pass in this direction. Returns false if the connection must be reset
   * instead.
   */
  synchronized boolean await(boolean towardsServer) throws InterruptedException {
    while (flow != Flow.RESETTING && !flow.passes(towardsServer)) {
      wait();
    }
    return flow != Flow.RESETTING;
  }
}
