package io.gleaner.ledger;

/**
 * The ledger's rules that a model exploration has shown to be needed. Production code always has
 * all of them; a test takes one away and must see an invariant break.
 */
public enum LedgerRule {
  /**
   * A token is larger than any before it even when the ledger was rolled back: it is at least
   * Redis' time.
   */
  TOKENS_OUTGROW_A_ROLLBACK,
  /** Recovery from a restart drops every short lease: its worker may have been superseded. */
  RECOVERY_DROPS_LEASES,
  /** Recovery keeps an extended lease, because settling is too short to outlast it. */
  RECOVERY_KEEPS_EXTENDED_LEASES,
  /** A silent worker is live until its last extended lease ends. */
  EXTENDED_LEASES_KEEP_WORKERS_LIVE,
  /** A paused handler never regains a dropped lease, because a newer grant may have been lost. */
  PAUSED_REGAIN_NOTHING,
  /** The expired lease of a worker that may be paused is prolonged once. */
  PAUSED_GET_A_REPRIEVE,
  /** A lease that recovery dropped is taken up again only under its own token or a newer one. */
  SUPERSEDED_TAKE_UP_NOTHING,
  /** A worker is told of a restart even if another client has already recovered the ledger. */
  EVERY_HOLDER_HEARS_OF_A_RESTART,
  /** For one lease time after a restart nothing is granted. */
  SETTLING_GRANTS_NOTHING,
  /** For one lease time after a restart nothing is quiescent. */
  SETTLING_IS_NOT_QUIESCENT,
  /** A Job is sealed only with the total that the mark has reached. */
  SEAL_NEEDS_THE_MARK,
  /** A commit counts only under the token that the lease has. */
  COMMITS_ARE_FENCED,
  /** A batch that is lost with its worker counts as no attempt of its items. */
  BATCHES_COUNT_NO_ATTEMPT,
  /** An item of a lost batch is granted only to who starts it at once, counted. */
  SUSPECTS_ARE_GRANTED_ALONE,
  /** A chunk that was lost with its worker, or given back, is granted no more: it is loose. */
  LOST_CHUNKS_ARE_NOT_GRANTED_AGAIN,
  /** The items of a lost chunk are granted only to who starts them at once, counted. */
  LOST_CHUNKS_ARE_SUSPECT,
  /** Nobody is granted a single item of a chunk that is leased. */
  LEASED_CHUNKS_KEEP_THEIR_ITEMS,
  /** Who is granted a single item of a chunk makes the chunk loose. */
  CHUNKS_ARE_LEFT_LOOSE,
  /**
   * Who takes up an item's lease after a restart makes its chunk loose: the mark may be among the
   * writes that were lost.
   */
  TAKING_UP_AN_ITEM_LOOSENS_ITS_CHUNK,
  /**
   * Whoever has the delivery of an item that is done hears what it has found: it may not be
   * published.
   */
  FINDERS_ARE_REMEMBERED,
  /** A backup attempt is granted only for a lease for which an idle worker has sought one. */
  BACKUPS_ARE_SOUGHT,
  /** An item has two attempts at once at the most. */
  NEVER_A_THIRD,
  /** The failure of one of two attempts is noted, and the other decides. */
  THE_OTHER_DECIDES,
  /**
   * Where a holder may come second, its registration lasts as long as its lease: who is granted
   * something is heard of.
   */
  HOLDERS_ARE_HEARD_OF,
  /** The grant of an attempt that came second stays listed until its worker gives it back. */
  LOSERS_ARE_AWAITED,
  /** A host whose attempts keep failing gets no retries while a healthy host is up. */
  FAILING_HOSTS_PAUSE,
  /** A host that was left out gets items again once no other host has been up for a while. */
  THE_LAST_HOST_WORKS,
  /** An item that was taken from the backlog becomes ready again if it has no lease. */
  TAKEN_ITEMS_COME_BACK,
  /** An item waits for a larger worker only while the leader repeats that it can start one. */
  GROWTH_LAPSES,
  /** The leader ends the expired lease of an item that fits nowhere, because no claim will. */
  BURYING_ENDS_EXPIRED_LEASES,
  /** The leader makes no dead letter of an item that may be running. */
  ONLY_IDLE_ITEMS_ARE_BURIED,
  /** A paused host works again if no other host can hold its next item. */
  THE_ONLY_LARGE_HOST_WORKS,
  /** A Job with an unreturned grant of a live worker is not quiescent. */
  QUIESCENCE
}
