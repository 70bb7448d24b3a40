package io.gleaner.coordinator.owner;

import io.gleaner.statefolder.StateFolder;
import java.util.Optional;

/** Says who owns a state folder. Finding that out changes nothing in the folder. */
public sealed interface Ownership {
  /** The last owner has released the folder, or has died on this machine. */
  record Free() implements Ownership {}

  /** A process on this machine holds the folder's lock. */
  record LiveHere() implements Ownership {}

  /** A process on another node holds the folder's lock, or has a heartbeat. */
  record LiveElsewhere(Owner owner) implements Ownership {}

  /** A process on another node shows no sign of life. It may be dead, or only paused. */
  record Silent(Owner owner) implements Ownership {}

  /**
   * Finds out who owns a folder, which need not exist. If the owner is on another node and its lock
   * is not visible, this waits for its next heartbeat, for up to five seconds.
   */
  static Ownership of(StateFolder folder) {
    return Node.THIS.ownership(folder);
  }

  /** Returns the folder's owner if it is on another node, live or silent, without waiting. */
  static Optional<Owner> elsewhere(StateFolder folder) {
    return Node.THIS.ownerElsewhere(folder);
  }

  /** Returns the folder's owner if {@link #of} finds it silent. */
  static Optional<Owner> silent(StateFolder folder) {
    return elsewhere(folder).isPresent() && of(folder) instanceof Silent silent
        ? Optional.of(silent.owner())
        : Optional.empty();
  }
}
