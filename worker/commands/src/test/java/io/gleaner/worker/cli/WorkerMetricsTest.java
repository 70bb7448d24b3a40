package io.gleaner.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.WorkerInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class WorkerMetricsTest {
  @Test
  void aWorkerHasItsFiguresAndTheDocsHaveTheirNames() throws IOException {
    WorkerInfo worker =
        new WorkerInfo("w\"1", "host", 7, "working", 41, 3, 4, Collections.emptySortedMap());
    String text = new WorkerMetrics(worker, 2).text();
    assertThat(text.lines().filter(line -> !line.startsWith("#")))
        .containsExactlyInAnyOrder(
            "gleaner_worker_items_running{worker=\"w\\\"1\"} 3.0",
            "gleaner_worker_slots{worker=\"w\\\"1\"} 4.0",
            "gleaner_worker_items_done_total{worker=\"w\\\"1\"} 41.0",
            "gleaner_worker_items_failed_total{worker=\"w\\\"1\"} 2.0");
    List<String> names =
        Pattern.compile("gleaner_worker_[a-z_]+")
            .matcher(Files.readString(Path.of("../../docs/guides/watching.md")))
            .results()
            .map(MatchResult::group)
            .toList();
    assertThat(names).allMatch(text::contains).hasSize(4);
  }
}
