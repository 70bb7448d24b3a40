package io.gleaner.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.MemoryLedger;
import io.gleaner.ledger.MemoryLedgerServer;
import io.gleaner.ledger.Specs;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ShareOptionsTest {
  private final MemoryLedgerServer server = new MemoryLedgerServer();
  private final MemoryLedger ledger = server.connect();

  @Test
  void aFinishedShareSurvivesAFailedBarrier() {
    send(new LedgerRequest.Open("uid", Specs.of("p")));
    var lead = (LedgerReply.Leading) send(new LedgerRequest.Lead("fill", 60_000));
    send(new LedgerRequest.Seal(lead.token(), 0));
    ShareOptions share =
        CommandLine.populateCommand(new ShareOptions(), "--max-items=1", "--completions=1");

    // The first barrier after a reconnection fails.
    server.restart();

    assertThat(share.exitCode(ExitCode.STOPPED, 1, ledger)).isEqualTo(ExitCode.COMPLETE);
  }

  private LedgerReply send(LedgerRequest request) {
    return ledger.send(request).toCompletableFuture().join();
  }
}
