package io.gleaner.worker.state;

import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import java.util.List;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * A coordinator of the model that retries dead letters. It sends Retry, passes a barrier, reads the
 * list of items to republish, publishes them and removes them from the list. The successor of a
 * coordinator that has died starts at the barrier.
 *
 * @param name its name as a leader, which is unique to each process
 * @param step its next step
 * @param list the items that it is republishing
 * @param leader its leader token, or 0 while it does not lead
 * @param fresh true if it has reconnected since the last barrier, so that the next one fails
 */
record ModelRetrier(String name, Step step, PVector<Long> list, long leader, boolean fresh) {
  enum Step {
    IDLE,
    RETRY,
    RETRY_BARRIER,
    OPEN_BARRIER,
    READ,
    PUBLISH,
    REPUBLISHED
  }

  static final ModelRetrier IDLE = new ModelRetrier("", Step.IDLE, TreePVector.empty(), 0, false);

  static ModelRetrier started(String name, Step step) {
    return new ModelRetrier(name, step, TreePVector.empty(), 0, false);
  }

  ModelRetrier to(Step next) {
    return new ModelRetrier(name, next, list, leader, fresh);
  }

  ModelRetrier leader(long token) {
    return new ModelRetrier(name, step, list, token, fresh);
  }

  ModelRetrier fresh(boolean next) {
    return new ModelRetrier(name, step, list, leader, next);
  }

  ModelRetrier read(Iterable<Long> indexes) {
    PVector<Long> all = TreePVector.empty();
    for (long index : indexes) {
      all = all.plus(index);
    }
    return all.isEmpty() ? IDLE : new ModelRetrier(name, Step.PUBLISH, all, leader, fresh);
  }

  /** Returns true if the coordinator must take the lead before its next step. */
  boolean wantsLead() {
    return leader == 0 && (step == Step.RETRY || step == Step.REPUBLISHED);
  }

  /** Returns the coordinator's next request. Its step must be RETRY or REPUBLISHED. */
  LedgerRequest request() {
    if (wantsLead()) {
      return new LedgerRequest.Lead(name, Model.LEASE);
    }
    return step == Step.RETRY
        ? new LedgerRequest.Retry(leader, List.of())
        : new LedgerRequest.Republished(leader, list);
  }

  ModelRetrier answered(LedgerReply reply) {
    return switch (reply) {
      case LedgerReply.Leading leading -> leader(leading.token());
      case LedgerReply.NotLeader _ -> leader(0);
      case LedgerReply.Retrying _ -> to(Step.RETRY_BARRIER);
      case LedgerReply.Restarted _ -> this;
      default -> IDLE;
    };
    // Either the items are republished, the Job cannot be reopened yet, or the Job is gone.

  }
}
