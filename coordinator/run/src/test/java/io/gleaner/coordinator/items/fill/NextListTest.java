package io.gleaner.coordinator.items.fill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.config.JobName;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.KeyColumn;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.items.fill.NextList.Difference;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A list that grows from Job to Job of one name, as the files of these Jobs have it. */
@NullMarked
class NextListTest {
  @TempDir private Path folder;
  private @Nullable KeyColumn key;

  @Test
  void withAKeyOtherColumnsMayChangeAndWithoutItTheyCountAgain() {
    JobFiles first = job("u-1");
    run(first, List.of(row("a", 1)));
    next(first, row("a", 1), row("b", 1));
    JobFiles second = job("u-2");
    run(second, List.of(row("b", 1)));

    key = new KeyColumn("id");
    assertThat(next(second, row("a", 2), row("b", 2), row("c", 2)))
        .isEqualTo(new Difference(2, 1, 0, 0, 0));
    JobFiles third = job("u-3");
    assertThat(items(third)).containsExactly(row("c", 2));
    assertThatThrownBy(() -> next(third, row("a", 2), "bare"))
        .hasMessageContaining("no column 'id'");

    key = null;
    assertThat(next(third, row("a", 2), row("b", 1))).isEqualTo(new Difference(1, 1, 0, 1, 0));
  }

  @Test
  void anEmptyKeyIsNobodys() {
    key = new KeyColumn("2");
    JobFiles first = job("u-1");
    run(first, List.of(row("", 1)));
    next(first, row("", 2), row("", 1));
    assertThat(items(job("u-2"))).containsExactly(row("", 2));
  }

  private static String row(String id, int day) {
    return "{\"day\":" + day + ",\"id\":\"" + id + "\"}";
  }

  @Test
  void onlyWhatIsNotDoneIsLeftAndTheRestIsSaid() {
    JobFiles first = job("u-1");
    run(first, List.of("a", "b", "c", "bad"));
    assertThat(next(first, "b", "new", "a", "bad")).isEqualTo(new Difference(2, 2, 1, 1, 0));
    assertThat(items(job("u-2"))).containsExactly("new", "bad");
  }

  @Test
  void equalItemsAreDoneAsOftenAsTheyWereDone() {
    JobFiles first = job("u-1");
    run(first, List.of("a", "a"));
    assertThat(next(first, "a", "a", "a")).isEqualTo(new Difference(2, 1, 0, 0, 0));
    assertThat(items(job("u-2"))).containsExactly("a");
  }

  @Test
  void resultsGoOnOverAllListsAndCountOnceForThoseOfTheLast() {
    JobFiles first = job("u-1");
    run(first, List.of("a", "bad", "b"));
    next(first, "a", "bad", "b", "c");
    JobFiles second = job("u-2");
    run(second, List.of("bad mended", "c"));
    // What has gone may come back, and is done all the same.
    assertThat(next(second, "b", "bad mended", "c", "d")).isEqualTo(new Difference(3, 1, 0, 1, 0));
    JobFiles third = job("u-3");
    run(third, List.of("d"));
    assertThat(next(third, "a", "c")).isEqualTo(new Difference(2, 0, 0, 3, 0));
    JobFiles last = job("u-4");
    assertThat(copied(last, "fresh")).containsExactly("a done", "c done");
    assertThat(next(last, "c")).isEqualTo(new Difference(1, 0, 0, 1, 0));
  }

  @Test
  void aFileThatIsNamedEachTimeHasAllListsAndNoFailureThatWasTriedAgain() {
    JobFiles first = job("u-1");
    run(first, List.of("a", "bad"));
    assertThat(copied(first, "named")).containsExactly("a done", "bad failed");
    next(first, "a", "bad", "c");
    JobFiles second = job("u-2");
    run(second, List.of("bad", "c"));
    assertThat(copied(second, "named"))
        .containsExactly("a done", "bad retried", "bad failed", "c done");
  }

