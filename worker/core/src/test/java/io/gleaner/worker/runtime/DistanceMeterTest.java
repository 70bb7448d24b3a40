package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DistanceMeterTest {
  @Test
  void neitherASlowStartNorLaterLoadMakesANearLedgerFar() {
    assertThat(reportsAfter(300, 50, 2, 900, 900, 900)).isEmpty();
  }

  @Test
  void eachNewShortestRoundTripIsReportedUntilTheLedgerProvesNear() {
    assertThat(reportsAfter(300, 85, 90, 200, 81, 3, 2)).containsExactly(85, 81, 0);
  }

  private static long[] reportsAfter(long... roundTrips) {
    DistanceMeter meter = new DistanceMeter();
    return LongStream.of(roundTrips)
        .flatMap(millis -> meter.answeredAfter(millis).stream())
        .toArray();
  }
}
