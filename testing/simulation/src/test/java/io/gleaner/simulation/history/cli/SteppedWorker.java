package io.gleaner.simulation.history.cli;

import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.MemoryLedger;
import io.gleaner.ledger.MemoryLedgerServer;
import io.gleaner.queue.MemoryQueue;
import io.gleaner.simulation.history.results.Setup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** A simulated worker that ends a given number of items, in a seeded order. */
record SteppedWorker(MemoryLedgerServer server, MemoryQueue queue, Setup setup, Random random) {
  private static final String ID = "simulated";

  /** Returns the items that it has ended. */
  List<Integer> work(int count, Set<Integer> failing) {
    List<Integer> ended = new ArrayList<>();
    try (MemoryLedger ledger = server.connect()) {
      JobSnapshot job = ledger.summary().orElseThrow();
      send(ledger, new LedgerRequest.Open(job.uid(), job.spec()));
      Waiting.until(
          "the worker has ended " + count + " items",
          () -> {
            List<MemoryQueue.Message> messages = new ArrayList<>(queue.takeReady());
            Collections.shuffle(messages, random);
            for (MemoryQueue.Message message : messages) {
              if (ended.size() == count || !settle(ledger, message, failing, ended)) {
                queue.publishRaw(message.headers(), message.body().array());
              }
            }
            return ended.size() == count;
          });
    }
    return ended;
  }

  /** Runs an item if the ledger grants it, and returns whether its message is done with. */
  private boolean settle(
      MemoryLedger ledger, MemoryQueue.Message message, Set<Integer> failing, List<Integer> ended) {
    Claim claim = new Claim(message.index(), 0, message.body(), false);
    ClaimOutcome answer = exchange(ledger, List.of(), List.of(claim)).claims().get(0);
    if (!(answer instanceof ClaimOutcome.Granted granted)) {
      return answer instanceof ClaimOutcome.Terminal;
    }
    int item = Integer.parseInt(message.body().text());
    Commit commit =
        new Commit(
            new Grant(message.index(), granted.token()),
            granted.attempt(),
            message.body(),
            outcome(item, failing.contains(item)),
            0);
    exchange(ledger, List.of(commit), List.of());
    ended.add(item);
    return true;
  }

  private AttemptOutcome outcome(int item, boolean fails) {
    return new AttemptOutcome(
        fails ? AttemptOutcome.Kind.FAILED_FOR_GOOD : AttemptOutcome.Kind.DONE,
        fails ? 9 : 0,
        fails ? Bytes.EMPTY : Bytes.utf8(setup.output(item) + "\n"),
        fails ? "failed" : "",
        "",
        System.currentTimeMillis(),
        0,
        List.of(),
        OutputFile.NONE);
  }

  private static LedgerReply.Exchanged exchange(
      MemoryLedger ledger, List<Commit> commits, List<Claim> claims) {
    return (LedgerReply.Exchanged) send(ledger, new LedgerRequest.Exchange(ID, commits, claims));
  }

  private static LedgerReply send(MemoryLedger ledger, LedgerRequest request) {
    return ledger.send(request).toCompletableFuture().join();
  }
}
