package io.gleaner.faults.fault;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.proxy.Wires;
import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.ItemQueue;
import java.util.List;

/** The servers and processes of a running Job, into which faults are injected. */
public interface FaultSite {
  Backend backend();

  /** Returns the live workers that the harness started itself. */
  List<Target> lone();

  /** Returns the live workers that a coordinator launched. */
  List<Target> launched();

  /** Returns the live launched workers that have started an item, after waiting a while for one. */
  List<Target> awaitWorking();

  /** Returns the live coordinators. */
  List<Target> coordinators();

  /** Returns the proxies of each worker that the harness started. They survive its restarts. */
  List<Wires> loneWires();

  /** Returns the proxies that the coordinators share with all workers that they launch. */
  Wires coordinatorWires();

  /** Starts one more coordinator of the same Job. */
  Target secondCoordinator();

  /** Sets whether coordinators that have died must wait before they are started again. */
  void holdRestarts(boolean held);

  /** Sets whether every handler that starts on this SSH host fails. */
  void setBroken(String host, boolean broken);

  /** Returns the queue of the Job's items. */
  ItemQueue queue();

  /** Returns the commands that a user can run on the Job. */
  JobUser user();

  /** Appends an event to the journal. */
  void note(EventKind kind, String worker, String detail);
}
