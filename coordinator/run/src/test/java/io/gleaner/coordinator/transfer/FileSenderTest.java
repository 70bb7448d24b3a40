package io.gleaner.coordinator.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.MemoryLedgerServer;
import io.gleaner.settings.SendSettings;
import io.gleaner.transfer.FileRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class FileSenderTest {
  @TempDir private Path folder;
  private final MemoryLedgerServer server = new MemoryLedgerServer();

  @Test
  void aSlowWorkerKeepsItsAnswerForAsLongAsItReportsProgress() throws IOException {
    Files.writeString(folder.resolve("file"), "content");
    SendSettings settings = new SendSettings(List.of("file"), List.of(), false, false, false);
    Bytes request = new FileRequest(null, 0, "", false).encode();
    String name = FileRequest.requestStream("1");
    try (LedgerCalls calls =
            new LedgerCalls(server.connect(), true, new StopSignal(), Notices.NONE);
        FileSender sender = new FileSender(settings, folder, calls, ItemSource.of(List.of()))) {
      calls.streams(streams -> streams.append(name, 0, request, "0", 1));
      assertThat(sender.serveOnce(0)).isTrue();

      calls.streams(streams -> streams.append(name, request.size(), Bytes.EMPTY, "5", 1));
      sender.serveOnce(TimeUnit.MINUTES.toNanos(1));
      assertThat(answers()).isOne();

      sender.serveOnce(TimeUnit.MINUTES.toNanos(2));
      assertThat(answers()).isZero();
    }
  }

  private int answers() {
    return server.streams().list(FileRequest.ANSWERS, "", 10).toCompletableFuture().join().size();
  }
}
