package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;

/**
 * Checks that losing a batch costs its items no attempts, and that they are not granted in a batch
 * again. These checks end when Redis restarts, because the ledger may have lost its counts.
 */
final class Attempts {
  private Attempts() {}

  static void exchanged(
      Model model, World world, LedgerRequest.Exchange exchange, LedgerReply.Exchanged exchanged) {
    for (int i = 0; i < exchange.commits().size(); i++) {
      Commit commit = exchange.commits().get(i);
      if (!(exchanged.commits().get(i) instanceof CommitOutcome.Refused)) {
        returned(model, world, commit.grant());
        count(world, commit.grant().index());
      }
      if (commit.outcome().kind() == AttemptOutcome.Kind.CHECKPOINTED
          && exchanged.commits().get(i) instanceof CommitOutcome.Committed) {
        // No setup has enough faults to reach the limit on continuations.
        world.violated(
            ProtocolInvariants.ATTEMPTS
                + ": item "
                + commit.grant().index()
                + " failed although it had saved a checkpoint");
      }
    }
    for (int i = 0; i < exchange.claims().size(); i++) {
      Claim claim = exchange.claims().get(i);
      if (exchanged.claims().get(i) instanceof ClaimOutcome.Granted granted) {
        granted(model, world, claim, granted.token());
      } else if (exchanged.claims().get(i) instanceof ClaimOutcome.BodyWanted
          && !world.ledger.cancelling.contains(claim.index())) {
        outOfAttempts(model, world, claim.index());
      }
    }
  }

  /** Counts an attempt for each item that a chunk's commit lists as done or kept. */
  static void exchanged(
      Model model, World world, LedgerRequest.CommitChunk commit, LedgerReply.Exchanged exchanged) {
    if (!(exchanged.commits().get(0) instanceof CommitOutcome.Refused)) {
      if (!commit.isPart()) {
        returned(model, world, commit.chunk());
      }
      commit.done().forEach(done -> count(world, done.grant().index()));
      commit.kept().forEach(index -> count(world, index));
    }
  }

  static void released(Model model, World world, LedgerRequest.Release release) {
    release.grants().forEach(grant -> returned(model, world, grant));
  }

  private static void granted(Model model, World world, Claim claim, long token) {
    boolean chunk = Chunk.is(claim.index());
    long before = world.batched.getOrDefault(claim.index(), 0L);
    boolean anew = before != token;
    if ((claim.batch() || chunk) && before != 0 && anew && known(world)) {
      world.violated(
          ProtocolInvariants.ATTEMPTS
              + ": item "
              + claim.index()
              + " in a batch, though lost in one");
    }
    if (chunk && anew) {
      world.batched = world.batched.plus(claim.index(), token);
      for (long index : model.items(claim.index())) {
        world.batched = world.batched.plus(index, token);
      }
    } else if (claim.batch() && anew) {
      world.batched = world.batched.plus(claim.index(), token);
    } else if (!claim.batch() && !chunk) {
      count(world, claim.index());
    }
  }

  private static void outOfAttempts(Model model, World world, long index) {
    long counted = world.counted.getOrDefault(index, 0L);
    if (counted < model.setup.maxAttempts() && known(world)) {
      world.violated(
          ProtocolInvariants.ATTEMPTS + ": item " + index + " ran out of them in a batch");
    }
  }

  private static void returned(Model model, World world, Grant grant) {
    if (Chunk.is(grant.index())) {
      model
          .items(grant.index())
          .forEach(index -> returned(model, world, new Grant(index, grant.token())));
    }
    if (world.batched.getOrDefault(grant.index(), 0L) == grant.token()) {
      world.batched = world.batched.minus(grant.index());
    }
  }

  /**
   * Counts an attempt that was granted outside a batch or has an outcome. An attempt may be counted
   * twice, which can hide a violation but never reports a false one.
   */
  private static void count(World world, long index) {
    world.counted = world.counted.plus(index, world.counted.getOrDefault(index, 0L) + 1);
  }

  private static boolean known(World world) {
    return world.run == 1 && !world.oldCopy;
  }
}
