package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code gleaner results} lets no output of a separate worker destroy another item's input. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class CollectedInputsIT extends SeparateWorkers {
  private static final String WORKER =
      "gleaner worker --job c %s --output {}.bak -- cp {} {output}";

  @BeforeEach
  void writeFiles() {
    write("p", "one");
    write("p.bak", "two");
  }

  @Test
  void theInputsOfWaitingResultsAreProtectedAlsoAfterARetry() {
    succeed("gleaner fill --job c ::: p p.bak");
    succeed(WORKER.formatted(""));
    succeed("gleaner wait c");
    assertThat(text("said")).contains("not all in place", "gleaner results c");

    assertThat(exit(start("gleaner results c", "first"))).isEqualTo(3);
    assertThat(text("first"))
        .contains("1 item failed", "the input of another item", "After you have removed the cause");
    assertThat(lines("p.bak.bak")).containsExactly("two");

    succeed("gleaner retry c");
    succeed(WORKER.formatted(""));
    assertThat(exit(start("gleaner results c", "second"))).isEqualTo(3);
    assertThat(lines("p.bak")).containsExactly("two");
  }

  @Test
  void aFollowerProtectsTheInputsOfAnUpdatedList() {
    succeed("gleaner fill --job c --update ::: p p.bak");
    Process follower = start("gleaner results c --follow", "results");
    exit(start(WORKER.formatted(""), "worker"));

    assertThat(exit(follower)).isEqualTo(3);
    assertThat(lines("p.bak")).containsExactly("two");
  }

  @Test
  void aLaterCollectorPutsBackAnInputThatAnEarlierOneCouldNotKnow() {
    succeed("gleaner fill --job c ::: p p.bak");
    exit(start(WORKER.formatted("--max-items 1"), "worker"));
    assertThat(exit(start("gleaner results c", "early"))).isOne();
    assertThat(lines("p.bak")).containsExactly("one");
    succeed(WORKER.formatted(""));

    assertThat(exit(start("gleaner results c", "late"))).isEqualTo(3);

    assertThat(text("late")).contains("2 items failed", "has been put back");
    assertThat(lines("p.bak")).containsExactly("two");
    assertThat(folder.toFile().list()).noneMatch(name -> name.contains("replaced"));
  }

  @Test
  void replacingAnOldOutputIsQuietAndLeavesNothing() {
    succeed("gleaner fill --job c ::: p");
    succeed(WORKER.formatted(""));

    assertThat(exit(start("gleaner results c", "results"))).isZero();
    succeed("gleaner wait c");

    assertThat(text("results")).doesNotContain("replaced", "kept");
    assertThat(text("said")).doesNotContain("not all in place");
    assertThat(lines("p.bak")).containsExactly("one");
    assertThat(folder.toFile().list()).noneMatch(name -> name.startsWith("."));
  }
}
