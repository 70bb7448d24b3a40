package io.gleaner.coordinator.damage;

import io.gleaner.coordinator.damage.DamageMatrix.Case;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a seeded sample of the cases of {@link DamageFaultIT}. */
@Timeout(300)
class DamageIT {
  private static final long SEED = 72;
  private static final int CASES_OF_EACH_HALF = 12;

  @Test
  void aSampleOfDamagesGivesTheRightResultOrAClearError(@TempDir Path root) throws Exception {
    DamageMatrix matrix = new DamageMatrix(root);
    List<Case> cases = new ArrayList<>(matrix.cases());
    Collections.shuffle(cases, new Random(SEED));
    // Most entries matter little, so half of the sample damages the results themselves.
    Stream<Case> ofResults = cases.stream().filter(DamageIT::damagesResults);
    Stream<Case> others = cases.stream().filter(it -> !damagesResults(it));
    matrix.check(
        Stream.concat(ofResults.limit(CASES_OF_EACH_HALF), others.limit(CASES_OF_EACH_HALF))
            .toList());
  }

  private static boolean damagesResults(Case it) {
    return it.damage().path().startsWith("results-");
  }
}
