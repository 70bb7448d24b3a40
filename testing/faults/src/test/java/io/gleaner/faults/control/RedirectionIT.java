package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the assembled program when its standard streams are redirected to a file. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class RedirectionIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"--joblog", "--results"})
  void thatFileIsRefusedForAnythingElse(String option) {
    try (Coordination here = new Coordination(folder, Map.of())) {
      assertThat(here.exitOf("run", option, "command.log", "--", "echo", ":::", "a")).isEqualTo(2);
      assertThat(here.lines("command.log").get(0)).contains(option + " needs a file of its own");
    }
  }
}
