package io.gleaner.ledger;

import static io.gleaner.ledger.LedgerFixture.ask;
import static io.gleaner.ledger.LedgerFixture.exchanged;
import static io.gleaner.ledger.LedgerFixture.summary;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class JobSnapshotTest {
  @Test
  void what_is_taken_ahead_or_was_a_dead_workers_does_not_run() {
    MemoryLedgerServer server = new MemoryLedgerServer();
    Ledger ledger = server.connect();
    ask(ledger, new LedgerRequest.Open("uid", LedgerFixture.SPEC));
    ask(ledger, new LedgerRequest.Register(Samples.worker("a")));
    List<Claim> batch = List.of(new Claim(1, 0, null, true), new Claim(2, 0, null, true));
    exchanged(ledger, "a", List.of(), batch);
    assertThat(summary(ledger).leased()).isEqualTo(2);
    assertThat(summary(ledger).running()).as("it has one slot").isOne();
    server.advance(LedgerFixture.LEASE + 1);
    assertThat(summary(ledger).running()).as("nobody has heard of it").isZero();
  }

  @Test
  void what_waits_is_counted_in_items_and_not_in_messages() {
    Ledger ledger = new MemoryLedgerServer().connect();
    ask(ledger, new LedgerRequest.Open("uid", LedgerFixture.SPEC));
    ask(ledger, new LedgerRequest.Register(Samples.worker("a")));
    long leader = ((LedgerReply.Leading) ask(ledger, new LedgerRequest.Lead("me", 1_000))).token();
    ask(ledger, new LedgerRequest.Filled(leader, 600, "digest"));
    exchanged(ledger, "a", List.of(), List.of(new Claim(-2, 0, null, true)));
    assertThat(summary(ledger).waiting()).isEqualTo(599);
  }
}
