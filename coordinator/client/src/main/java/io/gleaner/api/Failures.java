package io.gleaner.api;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.LargeOutput;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.DeadLetterPage;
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
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Reads a Job's dead letters from its ledger, as the results of {@link Job#failures}. */
final class Failures extends Spliterators.AbstractSpliterator<Result> {
  private final Function<Function<LedgerReading, DeadLetterPage>, DeadLetterPage> reader;
  private final String name;
  private final String uid;
  private @Nullable DeadLetterPage page;
  private Iterator<NumberedDeadLetter> letters = Collections.emptyIterator();

  private Failures(
      String name,
      String uid,
      Function<Function<LedgerReading, DeadLetterPage>, DeadLetterPage> reader) {
    super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
    this.name = name;
    this.uid = uid;
    this.reader = reader;
  }

  /**
   * Returns a stream that reads each page only when it is needed. It throws if the ledger no longer
   * has the Job with this uid.
   *
   * @param reader applies a function to the Job's ledger
   */
  static Stream<Result> stream(
      String name,
      String uid,
      Function<Function<LedgerReading, DeadLetterPage>, DeadLetterPage> reader) {
    return StreamSupport.stream(new Failures(name, uid, reader), false);
  }

  private DeadLetterPage nextPage(LedgerReading ledger) {
    DeadLetterPage next = page == null ? DeadLetterPage.first(ledger) : page.next(ledger);
    // The uid is checked afterwards, so the page cannot belong to a later Job.
    if (ledger.summary().filter(job -> job.uid().equals(uid)).isEmpty()) {
      throw GleanerException.permanent(
          "Job %s is gone from the ledger: it was deleted, or Redis has lost its data."
              .formatted(name));
    }
    return next;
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
    if (!letters.hasNext() && (page == null || !page.letters().isEmpty())) {
      page = JobException.translating(() -> reader.apply(this::nextPage));
      letters = page.letters().iterator();
    }
    if (!letters.hasNext()) {
      return false;
    }
    action.accept(result(letters.next()));
    return true;
  }
}
