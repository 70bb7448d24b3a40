package io.gleaner.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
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
  void as_few_workers_as_can_hold_the_results_run_so_many_items_at_once() {
    assertThat(parse("--", "true").workersFor(16)).isEqualTo(1);
    assertThat(parse("--max-result", "16MiB", "--", "true").workersFor(16)).isEqualTo(4);
    assertThat(parse("--max-result", "16MiB", "--", "true").workersFor(7)).isEqualTo(7);
    assertThat(parse("-c", "1", "--", "true").workersFor(16)).isEqualTo(16);
    assertThat(parse("--handler-classpath", "x.jar").workersFor(16)).isEqualTo(16);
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

  @Test
  void a_command_line_in_one_word_is_refused_with_how_to_write_it() {
    assertRefused("There is no command 'program item {}'. No shell", "program item {}");
    assertThatThrownBy(() -> check("program item {}"))
        .hasMessageEndingWith("\n  gleaner run -- program item {}");
    assertThatThrownBy(() -> check("program -c", "a b"))
        .hasMessageEndingWith("\n  gleaner run -- program -c 'a b'");
    assertThatThrownBy(() -> check("program {} | wc"))
        .hasMessageEndingWith("\n  gleaner run -- sh -c 'program \"$1\" | wc' sh {}");
    assertThatThrownBy(() -> check("awk '{print}' {} {.}.txt {} >{#}"))
        .hasMessageEndingWith(" \"$1\" \"$2\".txt \"$1\" >\"$3\"' sh {} {.} {#}");
    assertThatThrownBy(() -> check("--columns", "echo {name} ${x} {2} | wc"))
        .hasMessageEndingWith(" -- sh -c 'echo \"$1\" ${x} \"$2\" | wc' sh {name} {2}");
    assertThatCode(() -> check("no such/program {}")).doesNotThrowAnyException();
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
    "--max-result=0,--max-result must be between 1 byte and 16MiB: write more to a file",
    "--max-result=200MiB,--max-result must be between 1 byte and 16MiB: write more to a file"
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
        .containsExactly(
            "--concurrency=3",
            "--grace=60000ms",
            "--drain=5000ms",
            "--max-result=65536",
            "--stdin",
            "--columns",
            "--item-timeout=3600000ms");
  }

  private void assertRefused(String sentence, String... args) {
    assertThatThrownBy(() -> check(args))
        .isInstanceOfSatisfying(
            GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.CONFIGURATION))
        .hasMessageStartingWith(sentence);
  }

  private void check(String... args) {
    parse(args).check(Map.of("PATH", folder.toString()));
  }

  private static WorkOptions parse(String... args) {
    Parsed parsed = new Parsed();
    new CommandLine(parsed).parseArgs(args);
    return parsed.work;
  }

  @Command
  private static final class Parsed {
    @Mixin private final WorkOptions work = new WorkOptions();
  }
}
