package io.gleaner.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ContainerOptionsTest {
  @Test
  void workersGetArgumentsThatLookLikeOwnOptionsAndTheNamesOfVariables() {
    HandlerSettings run =
        new HandlerSettings(
            SettingFlags.parse(
                List.of(
                    "--container=a",
                    "--container-arg=--env=A=b",
                    "--container-arg",
                    "-c",
                    "--env=SECRET")));

    Settings worker = SettingFlags.parse(run.workerOptions());

    assertThat(worker.get(JobSettings.CONTAINER_ARG)).containsExactly("--env=A=b", "-c");
    assertThat(worker.get(JobSettings.ENV)).containsExactly("SECRET");
  }
}
