package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.api.JobSummary.State;
import io.gleaner.servers.Ports;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which lists the ledger keeps, and that their Jobs do not depend on the broker. */
class SmallListIT extends ClientFixture {
  @ParameterizedTest
  @CsvSource({
    "1000, 1, 0, true",
    "1001, 1, 0, false",
    "512, 512, 0, true",
    "512, 512, 1, false",
    "1, 262144, 0, true",
    "1, 262144, 1, false"
  })
  void aListIsSmallUpTo1000ItemsAnd256KiB(int count, int bytes, int extraBytes, boolean isSmall)
      throws InterruptedException {
    List<String> items = new ArrayList<>(Collections.nCopies(count, "x".repeat(bytes)));
    items.set(0, "y".repeat(bytes + extraBytes));
    List<Job> jobs =
        List.of(
            client.job(prefix + "collection").items(items).submit(),
            client.job(prefix + "stream").items(items.stream()).submit());

    assertThat(jobs).allMatch(job -> stored(job.name()).hasList() == isSmall);
    assertThat(jobs).allMatch(job -> stored(job.name()).queueSuffix().isEmpty() == isSmall);
    worker(client).concurrency(8).start();
    for (Job job : jobs) {
      assertThat(job.await().succeeded()).isEqualTo(count);
    }
    assertThat(ran).filteredOn(items.getFirst()::equals).hasSize(2);
  }

  @Test
  void smallJobsEndWhileTheBrokerIsDownAndLargeOnesWaitForIt() throws InterruptedException {
    Job large = client.job(prefix + "large").items(ids(LARGE)).submit();
    GleanerClient cutOff =
        replica(Gleaner.connect(URI.create("amqp://127.0.0.1:" + Ports.reserve()), redis.uri()));
    List<JobSummary> ends = new CopyOnWriteArrayList<>();
    worker(cutOff).concurrency(1).onEnd(ends::add).start();
    CompletableFuture<Job> unsealed =
        CompletableFuture.supplyAsync(
            () -> cutOff.job(prefix + "unsealed").items(ids(LARGE)).submit(),
            task -> Thread.ofPlatform().daemon().start(task));
    await(() -> isStored(prefix + "unsealed"));

    cutOff.job(prefix + "collection").items(ids(3)).keepFor(Duration.ZERO).submit();
    cutOff.job(prefix + "stream").items(ids(3).stream()).keepFor(Duration.ZERO).submit();

    await(() -> !isStored(prefix + "collection") && !isStored(prefix + "stream"));
    assertThat(ends).extracting(JobSummary::succeeded).containsExactly(3L, 3L);
    assertThat(large.summary().state()).isEqualTo(State.ACTIVE);
    assertThat(unsealed.state()).isNotEqualTo(Future.State.SUCCESS);
  }
}
