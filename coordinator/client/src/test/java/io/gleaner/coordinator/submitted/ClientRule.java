package io.gleaner.coordinator.submitted;

/** The rules that the clients of a submitted Job follow, and that the model shows to be needed. */
enum ClientRule {
  /** The name of a queue includes the id that the ledger has given it. */
  QUEUES_HAVE_THEIR_OWN_NAMES,
  /** A worker consumes items only after a barrier has covered the seal. */
  CONSUME_BEHIND_A_BARRIER,
  /** Queues are deleted only after a barrier has covered their retirement. */
  DELETE_QUEUES_BEHIND_A_BARRIER,
  /** A process that has declared queues deletes them if the Job has given them up meanwhile. */
  LATE_QUEUES_ARE_DELETED,
  /** A worker calls onEnd only after a barrier has covered the end. */
  ON_END_BEHIND_A_BARRIER,
  /** A worker settles an entry only after a barrier has covered the state that allows it. */
  SETTLE_BEHIND_A_BARRIER,
  /** A worker settles or removes an entry only if it still has the stamp that the worker read. */
  STAMPS_ARE_COMPARED,
  /** A remover takes an entry out only if the ledger has the tombstone of its Job. */
  REMOVERS_NEED_THE_TOMBSTONE,
  /** An entry is durable before its Job is sealed or reopened. */
  ENTRIES_ARE_DURABLE,
  /** A submitter writes its entry again once its Job exists. */
  SUBMITTERS_REPEAT_THE_ENTRY,
  /** A submitter returns only after a barrier has covered its small list. */
  LISTS_ARE_STORED_DURABLY,
  /** A retry writes the Job's entry under each lead, before it changes the Job. */
  RETRIES_WRITE_THE_ENTRY,
  /** A deletion writes the Job's entry, so that a worker finishes it if its process dies. */
  DELETIONS_WRITE_THE_ENTRY
}
