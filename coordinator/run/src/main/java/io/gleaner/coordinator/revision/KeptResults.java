package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.plan.Decision;
import io.gleaner.coordinator.plan.Decision.State;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Remedy;
import io.gleaner.item.WorkItem;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Collects what the user must know about results that are kept although something has changed. */
final class KeptResults {
  private final Explanation explanation;
  private final Tally missingOutputs = new Tally();
  private final Tally outOfDate = new Tally();
  private final Tally withoutInput = new Tally();

  KeptResults(Explanation explanation) {
    this.explanation = explanation;
  }

  /** Adds an item, which is read and explained only if it is the first of its kind. */
  void add(Decision decision, Supplier<WorkItem> item, Function<WorkItem, String> reason) {
    if (decision.state() == State.OUTPUT_MISSING) {
      missingOutputs.add(() -> explanation.output(item.get()));
    } else if (decision.state().isOutOfDate()) {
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
    String advice =
        explanation.work().isNumbered()
            ? " Such items run again if you repeat the complete Job with --when-newer."
            : " To run such items again, %s.".formatted(frontEnd.word(Remedy.REFRESH));
    if (missingOutputs.count > 0) {
      notices.add(
          "%s of finished items %s missing, such as %s.%s"
              .formatted(
                  Texts.count(missingOutputs.count, "--output file"),
                  missingOutputs.verb(),
                  missingOutputs.example,
                  advice));
    }
    if (outOfDate.count > 0) {
      notices.add(outOfDate.sentence("out of date but kept") + advice);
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

    String verb() {
      return count == 1 ? "is" : "are";
    }

    String sentence(String what) {
      return "%s %s %s, %s of %s."
          .formatted(
              Texts.count(count, "result"),
              verb(),
              what,
              count == 1 ? "that" : "such as that",
              example);
    }
  }
}
