package io.gleaner.coordinator.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the command run tells before it starts anything. */
class RunCommandTest {
  @TempDir Path home;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "run|What shall run for each item?",
        "run -p 0 -- cat|-p must be between 1 and 10000, not 0.",
        "run -p -1 -- cat|-p must be between 1 and 10000, not -1.",
        "run -p many -- cat|'many'",
        "run -p wc -l|'wc' is not a number",
        "run --backoff-limit -1 -- cat|--backoff-limit must not be negative.",
        "run --ui-address 127.0.0.1:4577,other:1 -- cat|--ui-address wants HOST:PORT, as in",
        "run -N -1 -- cat|-N must not be negative.",
        "run -n batch -- cat|add --on kubernetes",
        "run --slurm -plong -- cat|add --on slurm",
        "run --on slurm --slurm -- cat|--slurm needs options for sbatch",
        "run --on slurm --slurm --array=1-9 -- cat|--array cannot be used",
        "run --on slurm --slurm-address a/b -- cat|is not an address",
        "run --slurm-requeue -- cat|add --on slurm",
        "run --on slurm --slurm-pending 0 -- cat|must be at least 1",
        "run --on slurm -j 50% -- cat|give a number",
        "run -- cat :::|Behind ::: there is nothing",
        "run -- cat ::: a :::: /dev/null|/dev/null is empty",
        "run -- cat {2}|The command has {2}, but items are taken whole",
        "run -- cat {3} ::: a ::: b|There is no column {3}. The items have {1} to {2}.",
        "run --csv ids.csv -- cat ::: a|not from both",
        "run -a ids.txt --csv ids.csv -- cat|--csv names the file itself",
        "run --csv no/such/table -- cat|no/such/table",
        "run --csv ids.csv --colsep ab -- cat|With --csv, the separator must be one character",
        "run --csv ids.csv -N 2 -- cat|columns cannot keep their names",
        "run --block 1M -- cat|add --pipe",
        "run -- no-such-command|There is no command no-such-command on the PATH.",
        "run -a no/such/file -- cat|no/such/file",
        "run --grace 5 -- cat|'5' is not a duration",
        "run -- cat {output}|--output is missing, though the command has {output}: name that file",
        "run --when-newer {} -- cat|--when-newer compares a file with what --output names",
        "run --output all.jpg -- cat|--output must contain a placeholder for the item",
        "run --output {}/ -- cat|--output must not end with a slash",
        "run --output \uFFFD{} -- cat|--output has characters that are invalid in this locale",
        "run --output {%}.jpg -- cat|--output must not have {%}",
        "run --output {} --handler stream -- cat|--output is for a command that is started",
        "run --keep-ordr -- cat|Did you mean --keep-order?",
        "run --max-att=3 -- cat|Did you mean --max-attempts?",
        "run -p +1 -- cat|'+1' is not a number. For a value that depends on the processors",
        "run -j procfile -- cat|-j takes a number, a share of the processors (50%)",
        "run -p 2 --jobs 3 -- cat|give only one of them.",
        "run -P 0 -c 2 -- cat|-j 0 does not go with -c",
        "run --max-procs 10001 -- cat|must be between 1 and 10000, not 10001.",
        "run --max-result lots -- cat|'lots' is not a number of bytes",
        "run --dry-run -a no/such/file -- cat|no/such/file",
        "run --update --job x --output {#}.o -- cp {} {output}|{#} would begin at 1 again",
        "run --results out-{}.txt -- cat|--results takes no placeholders",
        "run --results out/{1}/ -- cat|--results takes no placeholders",
        "run --results {/.}.txt -- cat|--results takes no placeholders",
        "run --joblog log-{#} -- cat|--joblog is one file for all items",
        "run -- pom.xml|here is ./pom.xml",
        "-j2 echo|gleaner run -j2",
        "run --key id -- cat|add --update",
        "run --update --job x --key id -- cat ::: a ::: b|has no column 'id'",
        "run --update -- cat|--update goes by what was done under a name: add --job NAME.",
        "run --refresh --update --job x -- cat|leave --update out",
        "run --update --job x -- cat {#}|{#} would begin at 1 again"
      })
  void wrong_usage_is_told_before_anything_is_started(String line, String sentence)
      throws IOException {
    assertThat(run("", out, line.split(" ", -1))).isEqualTo(2);
    assertThat(err.toString(StandardCharsets.UTF_8))
        .startsWith("gleaner: ")
        .contains(sentence)
        .doesNotContain("\tat ");
    assertThat(out.toString(StandardCharsets.UTF_8)).isEmpty();
    try (var left = Files.list(home)) {
      assertThat(left).isEmpty();
    }
  }

  @Test
  void the_commands_own_verbose_is_not_ours() {
    assertThat(run("", out, "run", "-p", "0", "--", "cat", "--verbose")).isEqualTo(2);
    assertThat(err.toString(StandardCharsets.UTF_8)).doesNotContain("\tat ");
    assertThat(run("", out, "run", "--verbose", "-p", "0", "--", "cat")).isEqualTo(2);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("\tat ");
  }

  @Test
  void a_dry_run_prints_what_would_run_and_starts_nothing() throws IOException {
    assertThat(
            run("a.png\nb c.png\n", out, "run", "--dry-run", "--", "cat", "{}", "{.}.jpg", "{#}"))
        .isZero();
    assertThat(out.toString(StandardCharsets.UTF_8))
        .isEqualTo("cat a.png a.jpg 1\ncat 'b c.png' 'b c.jpg' 2\n");
    try (var left = Files.list(home)) {
      assertThat(left).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\r\nb\r\n", "\uFEFFa\nb\n"})
  void a_list_from_windows_is_cleaned_with_one_notice(String list) {
    assertThat(run(list, out, "run", "--dry-run", "--", "cat")).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("cat a\ncat b\n");
    assertThat(err.toString(StandardCharsets.UTF_8)).containsOnlyOnce("--raw-items");
  }

  @Test
  void a_carriage_return_that_is_cut_off_with_the_columns_is_worth_no_warning() {
    assertThat(run("a,b\r\n", out, "run", "--dry-run", "--colsep", ",", "--", "cat")).isZero();
    assertThat(err.toString(StandardCharsets.UTF_8)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "-n 2 cat, cat a b;cat c;",
    "-N0 cat, cat;cat;cat;",
    "-X -p 2 cat x{}, cat xa xb;cat xc;",
    "--pipe -N 2 cat, cat;cat;",
    "--trim cat, cat a;cat b;cat c;"
  })
  void options_of_gnu_parallel_decide_which_lines_a_command_gets(String line, String commands) {
    assertThat(run("a\nb\nc\n", out, ("run --dry-run " + line).split(" ", -1))).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo(commands.replace(';', '\n'));
  }

  @Test
  void a_title_above_the_header_is_skipped_when_a_placeholder_names_a_column() {
    assertThat(run("Trees\nid;n\n7;1\n", out, "run", "--dry-run", "--csv", "-", "cat", "{id}"))
        .isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("cat 7\n");
  }

  @Test
  void a_dry_run_shows_all_combinations() {
    assertThat(run("", out, "run", "--dry-run", "cat", "x{1}", "{2}", ":::", "a", "b", ":::", "-p"))
        .isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("cat xa -p\ncat xb -p\n");
  }

  @Test
  void what_follows_the_command_s_name_is_no_option_of_ours() {
    assertThat(run("x\n", out, "run", "--dry-run", "cat", "-N", "2", "-k", "--", "{}")).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("cat -N 2 -k -- x\n");
  }

  @Test
  void a_table_that_comes_by_a_pipe_is_checked_as_it_comes() {
    assertThat(run("id\n7\n", out, "run", "--dry-run", "--csv", "-", "--", "cat", "{id}")).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("cat 7\n");
    assertThat(run("id\n7\n", out, "run", "--dry-run", "--csv", "-", "--", "cat", "{di}"))
        .isEqualTo(2);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("There is no column {di}.");
  }

  @Test
  void a_dry_run_shows_what_comes_before_a_mistake_in_its_input() {
    assertThat(run("id\n7\n8,9\n", out, "run", "--dry-run", "--csv", "-", "--", "cat", "{id}"))
        .isEqualTo(2);
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("cat 7\n");
  }

  @Test
  void a_dry_run_shows_the_names_that_files_will_have() {
    assertThat(
            run(
                "x/a.png\n",
                out,
                "run",
                "--dry-run",
                "--output",
                "{.}.jpg",
                "--",
                "cp",
                "{output}"))
        .isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("cp x/a.jpg x/a.png\n");
    out.reset();
    assertThat(
            run(
                "id,w\n7,2\n",
                out,
                "run",
                "--dry-run",
                "--csv",
                "-",
                "--output",
                "{id}-{w}",
                "--",
                "cp",
                "{id}",
                "{output}"))
        .isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("cp 7 7-2\n");
    assertThat(
            run("id\n7\n", out, "run", "--csv", "-", "--output", "{di}.x", "--", "cp", "{output}"))
        .isEqualTo(2);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("There is no column {di}.");
  }

  @Test
  void a_dry_run_appends_the_item_unless_it_goes_to_standard_input() {
    assertThat(run("x\n", out, "run", "--dry-run", "--", "cat")).isZero();
    assertThat(run("x\n", out, "run", "--dry-run", "--stdin", "--", "cat")).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("cat x\ncat\n");
  }

  @Test
  void a_dry_run_of_a_file_keeps_the_bytes() throws IOException {
    Path items = home.resolve("items");
    Files.write(items, new byte[] {(byte) 0xff, '\n', 'b', 0, 'c'});
    assertThat(run("", out, "run", "--dry-run", "-0", "-a", items.toString(), "--", "cat"))
        .isZero();
    assertThat(out.toByteArray())
        .isEqualTo(
            new byte[] {
              'c',
              'a',
              't',
              ' ',
              '\'',
              (byte) 0xff,
              '\n',
              'b',
              '\'',
              '\n',
              'c',
              'a',
              't',
              ' ',
              'c',
              '\n'
            });
  }

  @Test
  void a_dry_run_ends_quietly_when_its_reader_has_seen_enough() {
    OutputStream closed =
        new OutputStream() {
          @Override
          public void write(int b) throws IOException {
            throw new IOException("Broken pipe");
          }
        };
    assertThat(run("x\ny\n", closed, "run", "--dry-run", "--", "cat")).isZero();
    assertThat(err.toString(StandardCharsets.UTF_8)).isEmpty();
  }

  @Test
  void the_keys_in_a_program_that_reads_the_item_get_no_warning() {
    String item = "{\"id\":1}\n";
    assertThat(run(item, out, "run", "--dry-run", "--stdin", "--shell", "jq '{id}'")).isZero();
    assertThat(err.size()).isZero();

    assertThat(run(item, out, "run", "--dry-run", "--stdin", "cat >{id}.json")).isZero();
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("add --columns");
  }

  @Test
  void a_new_job_that_would_write_to_a_misspelt_column_is_refused() {
    assertThat(run("name\nx\n", out, "run", "--dry-run", "--csv=-", "echo >{nmae}")).isEqualTo(2);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("Did you mean {name}?");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "|-- echo ::: a --dry-run|Put it before the command",
        "|-- echo ::: a b c :::+ 1 2|3 and 2 values",
        "|-- echo ::: a :::+ 1 :::+ x y|1 and 2 values",
        "0.1,1\\n0.2,2|--csv=- -- echo {1} {2}|header has only numbers",
        "1,2\\n3,4|--csv=- -- echo {1} {2}|header has only numbers",
        "sample\\nS1|--csv=- -- sort -o out/{sampel}.txt|Did you mean {sample}?",
        "sample\\nS1|--csv=- --env OUT=out/{sampel} -- true|Did you mean {sample}?",
        "|--shell -- true $SLURM_ARRAY_TASK_ID ::: a|the script needs one"
      })
  void input_that_is_plainly_wrong_is_refused(String input, String words, String error) {
    assertThat(dryRun(input, words)).isEqualTo(2);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains(error);
    assertThat(out.size()).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"order\":1}|-- echo {order}|echo 1",
        "{\"order\":1}|--jsonl -- echo {#}-{order}|echo 1-1",
        "{\"order\":1}|--jsonl --output {order}.txt -- cp {order} {output}|cp 1 1.txt",
        "{\"order\":1}|--stdin -- sed {order}|sed '{order}'",
        "{\"url\":1}|-- echo %{url}|echo '%{url}' '{\"url\":1}'",
        "order|-- echo x{id}|echo 'x{id}' order",
        "2025,2026\\n3,4|--csv=- -- echo {2026} {1}|echo 4 3",
        ",2025\\nPeru,4|--csv=- -- echo {1} {2}|echo Peru 4",
        "5,6\\n3,4|--csv=- --header : -- echo {1} {2}|echo 3 4"
      })
  void braces_are_filled_in_where_they_name_a_field_or_a_column(
      String input, String words, String command) {
    assertThat(dryRun(input, words)).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo(command + "\n");
  }

  @Test
  void a_comment_above_json_objects_does_not_hide_their_fields() {
    assertThat(dryRun("// exported\n{\"order\":1}", "-- echo {order}")).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).endsWith("echo 1\n");
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("item 1 would fail");
  }

  private int dryRun(@Nullable String input, String words) {
    String lines = input == null ? "" : input.replace("\\n", "\n") + "\n";
    return run(lines, out, ("run --dry-run " + words).split(" "));
  }

  @Test
  void what_is_seldom_meant_is_told_and_done() {
    assertThat(run("x\n", out, "run", "--dry-run", "sh", "-c", "echo ${1}", "sh", "{}")).isZero();
    assertThat(err.size()).isZero();

    assertThat(run("", out, "run", "--dry-run", "sh", "-c", "echo {}", ":::", "a b", "--tag"))
        .isZero();
    assertThat(err.toString(StandardCharsets.UTF_8))
        .contains("each item is quoted", "--tag is taken for an item");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "a|echo {} --max-attempts 2|--max-attempts is passed to echo as an argument",
        "a|echo --item-timeout=5s|--item-timeout is passed to echo as an argument",
        "a|-- echo {} --max-attempts 2|",
        "a|echo {} --output x --verbose|",
        "id,name|-- echo {name}|--csv FILE",
        "\"Name\";id|-- echo {name.}|--csv FILE",
        "{\"name\": 1}|-- echo {name} {}|add --columns",
        "surname|-- echo {name}|",
        "{\"name\": \"\"}|-- rm -r data/{name}|item 1 would fail: an empty cell",
      })
  void aLikelyMistakeGetsANotice(String input, String words, @Nullable String notice) {
    assertThat(run(input, out, ("run --dry-run " + words).split(" "))).isZero();
    if (notice == null) {
      assertThat(err.toString(UTF_8)).isEmpty();
    } else {
      assertThat(err.toString(UTF_8)).contains(notice);
    }
  }

  private int run(String input, OutputStream output, String... args) {
    CliContext context =
        new CliContext(
            Map.of(
                "XDG_STATE_HOME",
                home.toString(),
                "HOME",
                home.toString(),
                "PATH",
                String.valueOf(System.getenv("PATH"))),
            new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
            output,
            new PrintStream(err, true, StandardCharsets.UTF_8));
    return GleanerMain.run(args, context);
  }
}
