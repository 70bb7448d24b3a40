package io.gleaner.coordinator.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.cli.context.ShellWords;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.notation.JobName;
import io.gleaner.notation.Quantities;
import io.gleaner.options.ParallelTimeout;
import io.gleaner.options.SettingOptions;
import io.gleaner.settings.Naming;
import io.gleaner.settings.SettingsCheck;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class WorkOptionsTest {
  @TempDir Path folder;

  @BeforeEach
  void programs() throws IOException {
    Files.createFile(
        folder.resolve("program"),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
    Files.createFile(
        folder.resolve("notes"),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r--r--")));
    Files.createDirectory(folder.resolve("folder"));
  }

  @Test
  void a_program_is_found_on_the_path_or_by_its_file() {
    assertThatCode(() -> check("program", "{}")).doesNotThrowAnyException();
    assertThatCode(() -> check(folder.resolve("program").toString())).doesNotThrowAnyException();
  }

  @Test
  void a_program_that_depends_on_the_item_is_looked_for_by_the_worker() {
    assertThatCode(() -> check("{}")).doesNotThrowAnyException();
    assertThatCode(() -> check("--", "no/such/{/}", "-x")).doesNotThrowAnyException();
  }

  @Test
  void a_java_handler_needs_no_command() {
    assertThatCode(() -> check("--handler-classpath", "x.jar")).doesNotThrowAnyException();
  }

  @Test
  void one_worker_runs_many_items_at_once_whatever_the_size_of_their_results() {
    assertThat(workers(parse("--", "true"), 16)).isEqualTo(1);
    assertThat(workers(parse("--max-result", "16MiB", "--", "true"), 16)).isEqualTo(1);
    assertThat(workers(parse("--", "true"), 100)).isEqualTo(1);
    assertThat(workers(parse("--", "true"), 1001)).isGreaterThan(1);
    assertThat(workers(parse("-c", "1", "--", "true"), 16)).isEqualTo(16);
    assertThat(workers(parse("--handler-classpath", "x.jar"), 16)).isEqualTo(16);
  }

  @Test
  void a_command_is_needed() {
    assertRefused("What shall run for each item? Give a command after --");
  }

  @Test
  void one_of_command_and_java_handler_is_enough() {
    assertRefused(
        "--handler-classpath names a Java handler: give that or a command, not both",
        "--handler-classpath",
        "x.jar",
        "program");
  }

  @Test
  void a_stream_handler_is_a_command_that_is_given_items() {
    assertThatCode(() -> check("--handler", "stream", "program", "{}")).doesNotThrowAnyException();
    assertRefused("There is no command {x} on the PATH.", "--handler", "stream", "{x}");
    assertRefused("--handler other names a Java WorkHandler", "--handler", "other", "program");
    assertRefused(
        "--stdin is for a command that is started", "--handler", "stream", "--stdin", "program");
    assertRefused("What shall run for each item?", "--handler", "stream");
  }

  @Test
  void settings_that_can_mean_nothing_are_refused() {
    assertRefused("--item-timeout must be more than 0", "--item-timeout", "0s", "program");
    assertRefused("--stdin is for a command", "--handler-classpath", "a.jar", "--stdin");
    assertRefused("--output is missing", "program", "{output}");
    assertThatCode(() -> check("program", "${output}")).doesNotThrowAnyException();
    assertThatCode(() -> check("--handler=stream", "program", "{output}"))
        .doesNotThrowAnyException();
  }

  @Test
  void a_command_that_is_missing_is_told() {
    assertRefused("There is no command nowhere on the PATH.", "nowhere");
    assertRefused("There is no command no/where.", "no/where");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "program item {}", "program {} | wc", "cd {}/x && make", "program<{}", "A={%} program a/{}",
        "for f in {}/*; do :; done", "./{} --flag", "{1} {2}", "f() { :; }; f", "greet"
      })
  void a_command_in_one_string_or_an_exported_function_gets_a_shell(String command) {
    WorkOptions options = parse("--columns", command);
    options.check(Map.of("PATH", folder.toString(), "BASH_FUNC_greet%%", "() { :; }"));
    assertThat(options.settings().workerOptions()).contains("--shell");
  }

  @Test
  void what_runs_without_a_shell_gets_none() throws IOException {
    Path spaced = Files.createDirectory(folder.resolve("my tools; old"));
    Files.copy(folder.resolve("program"), spaced.resolve("run"));
    for (String command :
        List.of(spaced + "/run", spaced + "/{}", "{}/my tool", "{}", "./{}", "program")) {
      WorkOptions options = parse(command, "a b");
      options.check(Map.of("PATH", folder.toString(), "BASH_FUNC_program%%", "() { :; }"));
      assertThat(options.usesShell()).as(command).isFalse();
    }
  }

  @Test
  void assignments_before_a_program_need_no_shell() {
    WorkOptions options = parse("GPU={%}", "B=x y", "program", "a b");
    options.check(Map.of("PATH", folder.toString()));
    assertThat(options.usesShell()).isFalse();
    assertRefused("There is no command nowhere on the PATH.", "GPU={%}", "nowhere");
  }

  @Test
  void a_mistyped_program_in_one_string_is_refused() {
    assertRefused("There is no command porgram on the PATH.", "porgram -c {} > {}.gz");
  }

  @Test
  void items_are_commands_only_with_a_shell() {
    assertThatThrownBy(this::check).hasMessageContaining("--shell");
    assertThatCode(() -> check("--shell")).doesNotThrowAnyException();
    assertThat(parse("--shell", ":::", "echo a").words().runsItems()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    ">,true",
    "|,true",
    "2>&1,true",
    ">{}.out,true",
    "&&,true",
    "<b>,false",
    ">5,false",
    "a|b,false"
  })
  void an_operator_without_a_shell_gets_a_warning(String word, boolean warned) {
    assertThat(CommandAdvice.operatorWarning(List.of("echo", word)).isPresent()).isEqualTo(warned);
  }

  @ParameterizedTest
  @CsvSource({
    "cut -d | -f 1 {},false",
    "./split {} --sep ;,false",
    "timeout 5 /bin/grep -c > {},false",
    "tr x |,false",
    "expr {} < 3,false",
    "find -exec ls ;,false",
    "./sim -v > {}.out,true",
    "echo {} | tr a b,true"
  })
  void an_operator_that_a_program_takes_as_data_gets_no_warning(String line, boolean warned) {
    assertThat(CommandAdvice.operatorWarning(List.of(line.split(" ", -1))).isPresent())
        .isEqualTo(warned);
  }

  @ParameterizedTest
  @CsvSource({"30,30000", "0.5,500", ".25,250", "1.5m,90000", "1h30m,5400000", "200ms,200"})
  void a_timeout_is_in_seconds_unless_it_has_a_unit(String text, long millis) {
    assertThat(parse("--timeout", text, "program").settings().itemTimeout()).hasMillis(millis);
  }

  @Test
  void what_only_gnu_parallel_has_is_refused_by_name() {
    assertThatThrownBy(() -> parse("--timeout", "200%")).hasMessageContaining("percentage");
    assertRefused("Perl expressions such as {= s/a/b/ =}", "program", "{=", "s/a/b/", "=}");
    assertRefused("The placeholder {..} of parallel's --plus", "--shell", "program {..}");
    assertThatCode(() -> check("program", "{..}", "{=a=}")).doesNotThrowAnyException();
    assertThatCode(() -> check("program ${#x} {#} {%} {1..3}")).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"999999999ms", "11d14h", "30d1ms", "36500d"})
  void a_worker_reads_a_duration_of_any_length(String duration) {
    WorkOptions run = parse("--item-timeout", duration, "program");
    WorkOptions worker = parse(run.settings().workerOptions().toArray(String[]::new));
    assertThat(worker.settings().itemTimeout()).isEqualTo(Quantities.duration(duration));
  }

  @Test
  void a_worker_reads_the_style_that_it_is_given() {
    WorkOptions run = parse("--shell", "-q", "-I", "@", "--wd", "{//}", "--linger=0s", "program");
    run.repeatWords();
    WorkOptions worker = parse(run.settings().workerOptions().toArray(String[]::new));
    assertThat(worker.settings()).isEqualTo(run.settings());
  }

  @ParameterizedTest
  @ValueSource(strings = {"echo $1", "echo \"${1}\"", "for i in \"$@\"; do :; done"})
  void a_script_that_would_miss_the_item_is_refused_with_how_to_write_it(String script) {
    assertThatThrownBy(() -> parse("--", "/bin/sh", "-c", script).checkWords())
        .hasMessageStartingWith("The script would get the item as $0, not as $1")
        .hasMessageEndingWith(
            "\n  gleaner run -- /bin/sh -c " + ShellWords.quoted(script) + " /bin/sh {}");
  }

  @Test
  void a_script_that_gets_the_item_or_needs_none_is_fine() {
    for (String words :
        List.of("echo $1,sh", "echo $1 {}", "echo $0 $1", "date", "echo $1,sh,{}")) {
      List<String> command = new ArrayList<>(List.of("--", "sh", "-c"));
      command.addAll(List.of(words.split(",", -1)));
      assertThatCode(() -> parse(command.toArray(String[]::new)).checkWords())
          .as(words)
          .doesNotThrowAnyException();
    }
    assertThatCode(() -> parse("--stdin", "--", "sh", "-c", "echo $1").checkWords())
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"notes", "folder"})
  void a_command_that_cannot_be_executed_is_told(String name) {
    String file = folder.resolve(name).toString();
    assertRefused("The command " + file + " is not an executable file", file);
    assertRefused("There is no command " + name + " on the PATH.", name);
  }

  @Test
  void without_a_path_nothing_is_on_it() {
    assertThatThrownBy(() -> parse("program").check(Map.of()))
        .hasMessageStartingWith("There is no command program on the PATH.");
  }

  @ParameterizedTest
  @CsvSource({
    "--concurrency=0,--concurrency must be between 1 and 1000",
    "--concurrency=-1,--concurrency must be between 1 and 1000",
    "--concurrency=1001,--concurrency must be between 1 and 1000",
    "--max-result=0,--max-result must be at least 1 byte"
  })
  void a_number_out_of_range_is_told(String option, String sentence) {
    assertRefused(sentence, option, "program");
  }

  @Test
  void the_workers_get_the_options_as_they_read_them() {
    WorkOptions options =
        parse(
            "-c3",
            "--stdin",
            "--columns",
            "--grace=1m",
            "--item-timeout=1h",
            "--max-result=64k",
            "program");
    assertThat(options.settings().workerOptions())
        .containsExactlyInAnyOrder(
            "--concurrency=3",
            "--grace=60000ms",
            "--drain=5000ms",
            "--max-result=65536",
            "--stdin",
            "--columns",
            "--item-timeout=3600000ms");
  }

  @Test
  void the_keys_of_a_kept_input_reach_the_workers() {
    StateFolder state = new StateFolder(new JobName("kept"), folder);
    try (Spool spool = new Spool(new JobFiles(state, "u").items())) {
      spool.record(ItemSource.of(List.of("{\"a\":1}", "{\"B\":2}")).items());
      ItemCursor cursor = spool.items();
      assertThat(List.of(cursor.next(), cursor.next())).hasSize(2);
    }
    ItemOptions items = CommandLine.populateCommand(new ItemOptions(), "--jsonl");
    WorkOptions work = parse("--columns", "program", "{b}.txt", "x{c}");
    work.learnKeptKeys(items, state);
    assertThat(work.settings().keys()).containsExactly("B");
  }

  private void assertRefused(String sentence, String... args) {
    assertThatThrownBy(() -> check(args))
        .isInstanceOfSatisfying(
            GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.CONFIGURATION))
        .hasMessageStartingWith(sentence);
  }

  private void check(String... args) {
    WorkOptions work = parse(args);
    work.check(Map.of("PATH", folder.toString()));
    List<String> words = work.command().stream().map(Bytes::text).toList();
    SettingsCheck.run(work.values(), words, Naming.FLAG, SettingOptions::refuse);
  }

  private static WorkOptions parse(String... args) {
    Parsed parsed = new Parsed();
    new CommandLine(parsed).parseArgs(args);
    parsed.timeout.applyTo(parsed.work);
    return parsed.work;
  }

  @Command
  private static final class Parsed {
    @Mixin private final WorkOptions work = new WorkOptions();
    @Mixin private final ParallelTimeout timeout = new ParallelTimeout();
  }

  private static int workers(WorkOptions work, int items) {
    return work.mayShare() ? SlotPlan.ofSlots(items, work.settings(), false).workers() : items;
  }
}
