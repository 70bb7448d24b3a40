package io.gleaner.ledger;

import java.util.EnumSet;
import java.util.Set;

/**
 * The ledger's rules that the model checker has shown to be necessary. The scripts always apply all
 * of them. A test removes one rule from the model and expects an invariant to break.
 */
public enum LedgerRule {
  /**
   * A new token is at least the current time, so it exceeds all earlier tokens even if Redis has
   * lost its latest writes.
   */
  TOKENS_OUTGROW_A_ROLLBACK,
  /**
   * Recovery from a restart drops every short lease, because a lost write may have granted the item
   * to another worker.
   */
  RECOVERY_DROPS_LEASES,
  /** Recovery keeps an extended lease, because settling is too short to outlast it. */
  RECOVERY_KEEPS_EXTENDED_LEASES,
  /** A silent worker is live until its last extended lease ends. */
  EXTENDED_LEASES_KEEP_WORKERS_LIVE,
  /** A paused handler never regains a dropped lease, because a newer grant may have been lost. */
  PAUSED_REGAIN_NOTHING,
  /** The expired lease of a worker that may be paused is prolonged once. */
  PAUSED_GET_A_REPRIEVE,
  /**
   * A worker regains a lease that recovery dropped only if the ledger knows no newer token for the
   * item.
   */
  SUPERSEDED_TAKE_UP_NOTHING,
  /** A worker is told of a restart even if another client has already recovered the ledger. */
  EVERY_HOLDER_HEARS_OF_A_RESTART,
  /**
   * Nothing is granted during the settling period, which lasts for one short lease after a restart.
   */
  SETTLING_GRANTS_NOTHING,
  /**
   * A Job is not quiescent during the settling period, because the handlers of lost grants may
   * still be running.
   */
  SETTLING_IS_NOT_QUIESCENT,
  /**
   * A Job can be sealed only with a total that equals its mark, so the broker has confirmed every
   * item.
   */
  SEAL_NEEDS_THE_MARK,
  /** A commit is accepted only if its token is that of a current lease on the item. */
  COMMITS_ARE_FENCED,
  /**
   * The loss of a batch does not count as an attempt of its items, because they may never have
   * started.
   */
  BATCHES_COUNT_NO_ATTEMPT,
  /**
   * An item of a lost batch is granted only to a worker that starts it at once, so its next attempt
   * counts.
   */
  SUSPECTS_ARE_GRANTED_ALONE,
  /**
   * A chunk that was lost or released becomes loose: it is never granted again, and its items are
   * claimed individually.
   */
  LOST_CHUNKS_ARE_NOT_GRANTED_AGAIN,
  /**
   * An item of a lost chunk is granted only to a worker that starts it at once, so its next attempt
   * counts.
   */
  LOST_CHUNKS_ARE_SUSPECT,
  /** A part of a chunk that is sent again, because its reply was lost, is recorded only once. */
  REPEATED_PARTS_CHANGE_NOTHING,
  /** The last commit of a chunk tells its worker if a restart has lost one of the parts. */
  LAST_COMMITS_COUNT_THE_PARTS,
  /** An item is not granted individually while its chunk is leased. */
  LEASED_CHUNKS_KEEP_THEIR_ITEMS,
  /**
   * Granting an item individually makes its chunk loose, so the item cannot also be granted as part
   * of the chunk.
   */
  CHUNKS_ARE_LEFT_LOOSE,
  /**
   * Regaining an item's lease after a restart makes its chunk loose, because the restart may have
   * lost the write that did so before.
   */
  TAKING_UP_AN_ITEM_LOOSENS_ITS_CHUNK,
  /**
   * The answer to the claim of a finished item lists the unfinished items that it found, because
   * its worker may have died before publishing them.
   */
  FINDERS_ARE_REMEMBERED,
  /**
   * A backup attempt is granted only after an idle worker has asked for one for the item's current
   * lease.
   */
  BACKUPS_ARE_SOUGHT,
  /** At most two attempts of an item hold a lease at the same time. */
  NEVER_A_THIRD,
  /**
   * If one of two concurrent attempts fails in a way that allows a retry, the failure is recorded
   * and the other attempt decides the item.
   */
  THE_OTHER_DECIDES,
  /**
   * In a Job with backup attempts, a grant counts as a heartbeat. A worker that loses the race
   * therefore stays live for as long as its handler may run.
   */
  HOLDERS_ARE_HEARD_OF,
  /**
   * The grant of an attempt that lost the race stays listed until its worker returns it, so the
   * Job's end waits for its handler.
   */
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
  /** A host that is held back runs the items that no other host can hold. */
  THE_ONLY_LARGE_HOST_WORKS,
  /** A Job is not quiescent while a live worker has a grant that it has not returned. */
  QUIESCENCE,
  /** A worker cannot register with a submitted Job that is unsealed or is being deleted. */
  UNSEALED_JOBS_ARE_HIDDEN,
  /** A repeated submission does not create its Job again after that has been deleted. */
  DELETED_JOBS_STAY_DELETED,
  /** A submitted Job cannot be sealed once its deletion has begun. */
  DELETION_PREVENTS_THE_SEAL,
  /** Only an unsealed Job can be removed as abandoned. */
  SEALED_JOBS_ARE_NOT_ABANDONED,
  /** A Job is not abandoned while its submitter may hold the lead. */
  ABANDONMENT_RESPECTS_THE_LEAD,
  /** A Job expires only in the generation whose time the caller has seen to be up. */
  EXPIRY_NAMES_THE_GENERATION,
  /** A Job does not expire while a retry holds its lead. */
  EXPIRY_RESPECTS_THE_LEAD,
  /** A submitted Job is deleted only after its queues, whose ids nothing else records. */
  QUEUES_ARE_DELETED_FIRST,
  /** A Job keeps its queues while it has an unfinished item. */
  UNFINISHED_ITEMS_KEEP_THE_QUEUES,
  /** A Job keeps its queues while a retry may hold its lead. */
  LEADERS_KEEP_THE_QUEUES,
  /** New queues need an unexpired lead, under which the Job's entry in the index was written. */
  NEW_QUEUES_NEED_THE_LEAD,
  /** A retry needs an unexpired lead, under which the Job's entry in the index was written. */
  RETRIES_NEED_THE_LEAD,
  /** A Job that is being deleted cannot be reopened. */
  DELETION_PREVENTS_RETRIES,
  /** The end of a Job can be claimed only while the Job is quiescent. */
  ONLY_QUIET_ENDS_ARE_CLAIMED,
  /** The end of a Job cannot be claimed while another worker's claim lasts. */
  ENDS_HAVE_ONE_CLAIM,
  /** A repeated submission does not store the list of a sealed Job again. */
  LISTS_ARE_STORED_ONCE,
  /** A list is not stored once the Job's deletion has begun. */
  DELETION_PREVENTS_THE_LIST,
  /** A worker without a callback cannot claim an end that needs one. */
  ENDS_WAIT_FOR_A_CALLBACK,
  /** The mark of a handled end applies only to the generation that the worker has seen. */
  HANDLED_ENDS_NAME_THE_GENERATION;

  /** Returns the rules that concern only submitted Jobs, which have a model of their own. */
  public static Set<LedgerRule> ofSubmittedJobs() {
    return EnumSet.range(UNSEALED_JOBS_ARE_HIDDEN, HANDLED_ENDS_NAME_THE_GENERATION);
  }
}
