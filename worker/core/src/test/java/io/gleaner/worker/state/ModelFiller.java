package io.gleaner.worker.state;

import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;

/**
 * A filler of the model. It opens the Job, publishes the items, advances the mark and seals the
 * Job. It takes the lead when it needs it, and continues at the same step if it has lost the lead.
 *
 * @param name its name as a leader, which is unique to each process
 * @param step its next step
 * @param at the next item to publish; more than the total if the Job was already sealed
 * @param leader its leader token, or 0 while it does not lead
 * @param fresh true if it has reconnected since the last barrier, so that the next one fails
 * @param input the name of its input, which stands for the digest of any beginning of it
 */
record ModelFiller(String name, Step step, long at, long leader, boolean fresh, String input) {
  enum Step {
    OPEN,
    OPEN_BARRIER,
    READ_AGAIN,
    PUBLISH,
    MARK,
    SEAL,
    SEAL_BARRIER,
    FINISHED
  }

  static ModelFiller named(String name) {
    return new ModelFiller(name, Step.OPEN, 0, 0, false, "");
  }

  ModelFiller to(Step next) {
    return new ModelFiller(name, next, at, leader, fresh, input);
  }

  ModelFiller at(Step next, long item) {
    return new ModelFiller(name, next, item, leader, fresh, input);
  }

  ModelFiller leader(long token) {
    return new ModelFiller(name, step, at, token, fresh, input);
  }

  ModelFiller fresh(boolean next) {
    return new ModelFiller(name, step, at, leader, next, input);
  }

  ModelFiller input(String other) {
    return new ModelFiller(name, step, at, leader, fresh, other);
  }

  /** Returns true if the filler must take the lead before its next step. */
  boolean wantsLead() {
    return leader == 0 && (step == Step.READ_AGAIN || step == Step.MARK || step == Step.SEAL);
  }

  /** Returns the filler's next request. Its step must be OPEN, READ_AGAIN, MARK or SEAL. */
  LedgerRequest request(LedgerSpec spec, long total) {
    if (wantsLead()) {
      return new LedgerRequest.Lead(name, Model.LEASE);
    }
    return switch (step) {
      case OPEN, READ_AGAIN -> new LedgerRequest.Open("u", spec);
      case MARK -> new LedgerRequest.Filled(leader, at, input);
      case SEAL -> new LedgerRequest.Seal(leader, total);
      case OPEN_BARRIER, PUBLISH, SEAL_BARRIER, FINISHED ->
          throw new IllegalStateException("nothing to send at " + step);
    };
  }

  ModelFiller answered(LedgerReply reply, long total) {
    return switch (reply) {
      case LedgerReply.Opened opened -> {
        if (opened.mark() > 0 && !opened.digest().equals(input)) {
          yield to(Step.FINISHED);
        }
        ModelFiller next = at(Step.OPEN_BARRIER, opened.total() < 0 ? opened.mark() : total + 1);
        yield step == Step.READ_AGAIN ? next.passed(total) : next;
      }
      case LedgerReply.Leading leading -> leader(leading.token());
      case LedgerReply.NotLeader _ -> leader(0);
      case LedgerReply.SealRefused _ -> at(Step.MARK, total);
      case LedgerReply.Accepted _ ->
          step == Step.MARK ? to(at == total ? Step.SEAL : Step.PUBLISH) : to(Step.SEAL_BARRIER);
      case LedgerReply.Absent _ -> named(name).input(input);
      default -> this;
    };
  }

  /** Returns the filler after its barrier has passed. */
  ModelFiller passed(long total) {
    if (step == Step.SEAL_BARRIER || at > total) {
      return to(Step.FINISHED);
    }
    return to(at == total ? Step.SEAL : Step.PUBLISH);
  }

  /** Returns the filler after its barrier has failed. It repeats the preceding request. */
  ModelFiller broken() {
    return fresh(false).to(step == Step.SEAL_BARRIER ? Step.SEAL : Step.OPEN);
  }
}
