package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.queue.amqp.RealBroker;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The whole life of a submitted Job, with either size of list, on ledgers that restrict what the
 * index may do or that crash.
 */
class SubmittedLedgersServersIT extends ClientFixture {
  @BeforeAll
  static void needsTheBroker() {
    RealBroker.uri();
  }

  @Override
  URI broker() {
    return URI.create(RealBroker.uri());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, LARGE})
  void theDocumentedUserNeedsNoOtherPermission(int items) throws IOException {
    String page = Files.readString(Path.of("../../docs/guides/security.md"));
    int start = page.indexOf("ACL SETUSER gleaner on");
    String command = page.substring(start, page.indexOf("```", start)).replaceAll("\\s+", " ");
    try (InstalledRedis ledger = InstalledRedis.start()) {
      assertThat(ledger.tell(command)).isEqualTo("+OK");
      if (!ledger.hasWaitAof()) {
        assertThat(ledger.tell("ACL SETUSER gleaner +config|get")).isEqualTo("+OK");
      }
      submitRetryAndDelete(
          URI.create("redis://gleaner:password@127.0.0.1:" + ledger.port() + "/3"),
          name,
          items,
          () -> {});
      assertThat(ledger.tell("ACL LOG")).as("the number of refused commands").isEqualTo("*0");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, LARGE})
  void aJobMayLieOnAnotherNodeOfAClusterThanTheIndexAndOutlivesItsCrash(int items) {
    List<InstalledRedis> nodes = InstalledRedis.startCluster();
    try (InstalledRedis low = nodes.getFirst();
        InstalledRedis _ = nodes.getLast()) {
      // The hash slot of b is below 8192, and that of a is above.
      submitRetryAndDelete(low.uri(), "a", items, () -> kill(nodes));
      submitRetryAndDelete(low.uri(), "b", items, () -> {});
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, LARGE})
  void aJobOutlivesTheCrashOfASingleRedis(int items) {
    submitRetryAndDelete(redis.uri(), name, items, () -> kill(List.of(redis)));
  }

  private static void kill(List<InstalledRedis> nodes) {
    nodes.forEach(InstalledRedis::kill);
    nodes.forEach(InstalledRedis::startAgain);
  }

  /**
   * Takes a Job through its life, with a fault just after its submission. The first item finds
   * another. That one and the second item fail until the Job is retried.
   */
  private void submitRetryAndDelete(URI ledger, String jobName, int items, Runnable fault) {
    AtomicBoolean broken = new AtomicBoolean(true);
    List<JobSummary> ends = new CopyOnWriteArrayList<>();
    try (GleanerClient replica = Gleaner.connect(broker(), ledger)) {
      replica
          .worker(jobName)
          .handler((context, item) -> {
            if (context.index() == 0) {
              context.more(Bytes.utf8("1"));
            } else if (item.text().equals("1") && broken.get()) {
              throw new IllegalStateException("broken");
            }
            return Bytes.EMPTY;
          })
          .onEnd(ends::add)
          .start();
      // After a restart of Redis, no item starts for one lease.
      Job job =
          replica
              .job(jobName)
              .items(ids(items))
              .maxAttempts(2)
              .retryDelay(Duration.ofMillis(50))
              .lease(SHORT_LEASE)
              .submit();
      fault.run();
      await(() -> replica.servers().index().dueSince(0).entries().isEmpty());
      assertThat(job.failures()).hasSize(2);

      broken.set(false);
      job.retry();
      await(() -> replica.servers().index().dueSince(0).entries().isEmpty());
      // An end is handled again if Redis was killed before it had recorded the first time.
      assertThat(ends.stream().map(JobSummary::failed).distinct()).containsExactly(2L, 0L);
      assertThat(job.summary().succeeded()).isEqualTo(items + 1);
      assertThat(replica.jobs(jobName + "*")).extracting(JobSummary::name).containsExactly(jobName);

      job.delete();
      assertThat(replica.find(jobName)).isEmpty();
      assertThat(replica.servers().index().newestBefore(Long.MAX_VALUE).entries()).isEmpty();
    }
  }
}