  @Test
  void anUpdateThatIsKilledAtAnyStepIsDoneAgain() throws IOException {
    JobFiles first = job("u-1");
    run(first, List.of("a"));
    next(first, "a", "b");
    // The Job is still there: another command comes, and then the same one.
    assertThat(new JobFiles(first.folder(), "u-1").prepare().results()).exists();
    assertThat(next(first, "a", "b", "c")).isEqualTo(new Difference(1, 2, 0, 0, 0));
    // It is gone, and no other was opened.
    JobFiles left = JobFiles.left(first.folder()).orElseThrow();
    assertThat(next(left, "a", "b", "c", "d")).isEqualTo(new Difference(1, 3, 0, 0, 0));
    // Another was opened, and has taken over a part.
    Files.move(left.results(), new JobFiles(first.folder(), "u-2").results());
    JobFiles second = job("u-2");
    assertThat(items(second)).containsExactly("b", "c", "d");
    assertThat(next(second, "a")).isEqualTo(new Difference(1, 0, 0, 0, 0));
    assertThat(JobFiles.left(job("u-3").folder())).isEmpty();
  }

  @Test
  void itIsSaidInASentence() {
    assertThat(new Difference(1_204, 17, 0, 3, 0).sentence(true))
        .isEqualTo("1,204 items were done before, 17 are new, 3 are gone from the list.");
    assertThat(new Difference(1, 1, 1, 0, 0).sentence(true))
        .isEqualTo("1 item was done before, 1 is tried again after a failure.");
    assertThat(new Difference(5, 9, 2, 1, 0).sentence(false))
        .isEqualTo(
            "5 items were done before, 7 are left, 2 are tried again after a failure, 1 is gone"
                + " from the list.");
    assertThat(new Difference(5, 0, 0, 0, 0).sentence(true))
        .isEqualTo("5 items were done before, nothing is new.");
  }

  private JobFiles job(String uid) {
    return new JobFiles(new StateFolder(new JobName("thumbs"), folder), uid).prepare();
  }

  /** Collects outcomes as they come from the Job's own ledger. */
  private static void run(JobFiles job, List<String> items) {
    try (Results results = Results.open(job, job.results())) {
      assertThat(results.next()).isZero();
      for (String item : items) {
        results.add(outcome(results.next(), item));
      }
      results.sync();
      assertThat(results.next()).isEqualTo(items.size());
    }
  }

  private static ItemResult outcome(long number, String item) {
    boolean done = !item.equals("bad");
    return new ItemResult(
        number,
        number,
        Bytes.utf8(item),
        1,
        "w",
        done,
        0,
        1,
        1,
        Bytes.EMPTY,
        "",
        OutputFile.NONE,
        List.of());
  }

  private Difference next(JobFiles job, String... list) {
    try (Results results = Results.open(job, job.results())) {
      ItemCursor items = ItemSource.of(List.of(list)).items();
      return NextList.leave(job, results, items, key, item -> false);
    }
  }

  private static List<String> items(JobFiles job) {
    List<String> items = new ArrayList<>();
    try (Spool spool = new Spool(job.items());
        ItemCursor cursor = spool.items()) {
      assertThat(spool.complete()).isTrue();
      for (WorkItem item = cursor.next(); item != null; item = cursor.next()) {
        assertThat(item.index()).isEqualTo(items.size());
        items.add(item.body().text());
      }
    }
    return items;
  }

  @Test
  void aNoteWithoutItsContentIsNone() {
    JobFiles job = job("u-1");
    job.noteShown(17);
    assertThat(job.shownBytes()).isEqualTo(17);
    job.folder().write("ended-u-1", "");
    assertThat(job.shownBytes()).isZero();
  }

  /** What a file of {@code --results} has then. */
  private List<String> copied(JobFiles job, String name) {
    Path file = folder.resolve(name);
    try (Results results = Results.open(job, job.results())) {
      results.copyTo(file);
      results.sync();
      return Files.readAllLines(file).stream()
          .map(line -> line.replaceAll(".*\"status\":\"(\\w+)\".*\"item\":\"([^\"]*)\".*", "$2 $1"))
          .toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
