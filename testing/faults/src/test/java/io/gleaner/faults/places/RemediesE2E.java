package io.gleaner.faults.places;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.ssh.StandInSsh;
import io.gleaner.faults.ssh.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Provokes each remedy, adds the options that the run prints to its line, and sees that they help.
 */
class RemediesE2E {
  @TempDir Path folder;
  private Workspace here;

  enum Kind {
    ACCEPT_LIST,
    REFRESH,
    ANOTHER_NAME,
    REDO_ALL,
    REFRESH_AND_REDO_ALL,
    KEEP_RESULTS,

    PASS_VARIABLES,
    SEND_FILE,
    BRING_SOFTWARE,
    DECLARE_OUTPUT
  }

  /**
   * A line that meets a problem, and what it prints once the advice has been followed.
   *
   * @param before prepares the problem
   * @param advice finds the advised options in the line's messages
   * @param value replaces the placeholder, such as FILE, in those options
   */
  private record Trial(String before, String line, String advice, String value, String output) {}

  @BeforeEach
  void createFiles() {
    here = StandInSsh.withFarHost(folder);
    here.write("a", "old\n");
    here.write("work", "#!/bin/sh\ncat \"$1\"\n");
  }

  @AfterEach
  void close() {
    here.close();
  }

  private static Trial trialOf(Kind kind) {
    String first = "gleaner run --job j -- ./work ::: a; ";
    String refreshed = "gleaner run --job j --refresh -- ./work ::: a; ";
    String edit = "echo 'echo edited' >>work";
    return switch (kind) {
      case ACCEPT_LIST ->
          new Trial(
              first + "echo new >b",
              "-k --job j -- ./work ::: a b",
              "add (.*?) to go on",
              "",
              "old\nnew");
      case REFRESH ->
          new Trial(
              "gleaner run --job j --output {}.out -- cp {} {output} ::: a; rm a.out",
              "--job j --output {}.out -- cp {} {output} ::: a; cat a.out",
              "add (\\S+) to run such items",
              "",
              "old");
      case ANOTHER_NAME ->
          new Trial(first, "--job j -- echo ::: a", "use another (--job) for", " k", "a");
      case REDO_ALL ->
          new Trial(
              refreshed + edit,
              "--job j --refresh -- ./work ::: a",
              "add (\\S+) to run all",
              "",
              "old\nedited");
      case REFRESH_AND_REDO_ALL ->
          new Trial(
              first + edit, "--job j -- ./work ::: a", "add (.*?) to run all", "", "old\nedited");
      case KEEP_RESULTS ->
          new Trial(
              refreshed + edit,
              "--job j --refresh -- ./work ::: a",
              "add (\\S+) to keep",
              "",
              "old");
      case PASS_VARIABLES ->
          new Trial(
              ":",
              "--ssh far -- 'echo ${EXPORTED:-default}; : {}' ::: a",
              "it on, add (.*)\\.$",
              "",
              "given");
      case SEND_FILE ->
          new Trial(
              "printf '#!/bin/sh\\necho sent' >work",
              "--ssh far -- ./work ::: a",
              "there, add (\\S+) FILE",
              " work",
              "sent");
      case BRING_SOFTWARE ->
          new Trial(
              "mkdir -p env/bin; printf '#!/bin/sh\\necho brought' >env/bin/tool; chmod +x env/bin/tool",
              "--ssh far -- tool ::: a",
              "along, add (\\S+) DIR",
              " env",
              "brought");
      case DECLARE_OUTPUT ->
          new Trial(
              ":",
              "--ssh far -- 'echo made >${GLEANER_OUTPUT:-file}; : {}' ::: a; cat a.txt",
              "files, add (\\S+) PATH",
              " {}.txt",
              "made");
    };
  }

  @Test
  void everyRemedyHasATest() throws IOException {
    String source =
        Files.readString(Path.of("../../common/core/src/main/java/io/gleaner/failure/Remedy.java"));
    Stream<String> declared =
        Pattern.compile("(?m)^    ([A-Z_]+),?$").matcher(source).results().map(it -> it.group(1));
    // UpgradeContract follows the one that needs a Job of an old release, ProvenanceIT those for
    // separate workers, and PodProblemsTest reads those for pods.
    Stream<String> tested =
        Stream.concat(
            Stream.of(Kind.values()).map(Kind::name),
            Stream.of(
                "REDO_ITEM",
                "ACCEPT_WORKERS",
                "START_ANEW",
                "REDO_MISSING",
                "SHRINK_PODS",
                "RAISE_POD_MEMORY",
                "SET_POD_RESOURCES"));

    assertThat(declared).containsExactlyInAnyOrderElementsOf(tested.toList());
  }

  @ParameterizedTest
  @EnumSource
  void theAdvisedOptionsHelp(Kind kind) {
    Trial trial = trialOf(kind);

    here.sh(trial.before);
    String messages =
        here.sh("(EXPORTED=given gleaner run %s) >/dev/null || true".formatted(trial.line));

    String options =
        Pattern.compile(trial.advice, Pattern.MULTILINE)
            .matcher(messages)
            .results()
            .map(found -> found.group(1) + trial.value)
            .findFirst()
            .orElseThrow(() -> new AssertionError("There is no such advice in: " + messages));
    String line = kind == Kind.ANOTHER_NAME ? trial.line.replace("--job j", "") : trial.line;

    assertThat(
            here.sh("(EXPORTED=given gleaner run %s %s) 2>err || cat err".formatted(options, line)))
        .as(() -> here.text("err"))
        .isEqualTo(trial.output);
  }
}
