package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.ResultPage;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Reads the results that still wait in the ledger, without collecting them. */
public final class Uncollected {
  private static final long PAGE_BYTES = 4L << 20;

  private Uncollected() {}

  /** Returns the results that the log lacks, with the indexes of the log. */
  public static List<ItemResult> of(JobSession job, Results results) {
    List<ItemResult> waiting = new ArrayList<>();
    for (OptionalLong next = OptionalLong.of(0); next.isPresent(); ) {
      long from = next.getAsLong();
      ResultPage page = job.read(ledger -> ledger.results(from, PAGE_BYTES));
      page.stream().filter(results::lacks).map(results::inLog).forEach(waiting::add);
      next = page.rest();
    }
    return waiting;
  }
}
