package io.gleaner.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends pieces through a window and over a simulated line. All times are in seconds. */
@NullMarked
class TransferWindowTest {
  private record Piece(double answeredAt, int bytes, CompletableFuture<Boolean> reply) {}

  private record Figures(double shareOfRate, double longestQueue, int mostInFlight) {}

  private double now;
  private double lineBusyUntil;
  private final TransferWindow window = new TransferWindow(() -> (long) (now * 1e9));
  private final Queue<Piece> inFlight = new ArrayDeque<>();

  @ParameterizedTest
  @CsvSource({"1e5,0.08", "1e6,0.001", "1e6,0.08", "1e6,0.4", "25e6,0.08", "1e9,0.001"})
  void theLineStaysFullAndAHeartbeatWaitsLessThanASecond(double rate, double roundTrip) {
    Figures figures = sendFor(20, rate, roundTrip);

    assertThat(figures.shareOfRate()).isGreaterThan(0.9);
    assertThat(figures.longestQueue()).isLessThan(1);
    assertThat(figures.mostInFlight()).isLessThanOrEqualTo(5 << 20);
  }

  @Test
  void theWindowFollowsALineThatBecomesSlow() {
    assertThat(sendFor(5, 25e6, 0.08).mostInFlight()).isGreaterThanOrEqualTo(4 << 20);
    assertThat(sendFor(10, 1e6, 0.08).longestQueue()).isLessThan(5.3);
    assertThat(sendFor(10, 1e6, 0.08).longestQueue()).isLessThan(0.5);
  }

  @Test
  void neitherAFailedCallNorAStoppedTransferKeepsItsRoom() {
    CompletableFuture<Boolean> call = new CompletableFuture<>();
    var _ = window.enqueue(1 << 20).use(call, reply -> 0);
    assertThatThrownBy(() -> window.awaitTurn(1 << 20, () -> true))
        .isInstanceOf(InterruptedIOException.class);
    TransferWindow.Turn next = window.enqueue(1);
    assertThat(next.admitted).isNotDone();

    call.completeExceptionally(new IOException("the connection broke"));

    assertThat(next.admitted).isDone();
  }

  private Figures sendFor(double seconds, double rate, double roundTrip) {
    double began = now;
    double longestQueue = 0;
    long carried = 0;
    int most = 0;
    while (now < began + seconds) {
      int bytes = window.pieceBytes();
      TransferWindow.Turn turn = window.enqueue(bytes);
      while (!turn.admitted.isDone()) {
        Piece oldest = inFlight.remove();
        now = oldest.answeredAt();
        carried += oldest.bytes();
        oldest.reply().complete(true);
      }
      lineBusyUntil = Math.max(now, lineBusyUntil) + bytes / rate;
      Piece piece = new Piece(lineBusyUntil + roundTrip, bytes, new CompletableFuture<>());
      inFlight.add(piece);
      var _ = turn.use(piece.reply(), reply -> bytes);
      longestQueue = Math.max(longestQueue, lineBusyUntil - now);
      most = Math.max(most, inFlight.stream().mapToInt(Piece::bytes).sum());
    }
    return new Figures(carried / (now - began) / rate, longestQueue, most);
  }
}
