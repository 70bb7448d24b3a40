package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a run says about successes that may be none, and how little it says otherwise. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class OutcomesIT extends ShellLines {

  @Test
  void resultsAreAllPrintedAgainUnlessTheyAreAppended() {
    String job = "gleaner run --job twice echo ::: a b";
    assertThat(run(0, "{ " + job + "; gleaner results twice -k; } >log")).doesNotContain("left");
    assertThat(lines("log")).hasSize(4).endsWith("a", "b");

    assertThat(run(0, "gleaner results twice >>log")).contains("left out 2 results");
    assertThat(lines("log")).hasSize(4);
    run(0, "gleaner delete twice");
  }

  @Test
  void exitCodesThatMayBeNoFailuresAreExplained() {
    assertThat(run(3, "seq 21 | gleaner run -p 1 --max-attempts 1 'grep {} /dev/null'"))
        .containsSubsequence(
            "failed alike", "1=Succeed", "failed test", "what failed", "1=Succeed");
    assertThat(run(3, "gleaner run --max-attempts 1 'set -o pipefail; yes {} | head' ::: a"))
        .contains("exit code 141 means SIGPIPE");
  }

  @Test
  void aChecksumFileWithTheTemporaryPathFailsItsItem() {
    assertThat(
            run(
                3,
                "gleaner run --output {}.txt 'echo {} >{output}; cksum {output} >{output}.sum' ::: a"))
        .contains("a.txt.sum names the temporary path", "sha256sum <{output}");
    assertThat(folder.resolve("a.txt")).doesNotExist();
  }

  @Test
  void aFailureInAPipePublishesNothingUnderShAndCanBeTolerated() {
    String job =
        "SHELL=/bin/sh gleaner run --job pipes --refresh --max-attempts 1 --output {}.txt ";
    write("a", "1");

    assertThat(run(3, job + "'cat {} | sort >{output}' ::: a b"))
        .contains("cat exited with 1 before the end of the pipe", "{ cat ... || true; }");
    assertThat(lines("a.txt")).containsExactly("1");
    assertThat(folder.resolve("b.txt")).doesNotExist();

    run(0, job + "--new-command '{ cat {} || true; } | sort >{output}' ::: a b");
    assertThat(folder.resolve("b.txt")).isEmptyFile();
    run(0, "gleaner delete pipes");
  }

  @Test
  void aWorkerRefusesToStartWithoutAVariableThatItsRunExpects() {
    String job = "GLEANER_EXPECTED_VARIABLES='LEVEL HOME' gleaner run 'echo {} $LEVEL' ::: a";

    assertThat(run(2, job)).contains("uses LEVEL, which", "--env LEVEL");
    run(0, "LEVEL= " + job);
  }

  @Test
  void aWriterThatLingerKillsFailsItsItem() {
    assertThat(
            run(
                3,
                "gleaner run --max-attempts 1 --linger 1s --output {}.txt 'echo {} >{output}; sleep 600 >>{output} &' ::: a"))
        .contains("--linger", "wait", "setsid");
    assertThat(folder.resolve("a.txt")).doesNotExist();
  }

  @Test
  void aRuleAcceptsAnExitCodeButNoSignalTimeoutOrMissingOutput() {
    write(
        "item",
        """
        [ $1 = missing ] || echo made >$GLEANER_OUTPUT
        case $1 in signal) kill $$;; child) exit 139;; slow) trap 'exit 1' TERM; sleep 60 & wait;; esac
        exit 1\
        """);
    assertThat(run(3, "gleaner run --max-attempts 1 false ::: a")).contains("--on-exit 1=Succeed");

    assertThat(
            run(
                3,
                "gleaner run -p 5 --max-attempts 1 --item-timeout 3s --on-exit '!0=Succeed' --output out/{} sh item {} ::: plain signal child slow missing"))
        .contains("1 of 5 items done", "exited with 1, but has not written");
    assertThat(folder.resolve("out").toFile().list((parent, name) -> !name.startsWith(".")))
        .containsExactly("plain");
  }

  @Test
  void anAcceptedExitCodeWithAMessageIsNamed() {
    write("a", "text");

    assertThat(
            run(
                0,
                "gleaner run --quiet --on-exit 1=Succeed 'set -o pipefail; cat {} | grep id' ::: a missing"))
        .contains("1 item succeeded only by --on-exit", "error: item 2");
  }

  @Test
  void aTemporaryPathIsReportedOnce() {
    assertThat(
            run(
                0,
                "seq 8 | gleaner run -p 1 --chunk 0 --output out/{} 'echo {} >{output}; wc -l {output}'"))
        .containsOnlyOnce("temporary path");
  }

  @Test
  void aQuietRunSpeaksOnlyOfTrouble() {
    String nightly =
        "gleaner run --quiet --job nightly --refresh --max-attempts 1 -a list --results all.csv test bad != {}";
    for (String list : List.of(":", "seq 3", ":")) {
      assertThat(run(0, list + " >list; " + nightly)).isEmpty();
    }
    assertThat(run(0, "gleaner wait --quiet nightly")).isEmpty();

    assertThat(run(3, "echo bad >list; " + nightly))
        .contains("\"bad\" has failed", "failed: 0 of 1")
        .doesNotContain("1 new");
    assertThat(run(2, ": | " + nightly.replace("-a list", ""))).contains("The input is empty");
    run(0, "gleaner delete nightly");
  }

  @Test
  void alikeFailuresAreReportedEarlyAndCountedByTheirLastLine() {
    String said =
        run(
            3,
            "seq 40 | gleaner run -p 1 --chunk 0 --max-attempts 1 'echo error $(({} > 36 ? 404 : 503)) for {} >&2; exit 22'");

    assertThat(said)
        .containsOnlyOnce("--max-failed-items")
        .contains("36 × exited with 22: error 503 for {}, 4 × exited with 22: error 404 for {}.");
  }

  /** Returns the shell code that selects the servers. */
  String servers() {
    return "";
  }

  private String run(int code, String line) {
    int status = exit(shell("exec >/dev/null 2>said; " + servers() + line));
    String said = String.join("\n", lines("said"));
    assertThat(status).as(said).isEqualTo(code);
    return said;
  }
}
