package io.gleaner.ledger.redis;

import io.gleaner.ledger.Backup;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the contract and the replay against the model on the server that GLEANER_TEST_LEDGER names.
 */
class RedisLedgerServersIT extends RedisLedgerContract {
  private static final int SEEDS = 200;
  private static final int FEW_SEEDS = 20;

  RedisLedgerServersIT() {
    super(TestServers.ledger(System.getenv()));
  }

  @Test
  void everyReplyAndTheWholeStateAreThoseOfTheRules() {
    try (ScriptReplay replay = new ScriptReplay(TestServers.ledger(System.getenv()))) {
      replay.replay(500, FEW_SEEDS);
    }
  }

  @Test
  @Tag("soak")
  void theRulesHoldForEveryKindOfRequestAndReply() {
    try (ScriptReplay replay = new ScriptReplay(TestServers.ledger(System.getenv()))) {
      replay.replay(1_000, SEEDS, kinds());
    }
  }

  /** Returns every kind of request, reply and outcome, all of which the replay must cover. */
  static String[] kinds() {
    Stream<Class<?>> parents =
        Stream.of(
            LedgerRequest.class,
            LedgerRequest.OfLeader.class,
            LedgerRequest.OfSubmitted.class,
            LedgerReply.class,
            ClaimOutcome.class,
            CommitOutcome.class,
            Backup.class);
    return Stream.concat(
            parents
                .flatMap(parent -> Stream.of(parent.getPermittedSubclasses()))
                .filter(kind -> !kind.isInterface())
                .map(Class::getSimpleName),
            Stream.of("first DONE", "second DONE", "first FAILED", "second FAILED"))
        .toArray(String[]::new);
  }
}
