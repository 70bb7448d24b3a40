package io.gleaner.coordinator.revision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.command.CommandReading;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.KeyColumn;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.plan.Decision;
import io.gleaner.coordinator.plan.Plan;
import io.gleaner.coordinator.results.output.LinesDestination;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.failure.FrontEnd;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import io.gleaner.notation.JobName;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A list that grows from Job to Job of one name, as the files of these Jobs have it. */
@NullMarked
class NextVersionTest {
  @TempDir private Path folder;
  private @Nullable KeyColumn key;
  private @Nullable Redo refresh;
  private List<String> said = List.of();

  @Test
  void withAKeyOtherColumnsMayChangeAndWithoutItTheyCountAgain() {
    JobFiles first = job("u-1");
    run(first, List.of(row("a", 1)));
    next(first, row("a", 1), row("b", 1));
    JobFiles second = job("u-2");
    run(second, List.of(row("b", 1)));

    key = new KeyColumn("id");
    assertThat(next(second, row("a", 2), row("b", 2), row("c", 2)))
        .isEqualTo(new Difference(2, 1, 0, 0));
    JobFiles third = job("u-3");
    assertThat(items(third)).containsExactly(row("c", 2));
    assertThatThrownBy(() -> next(third, row("a", 2), "bare"))
        .hasMessageContaining("no column 'id'");

    key = null;
    assertThat(next(third, row("a", 2), row("b", 1))).isEqualTo(new Difference(1, 1, 0, 1));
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
    assertThat(next(first, "b", "new", "a", "bad")).isEqualTo(new Difference(2, 2, 1, 1));
    assertThat(items(job("u-2"))).containsExactly("new", "bad");
  }

  @Test
  void equalItemsAreDoneAsOftenAsTheyWereDone() {
    JobFiles first = job("u-1");
    run(first, List.of("a", "a"));
    assertThat(next(first, "a", "a", "a")).isEqualTo(new Difference(2, 1, 0, 0));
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
    assertThat(next(second, "b", "bad mended", "c", "d")).isEqualTo(new Difference(3, 1, 0, 1));
    JobFiles third = job("u-3");
    run(third, List.of("d"));
    assertThat(next(third, "a", "c")).isEqualTo(new Difference(2, 0, 0, 3));
    JobFiles last = job("u-4");
    assertThat(copied(last, "fresh")).containsExactly("a done", "c done");
    assertThat(next(last, "c")).isEqualTo(new Difference(1, 0, 0, 1));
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
    assertThat(next(first, "a", "b", "c")).isEqualTo(new Difference(1, 2, 0, 0));
    // It is gone, and no other was opened.
    JobFiles left = JobFiles.left(first.folder()).orElseThrow();
    assertThat(next(left, "a", "b", "c", "d")).isEqualTo(new Difference(1, 3, 0, 0));
    // Another was opened, and has taken over a part.
    Files.move(left.results(), new JobFiles(first.folder(), "u-2").results());
    JobFiles second = job("u-2");
    assertThat(items(second)).containsExactly("b", "c", "d");
    assertThat(next(second, "a")).isEqualTo(new Difference(1, 0, 0, 0));
    assertThat(JobFiles.left(job("u-3").folder())).isEmpty();
  }

  @Test
  void aRefreshPutsKeptResultsAtTheirNewPositionsAndKeepsThoseThatLeft() {
    JobFiles first = job("u-1");
    run(first, List.of("a", "b", "bad", "c"));
    assertThat(copied(first, "named")).hasSize(4);
    refresh = Redo.NOTHING;

    next(first, "c", "new", "bad", "a");

    assertThat(said)
        .containsExactly("Job thumbs: 1 new, 1 failed before, 2 up to date, 1 gone from the list.");
    JobFiles second = job("u-2");
    assertThat(items(second)).containsExactly("c", "new", "bad", "a");
    assertThat(second.earlier().standing().stream()).containsExactly(0, 3);
    assertThat(copied(second, "named")).containsExactly("c done", "a done");

    refresh = null;
    next(second, "a", "b", "d");
    assertThat(said)
        .containsExactly(
            "Job thumbs: 2 items were done before, 1 is new, 1 is gone from the list. 1 item has returned to the list, and is not run again.");
  }

  @Test
  void anUpdateCountsTheRowsThatHaveChangedBack() {
    JobFiles first = job("u-1");
    run(first, List.of("1,open", "2,open", "3,open"));
    next(first, "1,closed", "2,closed", "3,open");
    assertThat(said).singleElement().asString().doesNotContain("returned");
    JobFiles second = job("u-2");
    run(second, List.of("1,closed", "2,closed"));

    next(second, "1,open", "2,open", "3,open");

    assertThat(said)
        .singleElement()
        .asString()
        .endsWith(" 2 items have returned to the list, and are not run again.");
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

  private Difference next(JobFiles job, String... items) {
    Work work =
        new Work(
            HandlerSettings.DEFAULT,
            List.of(),
            CommandReading.NONE,
            Stream.ofNullable(key).toList(),
            List.of());
    JobFiles draft = job.newDraft();
    try (ResultLog log = job.openLog(job.results());
        NewList list =
            NewList.read(
                ItemSource.of(List.of(items)).items(),
                draft.folder().file("list"),
                work,
                NewList.SharedOutputs.ANY)) {
      Revision revision =
          new Revision(
              new Revision.Past(job, log, List.of(), new BitSet(), Set.of(), new BitSet()),
              list,
              work,
              refresh,
              Revision.ChangedFiles.REFUSED,
              pause -> true);
      said = new PlanReport(revision).sentences(/* interrupted= */ false, FrontEnd.RUN);
      job.leave(NextVersion.write(revision, draft));
      Plan plan = revision.plan();
      return new Difference(
          plan.count(Decision::keeps),
          plan.count(it -> !it.keeps()),
          plan.count(it -> it.state() == Decision.State.FAILED),
          plan.departed());
    }
  }

  private record Difference(long done, long left, long failed, long gone) {}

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
      results.deliverTo(new LinesDestination(results.log(), file));
      results.sync();
      return Files.readAllLines(file).stream()
          .map(line -> line.replaceAll(".*\"status\":\"(\\w+)\".*\"item\":\"([^\"]*)\".*", "$2 $1"))
          .toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
