package io.gleaner.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.run.SharedJob.Outcome;
import io.gleaner.ledger.redis.InstalledRedis;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs Jobs with {@code --discard-results}. */
@Timeout(180)
class DiscardedResultsIT {
  private static final String FILL = "fill --job=j --discard-results --max-attempts=1";

  @TempDir private Path home;
  private final InstalledRedis redis = InstalledRedis.start();
  private SharedJob job;
  private Path script;

  @BeforeEach
  void writeScript() throws IOException {
    job = SharedJob.on(redis, home);
    script =
        Files.writeString(
            home.resolve("item.sh"),
            "cd %s; echo $1 >>ran; head -c 2000000 /dev/zero; [ $1 != b ] || [ -e mended ]"
                .formatted(home));
  }

  @AfterEach
  void stopRedis() {
    redis.close();
  }

  @Test
  void aJobEndsWithoutACollectorAndAnUpdateRetriesOnlyTheSameList() throws IOException {
    exits(0, job.gleaner(FILL + " --max-waiting-results=1 ::: a b c"));
    exits(3, work());
    Outcome results = exits(3, job.gleaner("results j --follow"));
    assertThat(results.out()).isEmpty();
    assertThat(results.err()).contains("has no results", "--discard-results");
    assertThat(exits(0, job.gleaner("dead-letters j")).out()).contains("b");

    assertThat(exits(2, job.gleaner(FILL + " --update ::: a b c d")).err()).contains("--redo-all");
    assertThat(exits(2, job.gleaner("fill --job=j ::: a b c")).err())
        .contains("started with --discard-results");
    exits(2, job.gleaner("fill --job=j --update ::: a b c"));
    Files.createFile(home.resolve("mended"));
    exits(0, job.gleaner(FILL + " --update ::: a b c"));
    exits(0, work());
    exits(0, job.gleaner(FILL + " --update --follow ::: a b c"));
    assertThat(home.resolve("ran")).hasContent("a\nb\nc\nb");

    exits(0, job.gleaner(FILL + " --update --redo-all ::: a d"));
    exits(0, work());
    exits(0, job.gleaner("wait j"));
    assertThat(home.resolve("ran")).hasContent("a\nb\nc\nb\na\nd");
  }

  @Test
  void aRunRetriesWithAnUpdateFromAPipe() throws IOException {
    String line = "run --job=j --discard-results --update --max-attempts=1 -p1 sh " + script;
    assertThat(exits(3, piped(line, "a\nb\n")).err()).contains("1 failed");
    Files.createFile(home.resolve("mended"));
    assertThat(exits(2, piped(line, "a\nc\n")).err()).contains("--redo-all");

    assertThat(exits(0, piped(line, "a\nb\n")).out()).isEmpty();
    assertThat(home.resolve("ran")).hasContent("a\nb\nb");

    String redo = line.replace("--update", "--redo-all");
    exits(0, piped(redo, "a\nc\n"));
    exits(0, piped(redo + " {}", "a\n"));
    assertThat(home.resolve("ran")).hasContent("a\nb\nb\na\nc\na");
  }

  @Test
  void aRetryOfARedoRunsOnlyTheFailedItem() throws IOException {
    String line = "run --job=j --discard-results --redo-all --max-attempts=1 -p1 sh " + script;
    assertThat(exits(3, piped(line, "a\nb\n")).err()).contains("--update and without --redo-all");
    try (Stream<Path> files = Files.walk(home)) {
      assertThat(files.filter(file -> has(file, "--discard-results")))
          .as("the stored command line, with which retry --run starts the run")
          .isNotEmpty()
          .noneMatch(file -> has(file, "--redo-all"));
    }
    Files.createFile(home.resolve("mended"));
    exits(0, job.gleaner("retry j"));

    assertThat(exits(2, piped(line, "c\nd\n")).err()).contains("first run: gleaner cancel j");
    exits(0, piped(line, "a\nb\n"));
    assertThat(home.resolve("ran")).hasContent("a\nb\nb");
  }

  private static boolean has(Path file, String text) {
    try {
      return Files.isRegularFile(file)
          && Files.readString(file, StandardCharsets.ISO_8859_1).contains(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void whatNeedsResultsIsRefused() {
    exits(2, job.gleaner(FILL + " --follow --results=out.jsonl ::: a"));
    exits(2, job.gleaner(FILL + " --from-queue=q"));
    exits(2, job.gleaner("run --job=j --discard-results --refresh echo ::: a"));
    exits(2, job.gleaner("run --job=j --discard-results --output={}.txt touch {output} ::: a"));
    exits(0, job.gleaner(FILL + " ::: a"));
    assertThat(exits(2, job.worker("--output={}.txt", "--", "touch", "{output}")).err())
        .contains("--discard-results");
  }

  private Outcome work() {
    return job.worker("--", "sh", script.toString());
  }

  private Outcome piped(String line, String items) {
    return job.gleaner(line, new ByteArrayInputStream(items.getBytes(StandardCharsets.UTF_8)));
  }

  private static Outcome exits(int code, Outcome outcome) {
    assertThat(outcome.code()).as(outcome.err()).isEqualTo(code);
    return outcome;
  }
}
