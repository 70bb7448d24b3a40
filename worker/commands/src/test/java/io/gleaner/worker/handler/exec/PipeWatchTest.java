package io.gleaner.worker.handler.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.process.Executables;
import io.gleaner.retry.FailurePolicy;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

// The handlers of all tests share one worker's temporary folder, which each deletes when it closes.
@Isolated
class PipeWatchTest {
  private static final List<String> SHELLS =
      Stream.of("bash", "dash", "zsh")
          .filter(shell -> Executables.exists(shell, System.getenv()))
          .toList();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cat /missing | wc -l",
        "true | cat /missing | true # a comment",
        "cat /missing | true && echo done",
        "cat /missing | grep x; echo done",
        "cat /missing | true; exit 0",
        "cat /missing | true; exec true",
        "cat /missing | head -n 1",
        "cat /missing |\n  true",
        "cat /missing \\\n  | true",
        "cat /missing | { true; }",
        "{ cat /missing; } | (true)",
        "(cat /missing) | true",
        "A=$(echo a | cat) cat /missing | true",
        "cat /missing | while read -r line; do :; done",
        "if true; then cat /missing | true; else true; fi",
        "case a in a) cat /missing | true;; *) true;; esac",
        "trap 'echo bye' EXIT; cat /missing | true",
        "set -euC; IFS=; cd /; cat /missing | true",
        "for n in 1 2; do cat /missing | true; done",
        "for n in 1; do cat /missing | true; done; true",
        "cd / || exit; for n in 1; do cat /missing; done | :",
        "grep x /dev/null | true || true; cat /missing | true",
        "grep x /missing | true",
        "cat /missing 2>&1 | wc -l",
        "echo /missing | xargs grep x | wc -l",
        "cat /missing | grep x | true",
        "sh -c 'kill -KILL $$' 2>/dev/null | true",
        "cat /missing | sh -c 'echo Broken pipe >&2; exit 1' | head -n 1"
      })
  void aFailureBeforeTheEndOfThePipeFailsTheAttemptInEveryShell(String script) throws Exception {
    for (String shell : SHELLS) {
      AttemptOutcome outcome = run(shell, script);

      assertThat(outcome.kind()).as(shell).isEqualTo(Kind.FAILED);
      assertThat(outcome.error()).as(shell).contains("before the end of the pipe");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cat /missing | wc -l || exit 1",
        "cat /missing | wc -l || echo failed",
        "if cat /missing | sort; then echo sorted; fi",
        "if true; then cat /missing | true; else true | true; fi",
        "{ cat /missing; } |& tee /dev/stderr",
        "cat /missing - <<END | wc -l\ntext\nEND"
      })
  void bashShowsFailuresThatOtherShellsDoNot(String script) throws Exception {
    assertThat(run("bash", script).error()).contains("before the end of the pipe");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "true | true",
        "yes | head -n 1",
        "true | LC_ALL=C grep x | true",
        "timeout 9 grep x /dev/null | true",
        "echo /dev/null | xargs -n 1 grep x | wc -l",
        "diff /dev/null /etc/passwd | wc -l",
        "cat /dev/null | sort; grep x /dev/null | true",
        "case a in a) grep x /dev/null | true;; *) cat | true;; esac",
        "(trap '' PIPE; exec yes) | head -n 1",
        "(trap '' PIPE; exec yes) | (trap '' PIPE; exec cat) | sed 1q",
        "sh -c 'echo Unable to write to output stream >&2; exit 1' | head -n 1",
        "cat /missing | wc -l || true",
        "cat /missing | wc -l && echo counted || :",
        "{ cat /missing | wc -l; } || true",
        "{ cat /missing || true; } | wc -l",
        "cat /missing | grep x || echo none",
        "if cat /missing | grep -q x; then echo yes; fi",
        "if false; then :; elif cat /missing | grep -q x; then echo yes; fi",
        "while cat /missing | grep -q x; do :; done",
        "! cat /missing | grep -q x",
        "cat /missing | grep -q x; echo $?",
        "cat /missing | true; true | true",
        "cat /missing; true | true",
        "cat /missing | true; : PIPESTATUS",
        "echo 'a|b'"
      })
  void aHarmlessOrHandledFailureStaysASuccessDespiteAMessage(String script) throws Exception {
    for (String shell : SHELLS) {
      AttemptOutcome outcome = run(shell, "echo starting >&2; " + script);

      assertThat(outcome.error()).as(shell).isEmpty();
    }
  }

  @Test
  void aFailureWithoutAMessageStaysASuccess() throws Exception {
    for (String shell : SHELLS) {
      assertThat(run(shell, "ls /missing 2>/dev/null | wc -l").error()).as(shell).isEmpty();
    }
  }

  @Test
  void theFailureHasTheProgramsExitCodeAndKeepsThePartialOutput() throws Exception {
    AttemptOutcome outcome = run("bash", "echo half | sh -c 'cat; echo cut >&2; exit 7' | cat");

    assertThat(outcome.exitCode()).isEqualTo(7);
    assertThat(outcome.output().text()).isEqualTo("half\n");
    assertThat(outcome.errorTail()).isEqualTo("cut\n");
    assertThat(outcome.error())
        .isEqualTo(
            "sh exited with 7 before the end of the pipe; to tolerate that, write { sh ... || true; } | ...");
  }

  @Test
  void aRuleForTheLastProgramsCodeDoesNotAcceptTheFailureOfAnEarlierOne() throws Exception {
    try (Commands commands = Commands.of("bash", "-c", "cat \"$0\" | grep x")) {
      commands.handler().acceptExitCodes(FailurePolicy.parse("1=Succeed"));

      assertThat(commands.run("/dev/null").kind()).isEqualTo(Kind.DONE);
      assertThat(commands.run("/missing").kind()).isEqualTo(Kind.FAILED);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ": last; false | true; echo $_ $? $LINENO $#",
        "set -e; true | false; echo not reached",
        "set -e; { false; echo not reached; } | cat",
        "false; echo $? \"$@\" | cat",
        "set -- a b; echo \"$@\" | cat",
        "false | true; exit 7",
        "false | sh -c 'exit 7'",
        "! true | true",
        "true | true &&",
        "echo 'a | b",
        "echo a >/dev/null | cat",
        "echo a 2>&1|cat",
        "2>&1 echo a | cat",
        "env | grep -i pipe_watch",
        "cat <<END | cat\ntext",
        "cat <<END\n$(echo a)\nEND\necho b | cat",
        "echo `echo a | cat` | cat",
        "echo a | cat \\",
        "echo $$ | cat >/dev/null && sh -c 'echo $(($$ == $0)) $(($PPID == $0))' $$",
        "# a comment\ntrue | true && echo done",
        "echo a | cat && # a comment",
        "echo a | # a comment\n cat | cat",
        "f() { echo a | cat; }; f | cat",
        "case a in a|b) echo a;; esac | cat",
        "if echo a | grep -q a; then :; fi; sh -c 'kill $$' \"$(echo x)\"",
        "false | true; sh -c 'kill $$'"
      })
  void theCommandDoesWhatItDoesUnwatched(String script) throws Exception {
    for (String shell : SHELLS) {
      assertSameAsUnwatched(shell, script);
    }
  }

  @Test
  void bashDoesNotTraceTheWatch() throws Exception {
    assertSameAsUnwatched("bash", "set -x; false | false; false | false");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '@',
      textBlock =
          """
          echo "${BASH_VERSION:+bash}\\t{}" | cat @ false @ bash\ta
          echo "${BASH_VERSION:+bash}|{}"         @ false @ |a
          echo "${BASH_VERSION:+bash}:{}" | cat   @ true  @ :a
          """)
  void aPipeSelectsBashWithTheEchoOfShUnlessTheJobKeepsItsShell(
      String script, boolean keepsShell, String printed) throws Exception {
    assumeTrue(run("/bin/sh", "test -z \"$BASH_VERSION\"").kind() == Kind.DONE);
    try (Commands commands = Commands.inSh(script)) {
      if (keepsShell) {
        commands.handler().keepShell();
      }

      assertThat(commands.run("a").output().text()).isEqualTo(printed + "\n");
    }
  }

  private static void assertSameAsUnwatched(String shell, String script) throws Exception {
    AttemptOutcome watched = run(shell, script);
    AttemptOutcome plain;
    try (Commands commands = Commands.of("env", shell, "-c", script, shell)) {
      plain = commands.run("item");
    }

    assertThat(List.of(watched.output(), watched.error(), watched.errorTail()))
        .as(shell)
        .isEqualTo(List.of(plain.output(), plain.error(), plain.errorTail()));
  }

  private static AttemptOutcome run(String shell, String script) throws Exception {
    try (Commands commands = Commands.of(shell, "-c", script, shell)) {
      return commands.run("item");
    }
  }
}
