package io.gleaner.coordinator.owner;

/**
 * A process that has claimed a state folder.
 *
 * @param token a random word that distinguishes this claim from all others
 * @param node the host name of the process's machine
 * @param slurmJob the id of the Slurm job in which the process runs, or an empty string
 */
public record Owner(String token, String node, long pid, String slurmJob) {
  /** Returns a phrase such as {@code pid 4711 on node1}. */
  public String describe() {
    return "pid " + pid + " on " + node;
  }
}
