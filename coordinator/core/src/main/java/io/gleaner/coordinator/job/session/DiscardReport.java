package io.gleaner.coordinator.job.session;

import io.gleaner.coordinator.wording.Texts;
import io.gleaner.ledger.DiscardedWork;
import io.gleaner.ledger.Ledger;
import io.gleaner.report.ReleasedTexts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Gathers the ledger's announcements of discarded work into one sentence per cause. Thread-safe.
 */
public final class DiscardReport implements Ledger.Hints {
  /** The attempts that one fault ends are announced one by one, usually within this time. */
  private static final long GATHER_NANOS = 2_000_000_000L;

  private final Map<String, DiscardedWork> byReason = new LinkedHashMap<>();
  private long firstAt;

  @Override
  public synchronized void discarded(DiscardedWork work) {
    if (byReason.isEmpty()) {
      firstAt = System.nanoTime();
    }
    byReason.merge(work.reason(), work, DiscardedWork::plus);
  }

  /** Returns the new sentences, or none while more announcements are likely to follow. */
  public synchronized List<String> takeDue() {
    return System.nanoTime() - firstAt < GATHER_NANOS ? List.of() : takeAll();
  }

  /** Returns the sentences that have not been returned before. */
  public synchronized List<String> takeAll() {
    List<String> sentences = byReason.values().stream().map(DiscardReport::sentence).toList();
    byReason.clear();
    return sentences;
  }

  private static String sentence(DiscardedWork work) {
    return "discarded %s of work on %s: %s."
        .formatted(
            Texts.duration(work.millis()),
            Texts.count(work.attempts(), "running item"),
            work.attempts() == 1 ? work.reason() : ReleasedTexts.inPlural(work.reason()));
  }
}
