package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.retry.RetryPolicy;
import io.gleaner.worker.handler.exec.Provisions;
import io.gleaner.worker.handler.exec.StreamHandler;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.posix.NoGuard;
import io.gleaner.worker.state.WorkerSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a broken stream handler is distinguished from one that an item crashes. */
class MistypedProgramTest extends WorkerCase {
  private static final int ITEMS = 6;
  private static final LedgerSpec ONE_ATTEMPT =
      new LedgerSpec("p", 15_000, new RetryPolicy(1, 0, 0), -1, -1, -1, -1, false, 0, 0);
  private static final String MISTYPED = "echo no typo.py >&2; exit 2";
  private static final String WORKING =
      """
      while IFS= read -r line; do
        i=${line#*:} i=${i%%%%,*}
        case $i in %s ;; esac
        echo '{"ok":true,"index":'$i'}'
      done
      """;

  @TempDir private Path folder;

  @BeforeEach
  void openTheJob() {
    open(ONE_ATTEMPT, ITEMS);
  }

  @Test
  void itsWorkerSaysWhyAndNoItemPaysHoweverOftenItIsTried() throws Exception {
    // Repeat this more often than a started item may be released without losing an attempt.
    for (int again = 0; again < 4; again++) {
      assertThat(refusal("/bin/sh", "-c", MISTYPED))
          .contains("/bin/sh -c " + MISTYPED)
          .contains(
              "before it had read an item: exited with 2; its last error line was: no typo.py.");
    }
    assertThat(server.state().results).isEmpty();
    assertThat(server.state().grants).isEmpty();
    assertThat(work(2, "/bin/sh", "-c", WORKING.formatted("none) :"))).isEqualTo(ExitCode.COMPLETE);
  }

  @Test
  void aFirstStartThatFailsByChanceCostsNothing() throws Exception {
    String once = "cd \"$0\"; if mkdir hiccup 2>/dev/null; then exit 2; fi\n";
    String program = once + WORKING.formatted("none) :");
    assertThat(work(1, "/bin/sh", "-c", program, folder.toString())).isEqualTo(ExitCode.COMPLETE);
  }

  @Test
  void aProgramThatDoesNothingIsRefusedToo() {
    assertThat(refusal("/bin/sh", "-c", ":"))
        .contains("before it had read an item: exited with 0.");
  }

  @Test
  void itemsThatKillTheProgramFailAlsoWhereTheyAreTheFirst() throws Exception {
    assertThat(work(1, "/bin/sh", "-c", WORKING.formatted("0|1|2) exit 2")))
        .isEqualTo(ExitCode.JOB_FAILED);
    assertThat(server.state().dead).containsOnlyKeys(0L, 1L, 2L);
    assertThat(server.state().done).hasSize(3);
  }

  @Test
  void aProgramThatHasWorkedAndDoesNotStartOnceCostsAnAttempt() throws Exception {
    String once = "cd \"$0\"; if rm hiccup 2>/dev/null; then exit 2; fi\n";
    String program = once + WORKING.formatted("1) touch hiccup; exit 2");
    assertThat(work(1, "/bin/sh", "-c", program, folder.toString())).isEqualTo(ExitCode.JOB_FAILED);
    assertThat(server.state().dead).hasSize(2);
  }

  private String refusal(String... program) {
    GleanerException refused = catchThrowableOfType(GleanerException.class, () -> work(3, program));
    assertThat(refused).isNotNull();
    assertThat(refused.kind()).isEqualTo(ErrorKind.CONFIGURATION);
    return String.valueOf(refused.getMessage());
  }

  private ExitCode work(int slots, String... program) throws InterruptedException {
    List<Bytes> words = Stream.of(program).map(Bytes::utf8).toList();
    ExecSettings settings = new ExecSettings("w", null, Duration.ofMinutes(1), 1_000, Set.of());
    try (StreamHandler handler =
        new StreamHandler(
            words.get(0), words, settings, Provisions.none(), new NoGuard(), (item, line) -> {})) {
      return worker("w", handler, slots, server.connect(), WorkerSettings.UNLIMITED).run().code();
    }
  }
}
