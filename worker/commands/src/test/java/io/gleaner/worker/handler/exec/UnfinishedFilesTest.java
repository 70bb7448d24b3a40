package io.gleaner.worker.handler.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.OutputSettings;
import io.gleaner.worker.handler.output.Outputs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that exit with 0, and whose files may be of no use all the same. */
@Isolated("the handlers of all tests share one worker's temporary folder")
class UnfinishedFilesTest {
  /** Returns once the last background process has become sleep, with its files open. */
  private static final String UNTIL_SLEEPING = " & until grep -qx sleep /proc/$!/comm; do :; done";

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sleep 1000" + UNTIL_SLEEPING,
        "sleep 1000 >>{output}" + UNTIL_SLEEPING,
        "sleep 1000 >{output}.stats" + UNTIL_SLEEPING,
        "sleep 1000 >{}.copy" + UNTIL_SLEEPING,
        "exec >/dev/null; (sleep 1000; echo rest >>{output}) &"
      })
  void aKilledProcessThatCouldStillWriteFailsTheAttempt(String rest) throws Exception {
    AttemptOutcome outcome = run("echo {} >{output}; " + rest);

    assertThat(outcome.kind()).isEqualTo(Kind.FAILED);
    assertThat(outcome.error()).contains("--linger", "wait", "setsid");
  }

  @ParameterizedTest
  @ValueSource(strings = {">/dev/null", ">{}.log 2>&1", ">{output}.log"})
  void aKilledHelperThatWritesOnlyALogDoesNot(String redirection) throws Exception {
    assertThat(run("echo {} >{output}; sleep 1000 " + redirection + UNTIL_SLEEPING).error())
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sha256sum {output} >{output}.sha256",
        "md5sum -b {output} >{output}.txt",
        "sha256sum --tag {output} >{output}.sum",
        "cksum {output} >{output}.sum",
        "sha256sum {output} >{}.sha256",
        "sha256sum {output}",
        "rm {output}; mkdir {output}; : >{output}/a; sha256sum {output}/a >{output}/SHA256SUMS"
      })
  void aChecksumOfTheTemporaryPathFailsTheItem(String rest) throws Exception {
    AttemptOutcome outcome = run("echo {} >{output}; " + rest);

    assertThat(outcome.kind()).isEqualTo(Kind.FAILED_FOR_GOOD);
    assertThat(outcome.error()).contains("temporary path", "sha256sum <{output}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sha256sum <{output} >{output}.sha256",
        "cd \"$(dirname {output})\" && sha256sum a.out >a.out.sha256",
        "sha256sum {output} >{output}.log",
        "echo '# made by: tool -o' {output} >{output}.stats",
        "wc -l {output}"
      })
  void otherMentionsOfTheTemporaryPathDoNot(String rest) throws Exception {
    assertThat(run("echo {} >{output}; " + rest).error()).isEmpty();
  }

  private AttemptOutcome run(String script) throws Exception {
    OutputFiles files =
        new OutputFiles(
            new OutputSettings("{}.out", List.of(), false, false, false),
            item -> List.of(),
            Outputs.inline(1000));
    files.joined("uid");
    try (Commands commands = Commands.writing(files, "sh", "-c", script)) {
      commands
          .handler()
          .writing(new WrittenFiles(HandlerSettings.DEFAULT, List.of(Bytes.utf8(script))));
      return commands.run(folder + "/a");
    }
  }
}
