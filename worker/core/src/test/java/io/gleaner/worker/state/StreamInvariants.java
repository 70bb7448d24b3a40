package io.gleaner.worker.state;

import io.gleaner.item.LargeOutput;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Lease;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;

/**
 * Checks that a committed output is never lost or mixed up with that of another attempt. In the
 * model, every attempt has an output stream, which is stored when its handler ends.
 */
final class StreamInvariants {
  static final String STREAMS = "Streams";

  private StreamInvariants() {}

  static void commits(World world, LedgerRequest.Exchange exchange, LedgerReply.Exchanged reply) {
    for (int i = 0; i < exchange.commits().size(); i++) {
      if (!(reply.commits().get(i) instanceof CommitOutcome.Refused)) {
        check(world, exchange.commits().get(i));
      }
    }
  }

  static void commits(World world, LedgerRequest.CommitChunk chunk, LedgerReply.Exchanged reply) {
    if (!(reply.commits().get(0) instanceof CommitOutcome.Refused)) {
      chunk.done().forEach(commit -> check(world, commit));
    }
  }

  /**
   * An accepted commit names only its own attempt's stream, and the collector, which judges by the
   * durable ledger, has no reason to remove that stream.
   */
  private static void check(World world, Commit commit) {
    long index = commit.grant().index();
    LargeOutput output = commit.outcome().large();
    if (output.isThere() && !output.equals(Model.output(commit.grant()))) {
      world.violated(STREAMS + ": item " + index + " was committed with another attempt's output");
    }
    if (world.oldCopy) {
      return;
    }
    Lease lease = world.durable.leases.get(index);
    boolean superseded = lease != null && lease.token() > commit.grant().token();
    if (superseded || world.durable.done.contains(index)) {
      world.violated(STREAMS + ": the output of item " + index + " may have been removed");
    }
  }
}
