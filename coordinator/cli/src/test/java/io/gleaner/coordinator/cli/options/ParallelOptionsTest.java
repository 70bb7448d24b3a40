package io.gleaner.coordinator.cli.options;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.ledger.LedgerSpec;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class ParallelOptionsTest {
  @TempDir private Path home;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @ParameterizedTest
  @CsvSource({".2,200000", "0.05,50000", "2,2000000", "1.5m,90000000", "1m30s,90000000", "0,0"})
  void aDelayIsTheTimeBetweenStarts(String delay, long micros) {
    assertThat(spec(4, "--delay", delay).stepMicros()).isEqualTo(micros);
  }

  @Test
  void retriesCountAllAttemptsAndDoNotWait() {
    assertThat(spec(4, "--retries", "5").retry().maxAttempts()).isEqualTo(5);
    assertThat(spec(4, "--retries", "5").retry().initialDelayMillis()).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "now,fail=3|4|2|1",
        "2|4|0|1",
        "1|1|0|1",
        "soon,fail=1|4|-1|1",
        "now,fail=10%|4|-1|1",
        "never|4|-1|3",
        "0|4|-1|3"
      })
  void theLedgerAppliesTheHaltRulesThatItCan(String rule, int slots, long limit, int attempts) {
    assertThat(spec(slots, "--halt", rule).maxFailedItems()).isEqualTo(limit);
    assertThat(spec(slots, "--halt", rule).retry().maxAttempts()).isEqualTo(attempts);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--bar --eta --will-cite --no-notice --gnu --group",
        "--progress",
        "--progress line",
        "--progress=json",
        "--keeporder -t",
        "--env PATH --env _ --silent",
        "--retries 2 --retry-delay 1s"
      })
  void habitsAreAcceptedInSilence(String options) {
    assertThat(dryRun(options)).isZero();
    assertThat(out.toString(UTF_8)).isEqualTo("cat a\n");
    assertThat(err.toString(UTF_8)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--halt now,success=1|--halt now,success=1 is not supported",
        "--delay 1auto|--delay 1auto is not supported",
        "--retries 0|must be at least 1",
        "--retries 2 --max-attempts 2|give only one of them",
        "--resume|add --joblog FILE",
        "--plus|--plus is not supported",
        "--memfree=1G|--memfree is not supported",
        "-Jprofile|-J is not supported"
      })
  void whatIsNotSupportedIsRefusedByName(String options, String message) {
    assertThat(dryRun(options)).isEqualTo(2);
    assertThat(err.toString(UTF_8)).contains(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--image-pull-policy Never",
        "--queue-type classic",
        "--await-servers 5s",
        "--retry-delay 5s --max-attempts 1",
        "--speculate --max-attempts 1",
        "--chunk 8 --rate 5/s",
        "--tolerate-failed-items 5 --max-failed-items 2",
        "--raw-cells",
        "--tmpdir /scratch",
        "--compress",
        "--new-command"
      })
  void anOptionWithoutEffectGetsOneWarning(String options) {
    assertThat(dryRun(options)).isZero();
    assertThat(err.toString(UTF_8))
        .hasLineCount(1)
        .startsWith("gleaner: " + options.split(" ", -1)[0] + " has no effect");
  }

  @Test
  void aJobWithAWaitRuleUsesItsChunksWithoutAWarning() {
    assertThat(dryRun("--chunk 8 --on-exit 75=Wait:2s")).isZero();
    assertThat(err.toString(UTF_8)).isEmpty();
  }

  @Test
  void theHelpLeavesOutNamesThatOnlyGnuParallelUses() {
    assertThat(dryRun("--help")).isZero();
    assertThat(out.toString(UTF_8))
        .contains("--parallelism", "--pipe")
        .doesNotContain("--jobs", "--max-procs", "--halt", "--tagstring", "--xapply");
  }

  private static LedgerSpec spec(int slots, String... options) {
    JobOptions job = new JobOptions();
    CommandLine.populateCommand(new ParallelOptions(), options).applyTo(job, slots);
    return job.policy().ledgerSpec("p", 32, false);
  }

  private int dryRun(String options) {
    return GleanerMain.run(
        ("run --dryrun " + options + " cat ::: a").split(" ", -1),
        new CliContext(
            Map.of(
                "XDG_STATE_HOME", home.toString(), "PATH", String.valueOf(System.getenv("PATH"))),
            InputStream.nullInputStream(),
            out,
            new PrintStream(err, true, UTF_8)));
  }
}
