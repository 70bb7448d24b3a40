package io.gleaner.coordinator.watch.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.standstill.Cause;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.coordinator.standstill.WatchedJob;
import io.gleaner.endpoint.Authority;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.metrics.MetricsServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class JobMetricsTest {
  private static final Path DOCS = Path.of("../../docs");

  private final JobMetrics metrics = new JobMetrics();

  @Test
  void aJobHasItsFiguresUnderItsName() {
    assertThat(text(job(100, 7, 3, 60_000)).lines())
        .contains(
            "# TYPE gleaner_job_items_open gauge",
            "gleaner_job_items_open{job_name=\"thumbs\"} 90.0",
            "gleaner_job_oldest_item_age_seconds{job_name=\"thumbs\"} 60.0",
            "# TYPE gleaner_job_items_done_total counter",
            "gleaner_job_items_done_total{job_name=\"thumbs\"} 7.0",
            "gleaner_job_items_failed{job_name=\"thumbs\"} 3.0",
            "gleaner_job_items_running{job_name=\"thumbs\"} 2.0",
            "gleaner_job_workers{job_name=\"thumbs\"} 1.0")
        .noneMatch(line -> line.startsWith("gleaner_job_items{"));
  }

  @Test
  void onlyTheCauseOfAStandstillIsOne() {
    StandstillReport standstill = new StandstillReport(Cause.NO_WORKER, "no worker is running.");
    String text = metrics.text(List.of(new WatchedJob(job(1, 0, 0, 0), Optional.of(standstill))));

    assertThat(text.lines().filter(line -> line.startsWith("gleaner_job_standstill{")))
        .hasSize(Cause.values().length)
        .filteredOn(line -> !line.endsWith(" 0.0"))
        .containsExactly("gleaner_job_standstill{cause=\"NoWorker\",job_name=\"thumbs\"} 1.0");
  }

  private String text(JobSnapshot job) {
    return metrics.text(List.of(new WatchedJob(job, Optional.empty())));
  }

  @Test
  void theNextItemHasWaitedSinceThereWereSoMany() {
    assertThat(age(job(10, 0, 0, 5_000))).isEqualTo("5.0");
    assertThat(age(job(20, 5, 0, 6_000))).isEqualTo("6.0");
    // The first ten have started by now, and the others came after the first look.
    assertThat(age(job(20, 9, 0, 8_500))).isEqualTo("3.5");
    assertThat(age(job(20, 18, 0, 9_000))).isEqualTo("0.0");
    assertThat(age(job(21, 18, 0, 9_500))).isEqualTo("0.5");
  }

  @Test
  void whatDashboardAndAlertsAskForIsThereAndAllOfItIsInTheDocs() throws IOException {
    Set<String> known = names(text(job(1, 0, 0, 0)));
    // Missing until the Job is sealed.
    known.add("gleaner_job_items");
    // Missing until the Job has ended.
    known.add("gleaner_job_end_timestamp_seconds");
    Set<String> told = names(Files.readString(DOCS.resolve("guides/watching.md")));
    assertThat(told.stream().filter(name -> name.startsWith("gleaner_job_")))
        .containsExactlyInAnyOrderElementsOf(known);
    for (String file : List.of("grafana.json", "alerts.yaml")) {
      Set<String> asked = names(Files.readString(DOCS.resolve("examples").resolve(file)));
      assertThat(asked).as(file).hasSizeGreaterThan(4).isSubsetOf(told);
    }
  }

  @Test
  void prometheusIsAnswered() throws IOException {
    try (MetricsServer server =
            MetricsServer.start(new Authority.Host("127.0.0.1", 0), () -> "figures");
        InputStream answer =
            URI.create("http://127.0.0.1:" + server.server().getAddress().getPort() + "/metrics")
                .toURL()
                .openStream()) {
      assertThat(new String(answer.readAllBytes(), StandardCharsets.UTF_8)).isEqualTo("figures");
    }
  }

  @Test
  void whoStallsHoldsUpNobodyElse() throws IOException {
    try (MetricsServer server =
            MetricsServer.start(new Authority.Host("127.0.0.1", 0), () -> "figures");
        Socket stalled =
            new Socket(InetAddress.getLoopbackAddress(), server.server().getAddress().getPort())) {
      stalled.getOutputStream().write("GET /met".getBytes(StandardCharsets.UTF_8));
      for (int i = 0; i < 3; i++) {
        URLConnection other =
            URI.create("http://127.0.0.1:" + server.server().getAddress().getPort() + "/metrics")
                .toURL()
                .openConnection();
        other.setReadTimeout(5_000);
        try (InputStream answer = other.getInputStream()) {
          assertThat(answer.readAllBytes()).hasSize("figures".length());
        }
      }
    }
  }

  private static Set<String> names(String text) {
    return Pattern.compile("\\bgleaner_(job|worker)_[a-z_]+")
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private String age(JobSnapshot job) {
    String name = "gleaner_job_oldest_item_age_seconds{job_name=\"thumbs\"} ";
    return text(job)
        .lines()
        .filter(line -> line.startsWith(name))
        .map(line -> line.substring(name.length()))
        .findFirst()
        .orElseThrow();
  }

  /** Opened at 0, with one worker that has two slots. */
  private static JobSnapshot job(long filled, long done, long failed, long now) {
    RegisteredWorker worker =
        new RegisteredWorker(
            new WorkerInfo("w", "h", 1, "working", done, 2, 2, Collections.emptySortedMap()),
            0,
            now);
    return new JobSnapshot(
        "thumbs",
        "u",
        1,
        Specs.of("{}"),
        new JobView(Phase.ACTIVE, "", false, false, 1),
        false,
        0,
        filled,
        -1,
        done,
        failed,
        Math.min(2, filled - done - failed),
        0,
        0,
        0,
        0,
        0,
        "run",
        now,
        List.of(worker),
        0,
        0,
        List.of(),
        -1,
        SoloWaiters.NONE);
  }
}
