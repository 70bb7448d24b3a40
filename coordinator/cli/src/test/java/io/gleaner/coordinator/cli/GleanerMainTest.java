package io.gleaner.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class GleanerMainTest {
  @TempDir Path home;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "fill --bogus --job a|unknown option '--bogus'",
        "fill|Missing required option: '--job=NAME'",
        "fill --job A_b|is not valid",
        "fill --job a --lease 5|'5' is not a duration",
        "fill --job a --lease 1s|--lease must be at least 3s",
        "fill --job a --max-item lots|'lots' is not a number of bytes",
        "fill --job a --max-attempts 0|--max-attempts must be at least 1",
        "fill --job a -0 --jsonl|mutually exclusive",
        "fill --job a|No servers are configured",
        "fill --job a --broker amqp://h|Only the broker is configured",
        "fill --job a --broker nonsense --ledger redis://h|--broker",
        "status -o json|-o json is for one job",
        "status a -o xml|expected one of [TABLE, JSON] (case-insensitive) but was 'xml'",
        "status a|is not known on this machine",
        "results a --results f --tag|--keep-order and --tag are for results on standard output",
        "rnu|unknown command 'rnu'. Did you mean run?",
        "deadletters|unknown command 'deadletters'. Did you mean dead-letters?",
        "frobnicate|unknown command 'frobnicate'"
      })
  void wrong_usage_is_told_in_a_sentence_and_exits_2(String line, String sentence) {
    assertThat(run(line.split(" ", -1))).isEqualTo(2);
    assertThat(text(err)).startsWith("gleaner: ").contains(sentence).doesNotContain("\tat ");
    assertThat(text(out)).isEmpty();
  }

  @Test
  void a_mistyped_job_gets_the_nearest_name() {
    StateFolder.of(new JobName("counts"), context().env()).create();

    assertThat(run("status", "conuts")).isEqualTo(2);
    assertThat(text(err)).contains("Did you mean counts?");
  }

  @Test
  void help_is_a_command_too() {
    assertThat(run("help")).isZero();
    assertThat(text(out)).contains("dead-letters").doesNotContain("--dry-run");
    assertThat(run("help", "run")).isZero();
    assertThat(text(out)).contains("--dry-run");
  }

  @Test
  void the_options_of_run_stand_under_headings_by_their_use() {
    assertThat(run("run", "--help")).isZero();
    assertThat(text(out))
        .containsSubsequence(
            "The Job:",
            "--parallelism=",
            "Items:",
            "--csv=",
            "Results and output files:",
            "--joblog=",
            "--output=",
            "Failures and limits:",
            "--max-attempts=",
            "Kubernetes:",
            "--image=",
            "Servers:",
            "--broker=");
  }

  @Test
  void the_short_help_of_run_fits_a_screen_and_names_only_options_that_exist() {
    assertThat(run("run", "-h")).isZero();

    assertThat(text(out)).contains(":::", "--csv", "--output", "--job", "--ssh", "run --help");
    assertThat(text(out).lines())
        .hasSizeLessThanOrEqualTo(50)
        .allMatch(line -> line.length() <= 80);
    CommandLine run =
        Objects.requireNonNull(
            GleanerMain.commandLine(context(), "run").getSubcommands().get("run"));
    assertThat(
            Pattern.compile("(?<= )--?\\w[\\w-]*")
                .matcher(text(out))
                .results()
                .map(MatchResult::group))
        .isSubsetOf(run.getCommandSpec().optionsMap().keySet());
  }

  @Test
  void an_h_in_the_users_command_does_not_ask_for_help() {
    assertThat(run("run", "--dry-run", "/bin/ls", "-h", ":::", "a")).isZero();

    assertThat(text(out)).isEqualTo("/bin/ls -h a\n");
  }

  @Test
  void the_help_groups_the_commands_and_gives_each_one_line() {
    assertThat(run("--help")).isZero();

    assertThat(text(out))
        .containsSubsequence("Everyday commands:\n  run ", "Troubleshooting:\n  doctor ");
    assertThat(text(out).lines()).allMatch(line -> line.length() <= 80);
  }

  @Test
  void an_unreachable_ledger_is_an_error_worth_a_new_start() {
    assertThat(
            run("status", "a", "--broker", "amqp://127.0.0.1:1", "--ledger", "redis://127.0.0.1:1"))
        .isEqualTo(1);
    assertThat(text(err)).contains("cannot be reached").doesNotContain("\tat ");
  }

  @Test
  void an_option_that_is_a_trace_shows_it() {
    assertThat(run("status", "a", "--verbose")).isEqualTo(2);
    assertThat(text(err)).contains("\tat ");
  }

  @Test
  void the_help_lists_the_worker_and_the_version_is_told() {
    assertThat(run("--help")).isZero();
    assertThat(text(out)).contains("worker").contains("dead-letters");
    out.reset();
    assertThat(run("--version")).isZero();
    assertThat(text(out)).startsWith("gleaner ");
  }

  /** Of a description of several lines the list has only the first. */
  @Test
  void the_help_says_of_each_command_what_it_does_in_whole_sentences() {
    CommandLine line = GleanerMain.commandLine(context(), "--help");
    assertThat(line.getSubcommands().values())
        .isNotEmpty()
        .allSatisfy(command ->
            assertThat(command.getCommandSpec().usageMessage().description()[0]).matches(".*[.)]"));
  }

  private int run(String... args) {
    return GleanerMain.run(args, context());
  }

  private CliContext context() {
    return new CliContext(
        Map.of("XDG_STATE_HOME", home.toString(), "HOME", home.toString()),
        new ByteArrayInputStream(new byte[0]),
        out,
        new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  private static String text(ByteArrayOutputStream stream) {
    return stream.toString(StandardCharsets.UTF_8);
  }
}
