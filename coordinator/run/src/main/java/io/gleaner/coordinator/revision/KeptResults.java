package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.plan.Decision;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Remedy;
import io.gleaner.item.WorkItem;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Collects the notices about results that are rightly kept, although they cannot be confirmed. */
final class KeptResults {
  private final Explanation explanation;
  private final Tally outOfDate = new Tally();
  private final Tally withoutInput = new Tally();

  KeptResults(Explanation explanation) {
    this.explanation = explanation;
  }

  /** Adds an item, which is read and explained only if it is the first of its kind. */
  void add(Decision decision, Supplier<WorkItem> item, Function<WorkItem, String> reason) {
    if (decision.state().isOutOfDate() && !decision.state().concernsFiles()) {
      outOfDate.add(() -> describe(item.get(), reason));
    }
    if (decision.lacksInput()) {
      withoutInput.add(() -> describe(item.get(), explanation::missingInput));
    }
  }

  private String describe(WorkItem item, Function<WorkItem, String> reason) {
    return explanation.name(item) + ": " + reason.apply(item);
  }

  List<String> notices(FrontEnd frontEnd) {
    List<String> notices = new ArrayList<>();
    if (outOfDate.count > 0) {
      notices.add(
          outOfDate.sentence("out of date but kept")
              + " To run such items again, %s.".formatted(frontEnd.word(Remedy.REFRESH)));
    }
    if (withoutInput.count > 0) {
      notices.add(withoutInput.sentence("kept without being checked"));
    }
    return notices;
  }

  private static final class Tally {
    private long count;
    private String example = "";

    void add(Supplier<String> first) {
      example = count++ == 0 ? first.get() : example;
    }

    String sentence(String what) {
      return "%s %s %s, %s of %s."
          .formatted(
              Texts.count(count, "result"),
              count == 1 ? "is" : "are",
              what,
              count == 1 ? "that" : "such as that",
              example);
    }
  }
}
