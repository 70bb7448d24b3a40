package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemDigest.HighWaterMark;
import io.gleaner.coordinator.input.OtherInputException;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.items.fill.AnnouncedItems;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.revision.NewList;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.LedgerReply;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The list of a fill, read to its end before anything is decided about the existing Job. Its copy
 * has no name, so it outlasts that Job's files and no kill leaves it behind.
 */
record WholeList(NewList list) implements AutoCloseable {
  /** Reads the list by this rule. */
  static WholeList read(ListInput input, InputRule rule, ReplacedJob existing, StopToken stop) {
    input.follow(rule);
    boolean hasResults = existing.session().summary().doneOfList() > 0;
    JobFiles files = existing.files();
    try {
      return new WholeList(
          Comparison.copyList(
              input,
              () -> input.read(hasResults),
              Rerun.listIn(files.newDraft()),
              existing.options(),
              stop));
    } finally {
      files.discardDraft();
    }
  }

  /** Returns the items from the first one. The cursor need not be closed. */
  ItemCursor items() {
    Iterator<WorkItem> items = list.items();
    return () -> items.hasNext() ? items.next() : null;
  }

  boolean isEmpty() {
    return list.mark().items() == 0;
  }

  /** Returns whether the Job was made for this list, or for a beginning of it if it is unsealed. */
  boolean continues(ReplacedJob existing) {
    JobSession session = existing.session();
    JobFiles files = existing.files();
    if (JobParameters.inputRule(session.spec().parameters()).updated()) {
      return Spool.hasEnd(files.items())
          && files.plan().filter(plan -> plan.list().equals(list.mark())).isPresent();
    }
    LedgerReply.Opened job = session.opened();
    HighWaterMark published = new HighWaterMark(job.mark(), job.digest());
    boolean isWhole = job.total() >= 0 || (session.spec().sortsItems() && job.mark() > 0);
    return (!isWhole || published.items() == list.mark().items())
        && beginsWith(isWhole ? published : AnnouncedItems.orLater(session, published))
        && beginsWithCopyIn(files);
  }

  private boolean beginsWith(HighWaterMark published) {
    try {
      published.check(items());
      return true;
    } catch (OtherInputException e) {
      return false;
    }
  }

  /**
   * The copy also has the items that a fill of an earlier release has published beyond its mark.
   */
  private boolean beginsWithCopyIn(JobFiles files) {
    Iterator<WorkItem> items = list.items();
    AtomicBoolean same = new AtomicBoolean(true);
    Spool.peek(
        files.items(),
        copied -> {
          same.set(items.hasNext() && items.next().body().equals(copied));
          return same.get();
        });
    return same.get();
  }

  @Override
  public void close() {
    list.close();
  }
}
