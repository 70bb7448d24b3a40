package io.gleaner.faults.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an earlier release's workers are refused, and that the outputs which they have left
 * are put in place.
 *
 * <p>It is skipped unless {@code GLEANER_TEST_OLD_PROGRAM} names that release's launcher.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ReleasedWorkersE2E {
  private static final String VARIABLE = "GLEANER_TEST_OLD_PROGRAM";

  /** Makes a file with an index beside it for each item, but a folder for the item c. */
  private static final String PREAMBLE =
      """
      set -e
      printf 'a\\nb\\nc\\n' >list
      echo 'o=$2; [ $1 != c ] || { mkdir $o; o=$o/part; }; echo $1 >$o; echo index >$2.bai' >work.sh
      old_worker() { "$OLD" worker --job "$JOB" --output 'out/{}' $SEND -- sh work.sh {} {output}; }
      trap '"$NEW" delete --force "$JOB"' EXIT
      """;

  @TempDir private Path folder;

  @ParameterizedTest(name = "filled by {0}")
  @ValueSource(strings = {"$NEW", "$OLD"})
  void anOldWorkerIsToldToUpgradeOnceThisVersionHasOpenedTheJob(String filler) throws IOException {
    assertAllInPlace(
        "",
        """
        "%s" fill --job "$JOB" -a list
        "$NEW" status "$JOB"
        old_worker 2>refusal || echo "exit code $?" >>refusal
        "$NEW" worker --job "$JOB" --output 'out/{}' -- sh work.sh {} {output}
        "$NEW" results "$JOB"
        """
            .formatted(filler));

    assertThat(folder.resolve("refusal")).content().contains("Upgrade Gleaner", "exit code 2");
  }

  @ParameterizedTest(name = "worker option \"{0}\"")
  @ValueSource(strings = {"", "--send-output"})
  void outputsThatAnOldReleaseLeftUncollectedAreCollected(String send) throws IOException {
    assertAllInPlace(
        send,
        "\"$OLD\" fill --job \"$JOB\" -a list; old_worker; test ! -e out/a; \"$NEW\" results \"$JOB\"");
  }

  private void assertAllInPlace(String send, String lines) throws IOException {
    String old = System.getenv().getOrDefault(VARIABLE, "");
    assumeFalse(
        old.isEmpty(), "skipped: " + VARIABLE + " does not name an earlier release's launcher");
    // The listing comes before the Job is deleted, which would also remove hidden files.
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", PREAMBLE + lines + "\nls -A out >listing")
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("messages").toFile());
    shell.environment().putAll(RefreshHistoriesE2E.servers());
    shell.environment().put("OLD", old);
    shell
        .environment()
        .put(
            "NEW",
            Path.of(System.getProperty("gleaner.program", "gleaner")).toAbsolutePath().toString());
    shell.environment().put("JOB", "released-" + UUID.randomUUID());
    shell.environment().put("SEND", send);
    shell.environment().put("XDG_STATE_HOME", folder.resolve("state").toString());

    int exitCode = shell.start().onExit().join().exitValue();

    assertThat(exitCode).as("%s", Files.readString(folder.resolve("messages"))).isZero();
    assertThat(Files.readAllLines(folder.resolve("listing")))
        .containsExactlyInAnyOrder("a", "a.bai", "b", "b.bai", "c", "c.bai");
    assertThat(folder.resolve("out/a")).hasContent("a");
    assertThat(folder.resolve("out/b.bai")).hasContent("index");
    assertThat(folder.resolve("out/c/part")).hasContent("c");
  }
}
