package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Settings;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StopPeriodsTest {
  @ParameterizedTest
  @CsvSource({"30, 20, 2", "24, 20, 2", "10, 6, 2", "4, 1, 1", "2, 0, 0", "0, 0, 0"})
  void theDefaultPeriodsAreShortenedOnlyAsFarAsNecessary(long limit, long drain, long grace) {
    Settings fitted = StopPeriods.fit(Settings.NONE, Duration.ofSeconds(limit), "export-*");

    assertThat(fitted.get(JobSettings.DRAIN)).hasSeconds(drain);
    assertThat(fitted.get(JobSettings.GRACE)).hasSeconds(grace);
  }
}
