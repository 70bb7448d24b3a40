package io.gleaner.coordinator.owner;

import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * What an owner records about itself, with one value on each line. Later versions may add lines.
 *
 * @param lockFile the device and inode of the lock file, as the owner's machine sees them
 */
record OwnerRecord(Owner owner, Machine machine, String lockFile) {
  private static final int LINES = 8;

  /** Returns a new claim of this process. */
  static OwnerRecord create(Machine machine, String lockFile) {
    String slurmJob = Objects.requireNonNullElse(System.getenv("SLURM_JOB_ID"), "");
    Owner owner =
        new Owner(
            UUID.randomUUID().toString(),
            machine.name(),
            ProcessHandle.current().pid(),
            slurmJob.replace('\n', ' '));
    return new OwnerRecord(owner, machine, lockFile);
  }

  /** Returns empty if the text is damaged, as it may be after a power cut. */
  static Optional<OwnerRecord> parse(String text) {
    String[] lines = text.split("\n", -1);
    if (lines.length <= LINES
        || !lines[0].matches("[-0-9a-f]+")
        || !lines[2].matches("[0-9]{1,18}")) {
      return Optional.empty();
    }
    return Optional.of(
        new OwnerRecord(
            new Owner(lines[0], lines[1], Long.parseLong(lines[2]), lines[3]),
            new Machine(lines[1], lines[4], lines[5], lines[6]),
            lines[7]));
  }

  String text() {
    return String.join(
        "\n",
        owner.token(),
        owner.node(),
        Long.toString(owner.pid()),
        owner.slurmJob(),
        machine.installation(),
        machine.boot(),
        machine.pidNamespace(),
        lockFile,
        "");
  }

  /** Returns whether a machine that finds its lock file unlocked knows that the owner is dead. */
  boolean isLocalTo(Machine here, String lockFileHere) {
    if (!here.hasNameAndKernelOf(machine)) {
      return here.isAnotherBootOf(machine);
    }
    // The lock file differs if the folder was copied, or is mounted twice.
    return lockFile.equals(lockFileHere)
        || (here.pidNamespace().equals(machine.pidNamespace())
            && ProcessHandle.of(owner.pid()).isEmpty());
  }
}
