package io.gleaner.faults.examples;

import static io.gleaner.faults.examples.ExampleFolder.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.servers.InstalledRabbit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the Java lines of the README and of the guides to services and queues. */
@Tag("examples")
@Timeout(600)
class JavaSnippetsE2E {
  private static final Path README = ROOT.resolve("README.md");
  private static final Path QUEUE_GUIDE = ROOT.resolve("docs/guides/from-queue.md");
  private static final String RUN_JAVA = "java -cp \"$DIST/lib/*\" Snippet.java >java.log 2>&1";

  private static final String SERVICE =
      """
      import io.gleaner.api.*;
      import io.gleaner.item.Bytes;
      import io.gleaner.worker.handler.WorkHandler;
      import java.util.*;
      import java.util.concurrent.*;

      class Snippet {
        static final CompletableFuture<String> mailed = new CompletableFuture<>();

        public static void main(String[] args) throws Exception {
          List<Long> ids = List.of(1L, 2L, 3L);
          Set<String> exported = new ConcurrentSkipListSet<>();
          WorkHandler export = (context, id) -> {
            exported.add(id.text());
            return Bytes.EMPTY;
          };
          @LINES
          System.out.println("mailed " + mailed.get(2, TimeUnit.MINUTES) + " " + exported);
          gleaner.close();
        }

        static void mail(String job) {
          mailed.complete(job);
        }
      }
      """;

  private static final String PRODUCER =
      """
      import static java.nio.charset.StandardCharsets.UTF_8;

      import com.rabbitmq.client.*;
      import java.util.List;

      class Snippet {
        public static void main(String[] args) throws Exception {
          ConnectionFactory factory = new ConnectionFactory();
          factory.setUri(System.getenv("GLEANER_BROKER"));
          try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            @LINES
          }
        }
      }
      """;

  @TempDir private Path folder;

  @Test
  void theServiceExportsItsItemsWithRedisAlone() throws Exception {
    try (InstalledRedis redis = InstalledRedis.start();
        ExampleFolder place = new ExampleFolder(folder)) {
      String servers = servers(redis.uri().toString(), redis);
      writeSnippet(SERVICE, Example.file(README, "java", "Gleaner.connect"));

      assertThat(place.run(servers + RUN_JAVA + "; cat java.log"))
          .contains("mailed export-17 [1, 2, 3]");
    }
  }

  @Test
  void theFirstJobOfTheServiceGuideGreetsOnlyOnce() throws Exception {
    Path guide = ROOT.resolve("docs/guides/services.md");
    String summary = Example.file(guide, "text", "COMPLETE");
    try (InstalledRedis redis = InstalledRedis.start();
        ExampleFolder place = new ExampleFolder(folder)) {
      String script = servers(redis.uri().toString(), redis) + RUN_JAVA + "; cat java.log";
      Files.writeString(folder.resolve("Snippet.java"), Example.file(guide, "java", "void main"));

      assertThat(place.run(script)).contains("Hello, Ada", "Hello, Grace", summary);
      assertThat(place.run(script)).contains(summary).doesNotContain("Hello, ");
    }
  }

  @Test
  void anOrderThatIsPublishedTwiceWithOneIdRunsOnce() throws Exception {
    try (InstalledRabbit broker = InstalledRabbit.start(Duration.ofMinutes(30));
        InstalledRedis ledger = InstalledRedis.start();
        ExampleFolder place = new ExampleFolder(folder)) {
      String servers = servers(broker.uri(), ledger);
      writeSnippet(PRODUCER, Example.file(QUEUE_GUIDE, "java", "basicPublish"));
      for (int i = 0; i < 2; i++) {
        assertThat(place.run(servers + RUN_JAVA + " || cat java.log")).isEmpty();
      }

      String said = place.run(servers + Example.file(QUEUE_GUIDE, "sh", "gleaner run"));

      assertThat(said.lines().filter(line -> line.startsWith("shipped")))
          .as(said)
          .containsExactlyInAnyOrder("shipped 1001", "shipped 1002", "shipped 1003");
      assertThat(folder.resolve("orders.messages.jsonl")).isNotEmptyFile();
    }
  }

  private void writeSnippet(String program, String lines) throws Exception {
    Files.writeString(folder.resolve("Snippet.java"), program.replace("@LINES", lines));
  }

  /** Writes the servers' addresses to a file, and returns the shell line that reads it. */
  private String servers(String broker, InstalledRedis ledger) throws Exception {
    Files.writeString(
        folder.resolve("servers"),
        "export GLEANER_BROKER='%s' GLEANER_LEDGER='%s'".formatted(broker, ledger.uri()));
    return ". ./servers; ";
  }
}
