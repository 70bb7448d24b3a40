package io.gleaner.coordinator.cli.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.watch.page.PageSource.JobRow;
import io.gleaner.coordinator.watch.page.PageSource.JobSection;
import io.gleaner.coordinator.watch.progress.JobFigures;
import io.gleaner.ledger.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

/** Which Jobs the list and the metrics show when there are too many for either. */
class ManyJobsTest {
  private static final long NOW = Duration.ofDays(100).toMillis();

  private final List<MonitoredJob> jobs = new ArrayList<>();

  @Test
  void neitherFailedNorCompleteJobsCrowdTheOthersOutOfTheMetrics() {
    for (int i = 1; i <= 2_000; i++) {
      jobs.add(job("failed-" + i, Phase.FAILED, NOW - i));
      jobs.add(job("complete-" + i, Phase.COMPLETE, NOW - 10_000 - i));
    }
    assertThat(namesInMetrics())
        .hasSize(2 * MonitorMetrics.MAX_ENDED)
        .contains("failed-1", "failed-500", "complete-1", "complete-500");
  }

  @Test
  void anEndedJobLeavesTheMetricsAfterADayButAnOpenOneStays() {
    long dayAgo = NOW - Duration.ofDays(1).toMillis();
    jobs.add(job("recent", Phase.FAILED, dayAgo + 1));
    jobs.add(job("old", Phase.FAILED, dayAgo));
    jobs.add(job("open", Phase.ACTIVE, 0));
    assertThat(namesInMetrics()).containsExactlyInAnyOrder("recent", "open");
  }

  @Test
  void theListIsShortAndBeginsWithWhatNeedsAttention() {
    for (int i = 1; i <= 150; i++) {
      jobs.add(job("export-" + i, Phase.COMPLETE, NOW - i));
    }
    jobs.add(job("export", Phase.COMPLETE, 2));
    jobs.add(job("open", Phase.ACTIVE, 0));
    jobs.add(job("failed", Phase.FAILED, 2));

    List<JobSection> all = JobTables.of(snapshot(), "", NOW).sections();
    assertThat(all)
        .extracting(it -> it.heading() + " " + it.count())
        .containsExactly("Need attention 1", "Open 1", "Ended 151");
    assertThat(all.get(2).rows()).extracting(JobRow::name).hasSize(100).startsWith("export-1");
    assertThat(JobTables.of(snapshot(), "export", NOW).sections().get(0).rows())
        .extracting(JobRow::name)
        .startsWith("export", "export-1");
  }

  private List<String> namesInMetrics() {
    return new MonitorMetrics()
        .of(snapshot(), NOW)
        .lines()
        .filter(line -> line.startsWith("gleaner_job_items_open{"))
        .map(line -> line.split("\"", -1)[1])
        .toList();
  }

  private Snapshot snapshot() {
    return new Snapshot(jobs, NOW, "", "");
  }

  private static MonitoredJob job(String name, Phase phase, long endedAt) {
    return new MonitoredJob(
        new JobFigures(name, phase, false, 1, 0, 0, endedAt),
        phase.text(),
        "",
        0,
        1,
        OptionalDouble.empty(),
        Optional.empty(),
        /* isOtherVersion= */ false);
  }
}
