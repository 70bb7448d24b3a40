package io.gleaner.coordinator.watch.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.store.ItemResults;
import io.gleaner.item.ItemNames;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class FailureTallyTest {
  private final List<String> said = new ArrayList<>();
  private final FailureTally failures =
      new FailureTally(
          ItemNames.WITHOUT_KEY,
          said::add,
          index -> index == 1 ? "reading\ncannot read \u0007b.png\n\n" : "");

  @Test
  void an_item_is_named_when_it_fails_for_good_with_the_last_line_of_its_error() {
    failures.accept(ItemResults.done(0, ""));
    assertThat(failures.summary(0)).isEmpty();
    failures.accept(ItemResults.failed(1, 4, ""));
    assertThat(said)
        .containsExactly(
            "item 2 \"item 1\" has failed, attempt 3: exited with 4: cannot read ?b.png");
  }

  @Test
  void of_thousands_the_first_are_named_and_all_are_counted() {
    for (int i = 0; i < 5_000; i++) {
      failures.accept(ItemResults.failed(i, 1, ""));
    }
    assertThat(said).hasSize(11);
    assertThat(said.get(10)).contains("only counted");
    assertThat(failures.summary(5_000)).hasValue("what failed: 5,000 × exited with 1.");
  }

  @Test
  void what_went_wrong_is_counted_the_most_frequent_first() {
    for (int exitCode : new int[] {4, 1, 2, 1, 3, 5, 6}) {
      failures.accept(ItemResults.failed(7, exitCode, ""));
    }
    assertThat(failures.summary(7))
        .hasValue(
            "what failed: 2 × exited with 1, 1 × exited with 4, 1 × exited with 2, 1 × exited with"
                + " 3, 2 × other.");
  }

  @Test
  void what_failed_in_earlier_runs_is_counted_too() {
    failures.accept(ItemResults.failed(7, 1, ""));
    assertThat(failures.summary(4)).hasValue("what failed: 1 × exited with 1, 3 in earlier runs.");
  }
}
