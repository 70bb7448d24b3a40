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
import org.junit.jupiter.api.Test;

/** The whole life of a submitted Job, on ledgers that restrict what the index may do. */
class SubmittedLedgersServersIT extends ClientFixture {
  @BeforeAll
  static void needsTheBroker() {
    RealBroker.uri();
  }

  @Override
  URI broker() {
    return URI.create(RealBroker.uri());
  }

  @Test
  void theDocumentedUserNeedsNoOtherPermission() throws IOException {
    String page = Files.readString(Path.of("../../docs/guides/security.md"));
    int start = page.indexOf("ACL SETUSER gleaner on");
    String command = page.substring(start, page.indexOf("```", start)).replaceAll("\\s+", " ");
    try (InstalledRedis ledger = InstalledRedis.start()) {
      assertThat(ledger.tell(command)).isEqualTo("+OK");
      if (!ledger.hasWaitAof()) {
        assertThat(ledger.tell("ACL SETUSER gleaner +config|get")).isEqualTo("+OK");
      }
      URI restricted = URI.create("redis://gleaner:password@127.0.0.1:" + ledger.port() + "/3");
      submitRetryAndDelete(restricted, prefix + "small", 2);
      submitRetryAndDelete(restricted, prefix + "large", LARGE);
      assertThat(ledger.tell("ACL LOG")).as("the number of refused commands").isEqualTo("*0");
    }
  }

  @Test
  void aJobMayLieOnAnotherNodeOfAClusterThanTheIndex() {
    try (InstalledRedis low = InstalledRedis.start("--cluster-enabled", "yes");
        InstalledRedis high = InstalledRedis.start("--cluster-enabled", "yes")) {
      assertThat(low.tell("CLUSTER ADDSLOTSRANGE 0 8191")).isEqualTo("+OK");
      assertThat(high.tell("CLUSTER ADDSLOTSRANGE 8192 16383")).isEqualTo("+OK");
      assertThat(low.tell("CLUSTER MEET 127.0.0.1 " + high.port())).isEqualTo("+OK");
      // The hash slot of b is below 8192, and that of a is above.
      await(() -> low.tell("EXISTS b").equals(":0") && high.tell("EXISTS a").equals(":0"));
      submitRetryAndDelete(low.uri(), "a", 2);
      submitRetryAndDelete(low.uri(), "a", LARGE);
      submitRetryAndDelete(low.uri(), "b", 2);
      submitRetryAndDelete(low.uri(), "b", LARGE);
    }
  }

  /** The first item finds another. That one and the second item fail until the Job is retried. */
  private void submitRetryAndDelete(URI ledger, String jobName, int size) {
    AtomicBoolean broken = new AtomicBoolean(true);
    List<JobSummary> ends = new CopyOnWriteArrayList<>();
    try (GleanerClient replica = Gleaner.connect(broker(), ledger)) {
      var _ =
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
      Job job =
          replica
              .job(jobName)
              .items(ids(size))
              .maxAttempts(2)
              .retryDelay(Duration.ofMillis(50))
              .submit();
      await(() -> replica.servers().index().dueSince(0).entries().isEmpty());
      assertThat(job.failures()).hasSize(2);

      broken.set(false);
      job.retry();
      await(() -> replica.servers().index().dueSince(0).entries().isEmpty());
      assertThat(ends).extracting(JobSummary::failed).containsExactly(2L, 0L);
      assertThat(replica.jobs(jobName + "*")).extracting(JobSummary::name).containsExactly(jobName);

      job.delete();
      assertThat(replica.find(jobName)).isEmpty();
      assertThat(replica.servers().index().newestBefore(Long.MAX_VALUE).entries()).isEmpty();
    }
  }
}
