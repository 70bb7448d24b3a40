package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Lists the failures of Jobs, summarizes them and deletes them, through each kind of handle. */
@Timeout(120)
class JobHandleIT {
  private static final WorkHandler ECHO = (context, item) -> item;

  @TempDir private Path homes;
  private final InstalledRedis redis = InstalledRedis.start();
  private final CountDownLatch started = new CountDownLatch(1);
  private final AtomicBoolean running = new AtomicBoolean();

  @AfterEach
  void stopRedis() {
    redis.close();
  }

  @Test
  void anotherMachineListsTheFailuresOfARunningJobAndWritesNoFile() {
    on("a").items(List.of("good", "bad", "slow")).maxAttempts(1).fill().close();
    try (RunningWorker worker = worker(this::handle).concurrency(3).drain(Duration.ZERO).start();
        Job job = on("b").attach()) {
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> job.summary().failed() == 1);

      List<Result> failures = job.failures().toList();
      assertThat(failures).hasSize(1);
      Result failure = failures.get(0);
      assertThat(failure.index()).isEqualTo(1);
      assertThat(failure.item()).isEqualTo("bad");
      assertThat(failure.succeeded()).isFalse();
      assertThat(failure.attempt()).isEqualTo(1);
      assertThat(failure.hosts()).containsExactly(failure.host());
      assertThat(failure.error()).contains("cannot save");
      assertThat(failure.errorOutput()).contains("JobHandleIT.handle", "duplicate key");
      assertThat(job.summary().endedAt()).isEmpty();
    }
    assertThat(homes.resolve("b")).doesNotExist();
  }

  @Test
  void failuresComeInPagesAndOnlyFromOneJob() throws InterruptedException {
    List<Long> items = LongStream.range(0, 5_010).boxed().toList();
    try (Job job = on("a").items(items).discardResults().fill()) {
      job.cancelItems(LongStream.range(0, items.size()).toArray());
      try (RunningWorker worker = worker(ECHO).concurrency(16).start()) {
        assertThat(job.await().failed()).isEqualTo(items.size());
      }
      assertThat(job.failures().map(Result::index).toList()).isEqualTo(items);

      Iterator<Result> begun = job.failures().iterator();
      assertThat(begun.next().error()).isEqualTo("cancelled");
      on("b").attach().delete();
      on("b").items(List.of("later")).fill().close();
      assertThatThrownBy(() -> begun.forEachRemaining(failure -> {}))
          .isInstanceOf(JobException.class)
          .hasMessageContaining("is gone");
    }
  }

  @Test
  void aStartedJobWithoutResultsListsItsFailuresAndKeepsItsCreationTime() throws Exception {
    Instant before = Instant.now().minusMillis(1);
    JobBuilder builder = on("a").items(List.of("good", "bad")).maxAttempts(1).discardResults();
    try (Job job = builder.handler(this::handle).start()) {
      JobSummary first = job.await();
      Instant end = first.endedAt().orElseThrow();
      assertThat(job.failures().map(Result::item)).containsExactly("bad");
      assertThat(first.createdAt()).isBetween(before, end);
      assertThat(end).isBefore(Instant.now());

      String json =
          """
          {"name":"orders","state":"FAILED","reason":"FailedItems","total":2,"succeeded":1,\
          "failed":1,"running":0,"createdAt":"%s","endedAt":"%s","endHandled":true}\
          """
              .formatted(first.createdAt(), end);
      assertThat(new ObjectMapper().writeValueAsString(first)).isEqualTo(json);
      assertThat(new JsonMapper().writeValueAsString(first)).isEqualTo(json);

      job.retry();
      JobSummary second = job.await();
      assertThat(second.createdAt()).isEqualTo(first.createdAt());
      assertThat(second.endedAt().orElseThrow()).isAfter(end);
    }
  }

  @Test
  void deletingAFilledJobWaitsForItsRunningItemAndFreesItsName() throws Exception {
    try (Job job = on("a").items(List.of("slow", "slow")).fill();
        RunningWorker worker = worker(this::handle).start()) {
      started.await();
      job.results();
      job.delete();

      assertThat(running).isFalse();
      assertThatThrownBy(job::summary).isInstanceOf(IllegalStateException.class);
    }
    assertGone(on("a"));
    try (Job job = on("a").items(List.of("other")).handler(ECHO).start()) {
      assertThat(job.results().map(Result::output)).containsExactly("other");
    }
  }

  @Test
  void aStartedJobIsDeletedWithItsOwnServer() throws Exception {
    try (Job job = embedded().items(List.of("slow")).handler(this::handle).start()) {
      started.await();
      job.delete();
      assertThat(running).isFalse();
    }
    assertGone(embedded());
  }

  @Test
  void anEndedJobOnItsOwnServerIsDeletedOnce() throws Exception {
    try (Job job = embedded().items(List.of("a")).handler(ECHO).start()) {
      assertThat(job.await().succeeded()).isEqualTo(1);
    }
    try (Job one = embedded().attach();
        Job other = embedded().attach()) {
      assertThat(one.results()).hasSize(1);
      one.delete();
      other.delete();
    }
    assertGone(embedded());
  }

  @Test
  void aLaterJobOfTheSameNameIsNotDeleted() throws InterruptedException {
    try (Job filled = on("a").items(List.of("first")).fill();
        Job attached = on("b").attach()) {
      on("c").attach().delete();
      try (Job later = on("a").items(List.of("second")).fill()) {
        filled.delete();
        attached.delete();

        try (RunningWorker worker = worker(ECHO).start()) {
          assertThat(later.results().map(Result::output)).containsExactly("second");
          assertThat(worker.await()).isEqualTo(RunningWorker.Outcome.COMPLETE);
        }
      }
    }
  }

  private Bytes handle(WorkContext context, Bytes item) throws InterruptedException {
    if (item.text().equals("bad")) {
      throw new IllegalStateException("cannot save", new IOException("duplicate key"));
    }
    if (item.text().equals("slow")) {
      running.set(true);
      started.countDown();
      try {
        new CountDownLatch(1).await();
      } finally {
        running.set(false);
      }
    }
    return item;
  }

  private void assertGone(JobBuilder job) throws IOException {
    assertThatThrownBy(job::attach).isInstanceOf(JobException.class);
    try (Stream<Path> files = Files.walk(homes)) {
      assertThat(files).noneMatch(file -> file.endsWith("orders"));
    }
  }

  private JobBuilder embedded() {
    return Gleaner.job("orders").stateHome(homes.resolve("a"));
  }

  private JobBuilder on(String machine) {
    return Gleaner.job("orders")
        .servers(redis.uri(), redis.uri())
        .stateHome(homes.resolve(machine));
  }

  private WorkerBuilder worker(WorkHandler handler) {
    return Gleaner.worker("orders").servers(redis.uri(), redis.uri()).handler(handler);
  }
}
