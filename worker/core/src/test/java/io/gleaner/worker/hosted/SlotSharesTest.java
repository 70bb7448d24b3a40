package io.gleaner.worker.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.worker.hosted.SlotShares.Request;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class SlotSharesTest {
  private static final Request LARGE = new Request(1_000_000, 0);

  @Test
  void aSmallJobGetsWhatItCanUseAndTheLargeOneTheRest() {
    assertThat(SlotShares.divide(16, List.of(new Request(1_000_000, 16), new Request(3, 0))))
        .containsExactly(13, 3);
  }

  @Test
  void onlyTheFirstFewOfManyLargeJobsAreServed() {
    assertThat(SlotShares.divide(16, Collections.nCopies(6, LARGE)))
        .containsExactly(4, 4, 4, 4, 0, 0);
    assertThat(SlotShares.divide(1, List.of(LARGE, LARGE))).containsExactly(1, 0);
  }

  @Test
  void jobsOfOneItemFillAllSlots() {
    assertThat(SlotShares.divide(6, Collections.nCopies(7, new Request(1, 0))))
        .containsExactly(1, 1, 1, 1, 1, 1, 0);
  }

  @Test
  void aStalledJobKeepsOnlyTheSlotsThatNoOtherWants() {
    Request stalled = new Request(0, 8);
    assertThat(SlotShares.divide(8, List.of(stalled, new Request(3, 0)))).containsExactly(5, 3);
    assertThat(SlotShares.divide(8, List.of(stalled, LARGE))).containsExactly(0, 8);
  }

  @Test
  void theSharesNeverExceedTheSlotsAndLeaveNoneIdleThatAJobCouldUse() {
    Random random = new Random(115);
    for (int round = 0; round < 2_000; round++) {
      int slots = 1 + random.nextInt(20);
      List<Request> line =
          Stream.generate(
                  () -> new Request(random.nextInt(random.nextInt(30) + 1), random.nextInt(4)))
              .limit(random.nextInt(12))
              .toList();

      int[] shares = SlotShares.divide(slots, line);

      int used =
          IntStream.range(0, shares.length)
              .map(i -> Math.min(shares[i], line.get(i).demand()))
              .sum();
      assertThat(IntStream.of(shares).sum()).as("%s", line).isLessThanOrEqualTo(slots);
      assertThat(used)
          .as("%s", line)
          .isEqualTo(Math.min(slots, line.stream().mapToInt(Request::demand).sum()));
    }
  }
}
