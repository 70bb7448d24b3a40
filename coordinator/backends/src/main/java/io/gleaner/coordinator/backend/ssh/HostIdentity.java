package io.gleaner.coordinator.backend.ssh;

/**
 * Says which machine a login has reached. One name may lead to several machines, and their files
 * prove nothing, because they may share a home. Both parts include the user's id, and are empty if
 * the host cannot tell them.
 *
 * @param machine stays the same across reboots: its own name, its machine id and its address
 * @param boot is the same for exactly those logins that see the same processes
 */
record HostIdentity(String machine, String boot) {
  /**
   * Returns whether a process of an earlier login has certainly ended if this one cannot see it.
   */
  boolean canVouchFor(HostIdentity earlier) {
    return !boot.isEmpty()
        && !earlier.boot.isEmpty()
        && (boot.equals(earlier.boot) || (!machine.isEmpty() && machine.equals(earlier.machine)));
  }
}
