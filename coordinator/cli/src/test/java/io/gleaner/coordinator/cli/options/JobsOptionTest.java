package io.gleaner.coordinator.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JobsOptionTest {
  @ParameterizedTest
  @CsvSource({
    "3,3", "0,256", "+0,5", "+1,6", "-1,4", "-9,1", "50%,3", "200%,10", "12.5%,1", "0%,1"
  })
  void onFiveProcessors(String text, int slots) {
    assertThat(new JobsOption(text).resolve(5)).isEqualTo(slots);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "%", "-50%", "1.5", "procfile", "99999999999"})
  void anythingElseIsRefused(String text) {
    assertThatThrownBy(() -> new JobsOption(text)).hasMessageEndingWith("not '" + text + "'.");
  }
}
