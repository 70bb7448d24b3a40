package io.gleaner.simulation.combination;

import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs a few draws of the generated soak in every build. */
class CombinationsServersIT {

  @Test
  void featuresThatDependOnEachOtherKeepThePromises() {
    Soak.run(
        Stream.of(
            first(
                Draw::failsOverLate,
                Feature.SIZES,
                Feature.FOUND_ITEMS,
                Feature.FAILOVER,
                Feature.RABBITMQ),
            first(
                draw -> draw.isBad(Host.LARGE),
                Feature.SIZES,
                Feature.BAD_HOST,
                Feature.SORTING,
                Feature.REDIS_QUEUE),
            first(
                draw -> true,
                Feature.SERVICE_OUTAGE,
                Feature.CANCEL,
                Feature.OUTPUT_FILES,
                Feature.MESSAGES,
                Feature.RABBITMQ)));
  }

  @Test
  void workersThatShareAMachineKeepTheRate() {
    Soak.run(
        Feature.QUEUES.stream()
            .map(queue ->
                first(draw -> true, Feature.SIZES, Feature.RATE, Feature.OUTPUT_FILES, queue)));
  }

  /** Returns the first suitable draw that has exactly these features. */
  private static Draw first(Predicate<Draw> suitable, Feature... features) {
    Set<Feature> wanted = Set.of(features);
    return Draw.from(1)
        .filter(draw -> draw.features().equals(wanted))
        .filter(suitable)
        .findFirst()
        .orElseThrow();
  }
}
