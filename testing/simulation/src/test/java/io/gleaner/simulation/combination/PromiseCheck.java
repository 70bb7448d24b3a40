package io.gleaner.simulation.combination;

import static io.gleaner.simulation.combination.Check.require;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.control.Verdict;
import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.ItemResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Checks the promises, and compares the results with those of a serial run. {@link Scenario} checks
 * that the Job ends, and that nothing is reported which a failover could undo.
 */
record PromiseCheck(Observations seen, Path outputs) implements Check {

  @Override
  public void started(Attempt attempt) {
    require(attempt.row.kind() != Row.Kind.KEPT, "The refresh has repeated %s.", attempt);
    long atOnce = seen.attemptsAt(attempt.row).filter(Attempt::isRunning).count();
    require(
        atOnce <= (seen.draw.has(Feature.SPECULATION) ? 2 : 1) || seen.isDisturbed(),
        "%s runs %s times at once.",
        attempt.row,
        atOnce);
  }

  @Override
  public void step() {
    require(!seen.exits.contains(ExitCode.ERROR), "A worker has failed.");
    for (String notice = seen.notices.poll(); notice != null; notice = seen.notices.poll()) {
      // The audit would repair a loss, but it also suspects one when workers are silent.
      require(
          !notice.contains("were neither in the queue") || seen.isDisturbed(),
          "No loss: %s",
          notice);
    }
  }

  /** Checks a poll of the commands that began after a worker had exited with the Job's verdict. */
  void afterVerdict(List<Attempt> started) {
    require(started.isEmpty(), "Sound end: %s started after the verdict.", started);
    require(seen.running().isEmpty(), "Quiet end: %s runs after the verdict.", seen.running());
  }

  @Override
  public void ended(Coordinator.Ending end) {
    List<Row> ended = end.results().stream().map(seen::rowOf).toList();
    List<Row> missing = seen.known().filter(row -> !ended.contains(row)).toList();
    require(missing.isEmpty(), "No loss: there is no result for %s.", missing);
    assertThat(ended).as("One commit").containsExactlyInAnyOrderElementsOf(seen.known().toList());
    end.results().forEach(this::checkContent);

    boolean complete =
        seen.draw.toleratesFailures() || end.results().stream().allMatch(ItemResult::done);
    ExitCode verdict = complete ? ExitCode.COMPLETE : ExitCode.JOB_FAILED;
    assertThat(Verdict.exitCode(end.job())).as("Sound end of the run").isEqualTo(verdict);
    assertThat(seen.exits)
        .as("Sound end of the workers")
        .contains(verdict)
        .isSubsetOf(verdict, ExitCode.STOPPED);
  }

  private void checkContent(ItemResult result) {
    Row row = seen.rowOf(result);
    Path file = outputs.resolve(row.name());
    if (!result.done()) {
      require(
          row.kind() == Row.Kind.EDITED || !Files.exists(file),
          "The failed %s has an output file.",
          row);
      return;
    }
    String output = result.output().text();
    assertThat(output).as("The result of %s", row).startsWith(row.name() + " " + Row.VERSION + " ");
    require(
        row.finds().isEmpty() || !seen.draw.has(Feature.REFRESH),
        "The refresh has not refused the items that %s found.",
        row);
    if (seen.draw.has(Feature.OUTPUT_FILES)) {
      assertThat(file).hasContent(output);
    }
    require(
        row.kind() == Row.Kind.KEPT
            || seen.attemptsAt(row)
                .anyMatch(
                    it -> it.exitedWith(0) && it.output().equals(output) && !isSuperseded(it)),
        "One commit: the result of %s is that of a failed or superseded attempt.",
        row);
  }

  /** A backup attempt supersedes no other, and neither does a grant that a failover has lost. */
  private boolean isSuperseded(Attempt attempt) {
    return !seen.draw.has(Feature.SPECULATION)
        && seen.attemptsAt(attempt.row)
            .anyMatch(it ->
                it.token > attempt.token
                    && !(seen.draw.has(Feature.FAILOVER) && seen.disturbed.contains(it)));
  }
}
