package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ClaimBackoffTest {
  private final ClaimBackoff backoff = new ClaimBackoff(15_000);

  @Test
  void oneStallCausesNoPauseHoweverManyRequestsItDelays() {
    assertThat(backoff.answered(0, 4_000, true, 0)).isEmpty();
    assertThat(backoff.answered(1_000, 4_001, true, 0)).isEmpty();
    assertThat(backoff.answered(4_001, 4_002, true, 0)).isEmpty();
    assertThat(backoff.answered(5_000, 9_000, true, 0)).isEmpty();
  }

  @Test
  void pausesDoubleUpToAMinute() {
    List<Long> pauses = new ArrayList<>();
    long sentAt = 0;
    for (int i = 0; i < 7; i++) {
      long now = sentAt + 2_000;
      sentAt = backoff.answered(sentAt, now, true, 0).orElse(now);
      pauses.add((sentAt - now) / 1_000);
    }
    assertThat(pauses).containsExactly(0L, 4L, 8L, 16L, 32L, 60L, 60L);
  }

  @Test
  void jitterShortensAPause() {
    assertThat(twoSlowClaims(0.5)).hasValue(7_000);
  }

  @Test
  void slowHeartbeatsCannotKeepAWorkerFromClaiming() {
    assertThat(twoSlowClaims(0)).hasValue(8_000);
    assertThat(backoff.answered(4_000, 7_000, false, 0)).isEmpty();
    assertThat(backoff.answered(9_000, 12_000, false, 0)).isEmpty();
  }

  @Test
  void aTimelyReplyHalvesThePauseAndAFastOneEndsIt() {
    assertThat(twoSlowClaims(0)).hasValue(8_000);
    assertThat(backoff.answered(4_000, 5_000, false, 0)).hasValue(6_500);
    assertThat(backoff.answered(5_000, 5_010, false, 0)).hasValue(5_010);
  }

  private OptionalLong twoSlowClaims(double random) {
    assertThat(backoff.answered(0, 2_000, true, random)).isEmpty();
    return backoff.answered(2_000, 4_000, true, random);
  }
}
