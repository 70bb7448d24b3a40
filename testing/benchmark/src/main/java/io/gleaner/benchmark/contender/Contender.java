package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Timing;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * A program that is timed on a workload: Gleaner or one of its peers.
 *
 * @param name the program's name in the report
 * @param missing why the program cannot run on this machine, or empty if it can
 * @param run runs the program once
 * @param once whether the program is so slow that it runs only in the first repetition
 */
public record Contender(String name, Optional<String> missing, Callable<Timing> run, boolean once) {
  Contender(String name, Optional<String> missing, Callable<Timing> run) {
    this(name, missing, run, /* once= */ false);
  }
}
