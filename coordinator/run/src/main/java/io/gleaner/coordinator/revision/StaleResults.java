package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.job.files.ChoiceNeededException;
import io.gleaner.coordinator.plan.Decision.State;
import io.gleaner.coordinator.plan.FileState;
import io.gleaner.coordinator.plan.ItemRecord;
import io.gleaner.coordinator.plan.Planner;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.FrontEnd;
import io.gleaner.item.Fingerprint;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the results that a run without {@code --refresh} keeps, although a file of their item has
 * changed or gone. The user has to choose between making them again and accepting them.
 */
public final class StaleResults {
  private final Explanation explanation;
  private final Stamps stamps;
  private final boolean accepts;
  private long finished;
  private long count;
  private String example = "";

  /**
   * Creates a check that has found nothing yet.
   *
   * @param accepts whether the user accepts the files as they are now, which the stamps then say
   */
  StaleResults(Explanation explanation, Stamps stamps, boolean accepts) {
    this.explanation = explanation;
    this.stamps = stamps;
    this.accepts = accepts;
  }

  /** Takes some items, and the changes of the undeclared files of each. */
  void add(List<KeptItem> items, List<List<FileChange>> undeclared) {
    for (int at = 0; at < items.size(); at++) {
      KeptItem kept = items.get(at);
      finished++;
      List<FileChange> changes =
          Stream.concat(ofDeclaredFiles(kept).stream(), undeclared.get(at).stream()).toList();
      long version =
          changes.stream()
              .mapToLong(FileChange::version)
              .reduce(Fingerprint.EMPTY, Fingerprint::add);
      if (changes.isEmpty() || stamps.get(kept.index(), StampJournal.ACCEPTED_FILES) == version) {
        continue;
      }
      if (accepts) {
        stamps.add(kept.index(), StampJournal.ACCEPTED_FILES, version);
      } else if (count++ == 0) {
        example = explanation.name(kept.item()) + ": " + changes.get(0).clause();
      }
    }
  }

  private Optional<FileChange> ofDeclaredFiles(KeptItem kept) {
    State state = kept.decision().state();
    // The user has asked for an item to be skipped if its output is new enough.
    if (!state.concernsFiles()
        || (state == State.OUTPUT_UNRECORDED && kept.record().output() == ItemRecord.NOT_WRITTEN)) {
      return Optional.empty();
    }
    FileState now = explanation.survey().stateOf(kept.item());
    if (state == State.INPUT_CHANGED && hasOnlyOwnEdits(kept, now)) {
      return Optional.empty();
    }
    long version = Fingerprint.add(Fingerprint.EMPTY, now.output().orElse(0));
    for (FileState.Input input : now.inputs()) {
      version = Fingerprint.add(version, input.version().orElse(0));
    }
    String clause = explanation.of(state, kept.item(), kept.record(), kept.item()::body);
    return Optional.of(new FileChange(state, clause, version));
  }

  /** Returns whether all changed inputs were last modified while their item ran. */
  private boolean hasOnlyOwnEdits(KeptItem kept, FileState now) {
    long tolerance = NamedFileCheck.CLOCK_TOLERANCE_MILLIS;
    return now.inputs().stream()
        .filter(input -> Planner.hasChanged(explanation.policy(), kept.record(), input, now))
        .allMatch(input ->
            input.modifiedAt() >= kept.startedAt() - tolerance
                && input.modifiedAt() <= kept.endedAt() + tolerance);
  }

  /** Returns a clause that counts such results and explains the first, if there are any. */
  Optional<String> finding() {
    if (count == 0) {
      return Optional.empty();
    }
    return Optional.of(
        count == 1
            ? "one is out of date, that of " + example
            : "%s are out of date, such as that of %s".formatted(Texts.number(count), example));
  }

  /**
   * Returns the refusal, if there are such results.
   *
   * @param refresh the instruction that makes them again
   */
  public Optional<ChoiceNeededException> refusal(String job, String refresh, FrontEnd frontEnd) {
    String again = "To go on, %s to run such items again".formatted(refresh);
    return finding()
        .map(it -> new ChoiceNeededException(job, finished, List.of(it), again, frontEnd));
  }
}
