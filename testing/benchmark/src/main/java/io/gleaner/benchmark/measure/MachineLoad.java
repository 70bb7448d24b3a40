package io.gleaner.benchmark.measure;

/**
 * The CPU time that other programs used during a measurement.
 *
 * @param otherSeconds the CPU time of programs that are not part of the benchmark
 * @param availableSeconds the elapsed time multiplied by the number of processors
 */
public record MachineLoad(double otherSeconds, double availableSeconds) {
  public static final MachineLoad NONE = new MachineLoad(0, 0);

  private static final double MAX_QUIET_SHARE = 0.05;

  /** Returns the load over this period and another one. */
  public MachineLoad plus(MachineLoad other) {
    return new MachineLoad(
        otherSeconds + other.otherSeconds, availableSeconds + other.availableSeconds);
  }

  /** Returns the share of the available CPU time that other programs used, from 0 to 1. */
  public double share() {
    return otherSeconds > 0 ? otherSeconds / availableSeconds : 0;
  }

  /** Returns true if other programs used too little CPU time to distort the figures. */
  public boolean quiet() {
    return share() <= MAX_QUIET_SHARE;
  }
}
