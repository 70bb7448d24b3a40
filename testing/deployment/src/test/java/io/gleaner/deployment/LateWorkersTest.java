package io.gleaner.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what becomes of the workers' Kubernetes Job once the coordinator has ended. */
class LateWorkersTest {
  /** These functions stand in for the cluster and the clock. */
  private static final String SHELL =
      """
      kubectl() { if [[ $2 == get ]]; then echo "$FOUND"; else echo "${*:2}" >>changes; fi; }
      sleep() { :; }
      export -f kubectl sleep
      touch changes
      "$0" team sums\
      """;

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "sums-worker|digest|||| ; delete job sums-worker --wait=false",
        "sums-worker|digest||1|| ; patch job sums-worker -p {\"spec\":{\"parallelism\":0}}",
        "sums-worker|digest|||2| ; patch job sums-worker -p {\"spec\":{\"suspend\":true}}",
        "sums-worker|digest||1||4 ; patch job sums-worker -p {\"spec\":{\"suspend\":true}}",
        "sums-worker|digest| Complete|4|| ; ''",
        "sums-worker|digest| Failed||1| ; ''",
        "sums-worker||||| ; ''",
        "'' ; ''"
      })
  void onlyAnOpenJobOfRunJobIsEndedAndNoLogIsLost(String found, String change)
      throws IOException, InterruptedException {
    Path script = Path.of("../../k8s-manifests/lib/end-late-workers").toRealPath();
    ProcessBuilder builder = new ProcessBuilder("bash", "-c", SHELL, script.toString());
    builder.environment().put("FOUND", found);

    assertThat(builder.directory(folder.toFile()).start().waitFor()).isZero();
    assertThat(Files.readString(folder.resolve("changes")).strip()).isEqualTo(change);
  }
}
