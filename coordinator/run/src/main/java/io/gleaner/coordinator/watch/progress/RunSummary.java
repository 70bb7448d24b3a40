package io.gleaner.coordinator.watch.progress;

import io.gleaner.coordinator.wording.Texts;
import io.gleaner.ledger.JobSnapshot;
import java.util.ArrayList;
import java.util.List;

/** Formats the summary that is printed at the end of a run. */
public final class RunSummary {
  private RunSummary() {}

  /**
   * Returns a sentence with the Job's outcome and this run's speed. {@code endedBefore} items had
   * ended before the run began.
   */
  public static String of(JobSnapshot end, long endedBefore, long durationMillis) {
    if (end.total() == 0) {
      return verdict(end) + ": the input was empty, there was nothing to do.";
    }
    long ended = end.done() + end.failed();
    List<String> figures = new ArrayList<>();
    figures.add(doneOfAll(end));
    if (end.failed() > 0) {
      figures.add(Texts.number(end.failed()) + " failed");
    }
    if (end.total() < 0) {
      figures.add("the input was not read to its end");
    } else if (end.total() > ended && end.failed() > 0) {
      figures.add(Texts.number(end.total() - ended) + " left");
    }
    if (end.retries() > 0) {
      figures.add(end.retries() == 1 ? "1 retry" : Texts.number(end.retries()) + " retries");
    }
    if (endedBefore + end.spec().keptItems() > 0 && ended > endedBefore) {
      figures.add(Texts.number(ended - endedBefore) + " in this run");
    }
    figures.add(Texts.duration(durationMillis));
    if (ended > endedBefore && durationMillis > 0) {
      figures.add(Texts.rate((ended - endedBefore) * 1000.0 / durationMillis) + "/s");
    }
    return verdict(end) + ": " + String.join(", ", figures) + ".";
  }

  /** Returns the outcome in words, with the reason for a failure unless failed items explain it. */
  private static String verdict(JobSnapshot job) {
    String reason = job.view().reason();
    return switch (job.view().phase()) {
      case ACTIVE -> "not finished";
      case COMPLETE -> "complete";
      case FAILED -> reason.equals("FailedItems") ? "failed" : "failed (" + reason + ")";
    };
  }

  private static String doneOfAll(JobSnapshot job) {
    long done = job.doneOfList();
    long all = job.total() < 0 ? done : job.spec().keptItems() + job.total();
    String items = Texts.count(all, "item") + " done";
    return done == all ? items : Texts.number(done) + " of " + items;
  }
}
