package io.gleaner.coordinator.applied.display;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class AgesTest {
  @ParameterizedTest
  @CsvSource({
    "-2000,<invalid>",
    "-1500,0s",
    "-500,0s",
    "0,0s",
    "1999,1s",
    "59000,59s",
    "60000,60s",
    "119999,119s",
    "120000,2m",
    "330000,5m30s",
    "599000,9m59s",
    "600000,10m",
    "10799000,179m",
    "10800000,3h",
    "11700000,3h15m",
    "28740000,7h59m",
    "28800000,8h",
    "172799000,47h",
    "172800000,2d",
    "180000000,2d2h",
    "691200000,8d",
    "63071999000,729d",
    "63072000000,2y",
    "63158400000,2y1d",
    "252288000000,8y"
  })
  void a_span_is_written_as_kubectl_does(long millis, String human) {
    assertThat(Ages.human(Duration.ofMillis(millis))).isEqualTo(human);
  }
}
