package io.gleaner.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what becomes of the workers' Kubernetes Job once the coordinator has ended. */
class LateWorkersTest {
  /** These functions stand in for the cluster and the clock. The first pause changes the Jobs. */
  private static final String SHELL =
      """
      kubectl() { if [[ $2 == get ]]; then echo "$FOUND"; else echo "${*:2}" >>changes; fi; }
      sleep() { (($1 == 0)) || FOUND=$LATER; }
      export -f kubectl sleep
      touch changes
      "$0" team sums\
      """;

  private static final String ENDED = "coordinator|sums-coordinator|digest| Complete|1\n";
  private static final String LATE = "worker|sums-worker|digest| |";

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "worker|sums-worker|digest| | ; delete job sums-worker --wait=false",
        "worker|sums-worker|digest| |1 ; patch job sums-worker -p {\"spec\":{\"suspend\":true}}",
        "worker|sums-worker|digest| Complete|4 ; ''",
        "worker|sums-worker|digest| Failed|1 ; ''",
        "worker|sums-worker|| | ; ''",
        "'' ; ''"
      })
  void onlyAnOpenJobOfRunJobIsEndedAndNoLogIsLost(String workers, String change)
      throws IOException, InterruptedException {
    assertThat(changes(ENDED + workers, ENDED + workers)).isEqualTo(change);
  }

  @ParameterizedTest
  @ValueSource(strings = {"coordinator|sums-coordinator|digest| |\n", ""})
  void theWorkersOfTheNextRunAreLeftAlone(String nextCoordinator)
      throws IOException, InterruptedException {
    assertThat(changes(ENDED + LATE, nextCoordinator + LATE)).isEmpty();
  }

  private String changes(String found, String later) throws IOException, InterruptedException {
    Path script = Path.of("../../k8s-manifests/lib/end-late-workers").toRealPath();
    ProcessBuilder builder = new ProcessBuilder("bash", "-c", SHELL, script.toString());
    builder.environment().put("FOUND", found);
    builder.environment().put("LATER", later);
    assertThat(builder.directory(folder.toFile()).start().waitFor()).isZero();
    return Files.readString(folder.resolve("changes")).strip();
  }
}
