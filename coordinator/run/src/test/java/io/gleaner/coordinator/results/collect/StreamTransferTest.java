package io.gleaner.coordinator.results.collect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.disk.AttemptFolder;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.DistantStreams;
import io.gleaner.ledger.MemoryByteStreams;
import io.gleaner.transfer.StreamSender;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The real sender and the real receiver, which take turns on one thread. */
@NullMarked
@Timeout(120)
class StreamTransferTest {
  private static final String STREAM = "output/3.77.stdout";

  @TempDir private Path folder;
  private final MemoryServers servers = new MemoryServers();
  private final MemoryByteStreams streams = servers.server.streams();
  private final LedgerCalls calls = servers.connect();
  private int machines;

  enum Fault {
    REDIS_LOSES_EVERYTHING,
    ANOTHER_MACHINE_COLLECTS
  }

  @AfterEach
  void disconnect() {
    calls.close();
  }

  @ParameterizedTest
  @EnumSource
  void whenTheSenderReturnsTheCollectorHasEveryByteWhereverAFaultStruck(Fault fault)
      throws IOException {
    Path file = randomFile(300_000);
    for (int receiveEvery = 1; receiveEvery <= 3; receiveEvery++) {
      // The file has five pieces. Both faults come before the receiver's last turn.
      for (int faultAt = 1; faultAt <= 5; faultAt++) {
        int every = receiveEvery;
        int at = faultAt;
        AttemptFolder[] disk = {newDisk()};

        send(
            file,
            step -> {
              if (step == at && fault == Fault.REDIS_LOSES_EVERYTHING) {
                streams.clear();
              } else if (step == at) {
                disk[0] = newDisk();
              }
              if (step % every == 0) {
                new StreamReceiver(calls, disk[0]).receive(() -> false);
              }
            });

        assertThat(disk[0].file(STREAM))
            .as("at step %d, receiving every %d", at, every)
            .hasSameBinaryContentAs(file);
        assertThat(streams.list("output/", "", 10).toCompletableFuture().join()).isEmpty();
      }
    }
  }

  @Test
  void withoutACollectorTheSenderWaitsAndRedisHoldsABoundedAmount() throws IOException {
    Path file = randomFile((int) StreamSender.MAX_WAITING_BYTES + (3 << 20));
    AttemptFolder disk = newDisk();
    long[] lastEnd = {-1};

    send(
        file,
        step -> {
          long end = streams.drop(STREAM, 0).toCompletableFuture().join().end();
          if (end == lastEnd[0]) {
            new StreamReceiver(calls, disk).receive(() -> false);
          }
          lastEnd[0] = end;
        });

    assertThat(streams.mostWaiting())
        .isBetween(
            StreamSender.MAX_WAITING_BYTES,
            StreamSender.MAX_WAITING_BYTES + ByteStreams.MAX_PIECE_BYTES);
    assertThat(Files.mismatch(disk.file(STREAM), file)).isEqualTo(-1);
  }

  @Test
  void aFileArrivesWholeAlthoughPiecesInFlightAreLost() throws IOException {
    Path file = randomFile(2_000_000);
    AttemptFolder disk = newDisk();
    StreamReceiver receiver = new StreamReceiver(calls, disk);
    DistantStreams line = new DistantStreams(streams);

    try (FileChannel channel = FileChannel.open(file)) {
      new StreamSender(line).send(STREAM, channel, () -> false, time -> receiver.receiveBriefly());
    }

    assertThat(line.losses()).isPositive();
    assertThat(Files.mismatch(disk.file(STREAM), file)).isEqualTo(-1);
  }

  @Test
  void aSenderThatIsStoppedFreesItsRoom() throws IOException {
    AtomicInteger steps = new AtomicInteger();
    try (FileChannel file = FileChannel.open(randomFile(100_000))) {
      assertThatThrownBy(() ->
              new StreamSender(streams)
                  .send(STREAM, file, () -> steps.get() > 5, time -> steps.incrementAndGet()))
          .isInstanceOf(InterruptedIOException.class);
    }

    assertThat(streams.list("output/", "", 10).toCompletableFuture().join()).isEmpty();
  }

  private void send(Path file, IntConsumer afterEachStep) throws IOException {
    AtomicInteger steps = new AtomicInteger();
    try (FileChannel channel = FileChannel.open(file)) {
      new StreamSender(streams)
          .send(
              STREAM, channel, () -> false, time -> afterEachStep.accept(steps.incrementAndGet()));
    }
  }

  private AttemptFolder newDisk() {
    return new AttemptFolder(folder.resolve("machine-" + ++machines));
  }

  private Path randomFile(int size) throws IOException {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return Files.write(folder.resolve("sent"), bytes);
  }
}
