package io.gleaner.coordinator.standstill;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class AnnouncementsTest {
  private final Announcements announcements = new Announcements();

  @Test
  void theIntervalsDoubleUpToAnHour() {
    assertThat(LongStream.range(0, 12_000).filter(second -> isTold(Cause.PAUSED, second, 0)))
        .containsExactly(1L, 61L, 181L, 421L, 901L, 1_861L, 3_781L, 7_381L, 10_981L);
  }

  @Test
  void aCauseThatComesAndGoesIsNotToldMoreOften() {
    assertThat(
            LongStream.range(0, 100)
                .filter(second ->
                    second % 5 == 4
                        ? announcements.next(Optional.empty(), 0, second * 1_000).isPresent()
                        : isTold(Cause.PAUSED, second, 0)))
        .containsExactly(1L, 61L);
  }

  @Test
  void aSlowCollectorIsNotAnnouncedWhileItemsKeepEnding() {
    assertThat(LongStream.range(0, 100))
        .noneMatch(second -> isTold(Cause.RESULTS_WAITING, second, second % 3));
  }

  @Test
  void anotherCauseIsToldWithoutWaitingForTheInterval() {
    assertThat(LongStream.range(0, 20).filter(it -> isTold(Cause.NO_WORKER, it, it)))
        .containsExactly(12L);
    assertThat(LongStream.range(20, 40).filter(it -> isTold(Cause.WORKER_ERROR, it, it)))
        .containsExactly(28L);
  }

  private boolean isTold(Cause cause, long second, long unchangedSeconds) {
    return announcements
        .next(
            Optional.of(new StandstillReport(cause, "why")),
            unchangedSeconds * 1_000,
            second * 1_000)
        .isPresent();
  }
}
