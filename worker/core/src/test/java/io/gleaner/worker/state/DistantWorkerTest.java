package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how busy a distant worker keeps its slots, and how long it keeps items from others. */
class DistantWorkerTest {
  private static final long MAX_WAIT_MILLIS = 5_000;

  @ParameterizedTest
  @CsvSource({"4,20", "4,80", "4,400", "1,80", "1,400", "32,80"})
  void aSlotIdlesForAboutOneRoundTripForEachItem(int slots, long roundTrip) {
    Random random = new Random(1);
    DistantWorker worker = new DistantWorker(slots, roundTrip, index -> 180 + random.nextInt(41));

    worker.runFor(120_000);

    assertThat(worker.idleRoundTripsPerItem()).isLessThan(1.25);
    assertThat(worker.lanesOpened).as("lanes, which are costly on RabbitMQ").isLessThan(12);
  }

  @Test
  void sparesAreRequeuedAndNoneAreTakenWhileEverySlotHasALongItem() {
    DistantWorker worker = new DistantWorker(4, 80, index -> index < 40 ? 200 : 3_600_000);

    worker.runFor(5_000);
    assertThat(worker.unclaimed()).isPositive();
    worker.runFor(MAX_WAIT_MILLIS);
    int deliveries = worker.deliveries;
    worker.runFor(60_000);

    assertThat(worker.unclaimed()).isZero();
    assertThat(worker.deliveries).isEqualTo(deliveries);
  }

  @ParameterizedTest
  @ValueSource(longs = {15, 80, 400})
  void noDeliveryWaitsLongerThanTheBoundWhateverTheItemsTake(long roundTrip) {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      DistantWorker worker =
          new DistantWorker(
              1 + seed % 4, roundTrip, index -> random.nextInt(index / 30 % 2 == 0 ? 400 : 8_000));

      worker.runFor(150_000);

      // A claim may have to wait for the reply to an earlier one.
      assertThat(worker.longestWaitMillis())
          .as("seed %d", seed)
          .isLessThanOrEqualTo(Math.min(64 * roundTrip, MAX_WAIT_MILLIS) + roundTrip);
    }
  }

  @Test
  void longItemsAreNeverTakenBeforeASlotIsFree() {
    DistantWorker worker = new DistantWorker(4, 80, index -> 3_000);

    worker.runFor(60_000);

    assertThat(worker.longestWaitMillis()).isZero();
  }

  @Test
  void theCommitsInFlightAreWhatTheLineCarriesInHalfASecond() {
    Distance distance = new Distance();
    distance.measured(80);

    distance.committed(1_000_000, 1_080);
    distance.committed(100, 80);
    assertThat(distance.commitBytes()).isEqualTo(500_000);

    distance.committed(500_000, 90);
    assertThat(distance.commitBytes()).isEqualTo(Exchanges.MAX_REQUEST_BYTES);
  }
}
