package io.gleaner.queue.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ConfirmWindowTest {
  private final ConfirmWindow window = new ConfirmWindow(3, Long.MAX_VALUE);

  @Test
  void nothingIsConfirmedAtFirst() throws InterruptedException {
    assertThat(window.confirmedBelow()).isZero();
    window.awaitAll();
  }

  @Test
  void theMarkIsTheLowestUnconfirmedIndexWhateverTheOrderOfConfirms() throws InterruptedException {
    assertThat(reserve(window, 10)).isEqualTo(1);
    assertThat(reserve(window, 20)).isEqualTo(2);
    assertThat(reserve(window, 30)).isEqualTo(3);
    assertThat(window.confirmedBelow()).isEqualTo(10);
    window.confirm(3, false);
    assertThat(window.confirmedBelow()).isEqualTo(10);
    window.confirm(1, false);
    assertThat(window.confirmedBelow()).isEqualTo(20);
    window.confirm(2, false);
    assertThat(window.confirmedBelow()).isEqualTo(31);
    window.awaitAll();
  }

  @Test
  void nobodyWaitsForEverForABrokerThatNeitherConfirmsNorBlocks() throws InterruptedException {
    ConfirmWindow impatient = new ConfirmWindow(3, 1);
    reserve(impatient, 0);
    assertThatThrownBy(impatient::awaitAll)
        .isInstanceOfSatisfying(
            GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.TRANSIENT))
        .hasMessage("Timed out waiting for the broker to confirm published items.");
  }

  @Test
  void oneThatBlocksMayDoSoForAnyTime() throws Exception {
    ConfirmWindow impatient = new ConfirmWindow(3, 1);
    reserve(impatient, 0);
    impatient.block(true);
    FutureTask<Boolean> flushed = new FutureTask<>(impatient::awaitAll, true);
    new Thread(flushed).start();
    await().during(Duration.ofMillis(100)).until(() -> !flushed.isDone());
    impatient.confirm(1, false);
    assertThat(flushed.get()).isTrue();
  }

  @Test
  void oneConfirmMayStandForAllBefore() throws InterruptedException {
    for (int round = 0; round < 5; round++) {
      reserve(window, round * 3L);
      reserve(window, round * 3L + 1);
      reserve(window, round * 3L + 2);
      window.confirm(round * 3L + 2, true);
      assertThat(window.confirmedBelow()).isEqualTo(round * 3L + 2);
      window.confirm(round * 3L + 3, true);
      assertThat(window.confirmedBelow()).isEqualTo(round * 3L + 3);
    }
  }

  @Test
  void aRepeatedOrUnknownConfirmChangesNothing() throws InterruptedException {
    reserve(window, 0);
    window.confirm(1, false);
    reserve(window, 1);
    window.confirm(1, true);
    window.confirm(9, true);
    assertThat(window.confirmedBelow()).isEqualTo(1);
  }

  @Test
  void aFullWindowWaitsForAConfirm() throws Exception {
    reserve(window, 0);
    reserve(window, 1);
    reserve(window, 2);
    FutureTask<Long> fourth = waiting(() -> reserve(window, 3));
    window.confirm(2, false);
    assertThat(fourth.get()).isEqualTo(4);
  }

  @Test
  void aBlockedWindowWaits() throws Exception {
    window.block(true);
    FutureTask<Long> first = waiting(() -> reserve(window, 0));
    window.block(false);
    assertThat(first.get()).isEqualTo(1);
  }

  @Test
  void aFailureWakesWhoWaitsAndTheFirstOneStays() throws Exception {
    reserve(window, 0);
    FutureTask<Boolean> flush =
        waiting(() -> {
          window.awaitAll();
          return true;
        });
    window.fail(GleanerException.unreachable("first", null));
    window.fail(GleanerException.unreachable("second", null));
    assertThatThrownBy(flush::get)
        .isInstanceOf(ExecutionException.class)
        .hasMessageContaining("first");
    assertThatThrownBy(() -> reserve(window, 1)).hasMessage("first");
    assertThatThrownBy(window::awaitAll).hasMessage("first");
  }

  @Test
  void aConfirmAfterAFailureIsNoProof() throws InterruptedException {
    reserve(window, 0);
    window.fail(GleanerException.unreachable("returned", null));
    window.confirm(1, false);
    assertThat(window.confirmedBelow()).isZero();
  }

  /** Runs something on another thread, until it waits. */
  private static <T> FutureTask<T> waiting(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread thread = new Thread(task, "waiting");
    thread.setDaemon(true);
    thread.start();
    await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    return task;
  }

  private static long reserve(ConfirmWindow window, long index) {
    return window.reserve(List.of(new WorkItem(index, Bytes.EMPTY)));
  }
}
