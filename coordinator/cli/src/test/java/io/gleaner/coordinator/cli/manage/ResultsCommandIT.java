package io.gleaner.coordinator.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.redis.RedisStore;
import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.jvm.TestJvm;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.worker.cli.WorkerMain;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ResultsCommandIT {
  @TempDir private Path home;

  /** Else the next coordinator would have to wait until the lead has expired. */
  @Test
  void whoFollowsResultsAndIsAskedToLeaveGivesTheLeadBack() throws Exception {
    try (InstalledRedis redis = InstalledRedis.start();
        RedisLedger ledger = RedisLedgers.connect(redis.uri(), "followed", "test")) {
      ledger.send(new LedgerRequest.Open("uid", Specs.of("{}"))).toCompletableFuture().join();
      Process results = follow("followed", redis.uri().toString());
      try {
        Awaitility.await()
            .atMost(Duration.ofMinutes(1))
            .until(() -> ledger.summary().filter(job -> !job.leader().isEmpty()).isPresent());
        new ProcessBuilder("kill", "-TERM", String.valueOf(results.pid())).start().waitFor();
        assertThat(results.waitFor()).isEqualTo(75);
        assertThat(ledger.summary().map(JobSnapshot::leader)).hasValue("");
      } finally {
        results.destroyForcibly();
      }
    }
  }

  @Test
  void whoFollowsAJobThatHasEndedWithAnotherListIsRefused() {
    try (InstalledRedis redis = InstalledRedis.start()) {
      assertThat(gleaner(redis, "fill", ":::", "a")).isZero();
      assertThat(gleaner(redis, "worker", "--", "true")).isZero();
      assertThat(gleaner(redis, "fill", "--follow", ":::", "a")).isZero();
      assertThat(gleaner(redis, "fill", "--follow", ":::", "a", "b")).isEqualTo(2);
    }
  }

  @Test
  void aJobThatHasEndedIsNeitherSuspendedNorResumed() {
    try (InstalledRedis redis = InstalledRedis.start()) {
      assertThat(gleaner(redis, "fill", ":::", "a")).isZero();
      assertThat(gleaner(redis, "suspend", "ended")).isZero();
      assertThat(gleaner(redis, "resume", "ended")).isZero();
      assertThat(gleaner(redis, "worker", "--", "true")).isZero();
      assertThat(gleaner(redis, "suspend", "ended")).isEqualTo(1);
      assertThat(gleaner(redis, "resume", "ended")).isEqualTo(1);
    }
  }

  @Test
  void aJobThatWasAppliedIsSuspendedByItsNameAndItsFailureIsNoSuccess() throws Exception {
    String manifest =
        """
        apiVersion: gleaner.io/v1
        kind: WorkQueueJob
        metadata: {name: applied}
        spec:
          items: {list: [a]}
          template:
            spec: {restartPolicy: Never, containers: [{name: c, command: [echo]}]}
        """;
    Path file = Files.writeString(home.resolve("job.yaml"), manifest);
    try (InstalledRedis redis = InstalledRedis.start();
        RedisStore store =
            RedisStore.connect(ServerUri.fixed(redis.uri()), RedisStore.DEFAULT, "test")) {
      assertThat(gleaner(redis, "apply", "-f", file.toString())).isZero();
      assertThat(gleaner(redis, "suspend", "applied")).isZero();
      StoredObject job = store.list().get(0);
      assertThat(job.spec().path("suspend").asBoolean()).isTrue();
      ObjectNode failed = JsonNodeFactory.instance.objectNode();
      failed.putArray("conditions").addObject().put("type", "Failed").put("status", "True");
      store.replace(job.withStatus(failed));
      assertThat(gleaner(redis, "results", "applied")).isEqualTo(3);
      assertThat(gleaner(redis, "results", "applied", "--follow")).isEqualTo(3);
    }
  }

  private int gleaner(InstalledRedis redis, String command, String... more) {
    List<String> words = new ArrayList<>(List.of(command));
    if (command.equals("fill") || command.equals("worker")) {
      words.add("--job=ended");
    }
    words.addAll(List.of("--broker=" + redis.uri(), "--ledger=" + redis.uri()));
    words.addAll(List.of(more));
    Map<String, String> env = Map.of("XDG_STATE_HOME", home.toString(), "PATH", "/bin:/usr/bin");
    CliContext context =
        new CliContext(env, InputStream.nullInputStream(), new ByteArrayOutputStream(), System.err);
    return command.equals("worker")
        ? WorkerMain.commandLine(env, new PrintWriter(System.err, true, StandardCharsets.UTF_8))
            .execute(words.subList(1, words.size()).toArray(String[]::new))
        : GleanerMain.run(words.toArray(String[]::new), context);
  }

  private Process follow(String job, String ledger) throws Exception {
    ProcessBuilder program =
        new ProcessBuilder(
            TestJvm.command(
                GleanerMain.class.getName(),
                "results",
                job,
                "--follow",
                "--take-over",
                "--broker=amqp://127.0.0.1:1",
                "--ledger=" + ledger));
    program.environment().put("XDG_STATE_HOME", home.toString());
    return program
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }
}
