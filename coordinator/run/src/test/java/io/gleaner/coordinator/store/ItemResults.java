package io.gleaner.coordinator.store;

import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.ItemResult;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** ItemResults for tests; the number is the index, where it does not matter. */
@NullMarked
public final class ItemResults {
  private ItemResults() {}

  public static ItemResult done(long index, String output) {
    return done(index, Bytes.utf8("item " + index), Bytes.utf8(output));
  }

  public static ItemResult done(long index, Bytes item, Bytes output) {
    return new ItemResult(
        index,
        index,
        item,
        1,
        "w1",
        true,
        0,
        1_795_303_437_742L,
        12,
        output,
        "",
        OutputFile.NONE,
        List.of());
  }

  public static ItemResult failed(long index, int exitCode, String output) {
    return new ItemResult(
        index,
        index,
        Bytes.utf8("item " + index),
        3,
        "w2",
        false,
        exitCode,
        1_795_303_437_742L,
        1_500,
        Bytes.utf8(output),
        "exited with " + exitCode,
        OutputFile.NONE,
        List.of(new FailedAttempt(2, "w1", -1, 1_795_303_437_000L, 15_000, FailedAttempt.LOST)));
  }

  /** The same outcome at another place in the order in which items ended. */
  public static ItemResult numbered(long number, ItemResult outcome) {
    return new ItemResult(
            number,
            outcome.index(),
            outcome.item(),
            outcome.attempt(),
            outcome.worker(),
            outcome.done(),
            outcome.exitCode(),
            outcome.startedAt() + number,
            outcome.durationMillis(),
            outcome.output(),
            outcome.error(),
            OutputFile.NONE,
            outcome.earlier())
        .with(outcome.large());
  }

  /** Adds outcomes to a log, with the next numbers, and makes them durable. */
  public static void add(ResultLog log, ItemResult... outcomes) {
    for (ItemResult outcome : outcomes) {
      log.accept(numbered(log.next(), outcome));
    }
    log.sync();
  }
}
