package io.gleaner.ledger;

import java.util.List;

/**
 * Every operation on a Job's ledger. Each is atomic (one Lua script, on Redis' clock) and may be
 * sent again when its answer was lost: repeating it changes nothing more.
 */
public sealed interface LedgerRequest {
  /** What only who leads may ask for, by the token of {@link LedgerReply.Leading}. */
  sealed interface OfLeader extends LedgerRequest {
    /** The token. */
    long leader();
  }

  /** Opens the Job, or finds it open. {@code uid} becomes the Job's unless it is open already. */
  record Open(String uid, LedgerSpec spec) implements LedgerRequest {}

  /** Changes the spec, but for lease, chunks and backup attempts: workers go by these. */
  record Amend(long leader, LedgerSpec spec) implements OfLeader {}

  /** Asks for, or renews, the lead over filling and coordinating, for {@code ttlMillis}. */
  record Lead(String holder, long ttlMillis) implements LedgerRequest {}

  /** Gives the lead back. */
  record StepDown(long leader) implements OfLeader {}

  /** The broker has confirmed every item below {@code mark}; {@code digest} is of their bodies. */
  record Filled(long leader, long mark, String digest) implements OfLeader {}

  /** No more items will come. */
  record Seal(long leader, long total) implements OfLeader {}

  /** Announces a worker before its first claim. */
  record Register(WorkerInfo worker) implements LedgerRequest {}

  /** Commits outcomes, then claims items, in one call. */
  record Exchange(String worker, List<Commit> commits, List<Claim> claims)
      implements LedgerRequest {}

  /**
   * Commits what was done of a {@link io.gleaner.item.Chunk}, and ends its lease: nobody is granted
   * it again. What is left of it are single items from then on.
   *
   * @param kept those that failed or still run: each goes on under its own lease and this token
   */
  record CommitChunk(String worker, Grant chunk, int size, List<Commit> done, List<Long> kept)
      implements LedgerRequest {}

  /**
   * A worker's heartbeat: renews all that it holds, and registers it again if need be.
   *
   * @param complete the worker awaits no grant: what is not listed, it does not hold
   * @param epoch the last one that the worker has heard of: only who knows of a restart may take up
   *     its leases after it, for an older request may be of a frozen worker that was superseded
   */
  record Renew(WorkerInfo worker, List<Held> held, boolean complete, long epoch)
      implements LedgerRequest {}

  /**
   * Gives grants back unfinished; not an attempt, up to the third in a row, and never where their
   * handlers were not {@code started}. A superseded grant is only crossed off.
   */
  record Release(String worker, List<Grant> grants, boolean started) implements LedgerRequest {}

  /**
   * An idle worker of a Job with backup attempts ({@link LedgerSpec#speculate}) has nothing left to
   * claim: it would start another worker's longest-running item, of so long or more, once more.
   */
  record SeekStraggler(String worker, long longMillis) implements LedgerRequest {}

  /** A worker's last act; the reply is its verdict. Refused in an ended, not quiescent Job. */
  record Leave(String worker) implements LedgerRequest {}

  /** Declares a worker dead, after its handlers were killed: its leases are lost now. */
  record Revoke(long leader, String worker) implements OfLeader {}

  /**
   * Takes note of a restarted Redis. Nothing need settle if the caller is {@code alone}: it has
   * just started the servers, under a new password, and every worker of an earlier run is dead.
   */
  record Recover(boolean alone) implements LedgerRequest {}

  /** Fails the Job if its deadline has passed, as every request does, and nothing else. */
  record CheckDeadline(long leader) implements OfLeader {}

  /** Ends the Job as failed. */
  record Fail(long leader, String reason) implements OfLeader {}

  /** Who was to hear of the Job's end has: until it is opened again, nobody need be told. */
  record Told(long leader) implements OfLeader {}

  /** Suspends or resumes the Job. */
  record Suspend(long leader, boolean suspended) implements OfLeader {}

  /** Deletes the results before position {@code through}; they are safe elsewhere. */
  record Discard(long leader, long through) implements OfLeader {}

  /** Moves dead letters (all when empty) to the list to publish again; reopens an ended Job. */
  record Retry(long leader, List<Long> indexes) implements OfLeader {}

  /** These items of that list are confirmed by the broker. */
  record Republished(long leader, List<Long> indexes) implements OfLeader {}

  /** Deletes the Job; a tombstone stays for late workers. */
  record Delete(long leader) implements OfLeader {}

  /**
   * A grant that a worker believes it has.
   *
   * @param attempt its attempt, so that a ledger that has lost it counts right
   * @param batch it was granted in a batch
   * @param live false when its lease has run out by the worker's own clock: its handler is being
   *     killed, so it is still listed, but never renewed or taken up again, since another may have
   *     been granted the item and the ledger may have lost that
   */
  record Held(Grant grant, int attempt, boolean batch, boolean live) {}
}
