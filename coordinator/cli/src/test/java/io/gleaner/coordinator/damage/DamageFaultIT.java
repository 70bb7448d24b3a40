package io.gleaner.coordinator.damage;

import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the whole damage matrix. {@code GLEANER_TEST_DAMAGE} is a regular expression that selects
 * cases by the names in a failure, such as {@code SORTED, results-UID halved}.
 *
 * <p>The matrix damages every entry of the state folder and each of Redis' files. Commands must
 * then give correct results or a clear error, and lose no intact result.
 */
@Timeout(1800)
class DamageFaultIT {
  @Test
  void everyDamageGivesTheRightResultOrAClearError(@TempDir Path root) throws Exception {
    Pattern chosen = Pattern.compile(System.getenv().getOrDefault("GLEANER_TEST_DAMAGE", ""));
    DamageMatrix matrix = new DamageMatrix(root);
    matrix.check(
        matrix.cases().stream().filter(it -> chosen.matcher(it.toString()).find()).toList());
  }
}
