package io.gleaner.coordinator.results.collect;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class CollectorPaceTest {
  @ParameterizedTest
  @CsvSource({"-5, 100, 0", "0, 100, 0", "20, 100, 1", "1000000, 100, 100", "1000000, 4000000, 0"})
  void onlyASmallRoundWithABacklogIsFollowedByAPause(long backlog, long bytes, long millis) {
    assertThat(new CollectorPace(() -> backlog, () -> false).pauseAfter(bytes))
        .isEqualTo(Duration.ofMillis(millis));
  }

  @ParameterizedTest
  @CsvSource({"0, 100, 0", "20, 100, 20", "2000, 100, 250", "1000000, 4000000, 0"})
  void thePausesAreLongerOnceTheJobIsSealed(long backlog, long bytes, long millis) {
    assertThat(new CollectorPace(() -> backlog, () -> true).pauseAfter(bytes)).hasMillis(millis);
  }

  @ParameterizedTest
  @CsvSource({"0, 100", "1, 200", "1000, 1000"})
  void anIdleCollectorSlowsDownToOnePollASecond(long emptyRounds, long millis) {
    assertThat(new CollectorPace(() -> 0, () -> false).pollAfter(emptyRounds)).hasMillis(millis);
  }
}
