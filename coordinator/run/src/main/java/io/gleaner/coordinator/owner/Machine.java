package io.gleaner.coordinator.owner;

import io.gleaner.platform.ThisHost;

/**
 * The identity of a machine or a container. A fact that the system does not provide is empty.
 *
 * @param name the host name
 * @param installation identifies the installed system across reboots
 * @param boot identifies the running kernel, which the containers of a machine share
 * @param pidNamespace identifies the processes that see each other, within one boot
 */
record Machine(String name, String installation, String boot, String pidNamespace) {
  /** The namespace that Linux gives to the processes outside all containers. */
  static final String INITIAL_NAMESPACE = "pid:[4026531836]";

  static Machine current() {
    return new Machine(
        ThisHost.name(), ThisHost.installation(), ThisHost.boot(), ThisHost.pidNamespace());
  }

  boolean hasNameAndKernelOf(Machine other) {
    return name.equals(other.name) && boot.equals(other.boot);
  }

  /**
   * Returns whether both are one machine, which has rebooted in between. That is never assumed of
   * containers, because their name and image can be the same on two machines at once.
   */
  boolean isAnotherBootOf(Machine other) {
    return !boot.equals(other.boot)
        && name.equals(other.name)
        && !installation.isEmpty()
        && installation.equals(other.installation)
        && pidNamespace.equals(INITIAL_NAMESPACE)
        && other.pidNamespace.equals(INITIAL_NAMESPACE);
  }
}
