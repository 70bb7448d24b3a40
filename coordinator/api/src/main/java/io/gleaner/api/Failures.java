package io.gleaner.api;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.LargeOutput;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import io.gleaner.ledger.ResourceUsage;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Reads a Job's dead letters from its ledger, as the results of {@link Job#failures}. */
final class Failures extends Spliterators.AbstractSpliterator<Result> {
  /** The ledger also limits the bytes of a page. */
  private static final int MAX_PAGE_ITEMS = 5_000;

  private final LongFunction<List<Result>> pages;
  private Iterator<Result> page = Collections.emptyIterator();
  private long from;
  private boolean ended;

  private Failures(LongFunction<List<Result>> pages) {
    super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
    this.pages = pages;
  }

  /**
   * Returns a stream that reads each page only when it is needed.
   *
   * @param pages returns the {@link #page} that begins at an index
   */
  static Stream<Result> stream(LongFunction<List<Result>> pages) {
    return StreamSupport.stream(new Failures(pages), false);
  }

  /**
   * Reads the first failures from an index on, or none if there are no more. Throws if the ledger
   * no longer has the Job with this uid.
   */
  static List<Result> page(LedgerReading ledger, String name, String uid, long from) {
    List<NumberedDeadLetter> letters = ledger.deadLetters(from, MAX_PAGE_ITEMS);
    // The uid is checked afterwards, so the page cannot belong to a later Job.
    if (ledger.summary().filter(job -> job.uid().equals(uid)).isEmpty()) {
      throw GleanerException.permanent(
          "Job %s is gone from the ledger: it was deleted, or Redis has lost its data."
              .formatted(name));
    }
    return letters.stream().map(Failures::result).toList();
  }

  private static Result result(NumberedDeadLetter numbered) {
    DeadLetter letter = numbered.letter();
    List<FailedAttempt> attempts = letter.failures();
    // An item that was cancelled before its start has no attempt.
    FailedAttempt last =
        attempts.isEmpty() ? new FailedAttempt(0, "", -1, 0, 0, "") : attempts.getLast();
    ItemResult result =
        new ItemResult(
            /* number= */ 0,
            numbered.index(),
            letter.body(),
            Math.max(letter.attempts(), last.attempt()),
            last.worker(),
            last.host(),
            /* done= */ false,
            letter.exitCode(),
            last.endedAtMillis() - last.durationMillis(),
            last.durationMillis(),
            Bytes.EMPTY,
            letter.error(),
            OutputFile.NONE,
            attempts.subList(0, Math.max(0, attempts.size() - 1)),
            LargeOutput.NONE,
            ResourceUsage.UNKNOWN);
    return new Result(result, letter.errorTail());
  }

  @Override
  public boolean tryAdvance(Consumer<? super Result> action) {
    if (!page.hasNext() && !ended) {
      page = JobException.translating(() -> pages.apply(from)).iterator();
      ended = !page.hasNext();
    }
    if (ended) {
      return false;
    }
    Result next = page.next();
    from = next.index() + 1;
    action.accept(next);
    return true;
  }
}
