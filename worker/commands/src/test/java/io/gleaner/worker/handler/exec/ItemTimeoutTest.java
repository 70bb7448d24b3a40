package io.gleaner.worker.handler.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.settings.WarnSignal;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.AttemptLogs;
import io.gleaner.worker.handler.OutsideSignals;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.handler.posix.Child;
import io.gleaner.worker.handler.posix.ProcessGuard;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ItemTimeoutTest {
  private Duration now = Duration.ZERO;

  @Test
  void theWarningComesItsLeadBeforeSigterm() {
    WarnSignal warning = WarnSignal.parse("sigusr1@3s");
    ProcessAttempt attempt =
        new ProcessAttempt(
            warning,
            new Assignment("job", 0, 1, 1, 1, Bytes.EMPTY, List::of),
            AttemptLogs.NONE,
            OutsideSignals.NONE);
    ExecSettings settings =
        new ExecSettings(
            "w",
            Duration.ofSeconds(10),
            Duration.ofSeconds(2),
            Outputs.inline(1),
            Set.of(),
            Duration.ZERO,
            warning);
    ItemTimeout timeout = new ItemTimeout(attempt, settings, () -> now.toNanos());
    assertThat(timeout.dueSignal()).isZero();
    assertThat(attempt.ranOutOfTime()).isFalse();
    assertThat(timeout.millisLeft()).isEqualTo(7_000);

    now = Duration.ofSeconds(7);
    assertThat(timeout.dueSignal()).isZero();
    assertThat(attempt.ranOutOfTime()).isTrue();
    assertThat(timeout.millisLeft()).isEqualTo(3_000);

    now = Duration.ofSeconds(10);
    assertThat(timeout.dueSignal()).isEqualTo(Child.TERM);
    assertThat(timeout.millisLeft()).isEqualTo(2_000);
  }

  @Test
  void timeInAPauseCountsTowardsNeitherTheTimeoutNorTheLinger() {
    Duration limit = Duration.ofSeconds(1);
    ExecSettings settings =
        new ExecSettings("w-paused", limit, limit, Outputs.inline(100), Set.of(), limit, null);
    List<Bytes> words =
        Stream.of("sh", "-c", "sleep 1.2; { sleep 1.2; echo late; } &").map(Bytes::utf8).toList();
    CompletableFuture<AttemptOutcome> ended = new CompletableFuture<>();
    try (CommandHandler handler =
        new CommandHandler(
            CommandLine.resolve(words, false, false),
            settings,
            Provisions.none(),
            null,
            new AlwaysPaused(),
            (item, line) -> {},
            false)) {
      handler.start(new Assignment("job", 0, 1, 1, 1, Bytes.EMPTY, List::of), ended::complete);

      assertThat(ended.join().error()).isEmpty();
      assertThat(ended.join().output().text()).isEqualTo("late\n");
    }
  }

  /** Reports all time as paused, although it lets commands run. */
  private static final class AlwaysPaused implements ProcessGuard {
    @Override
    public void add(int group) {}

    @Override
    public void remove(int group) {}

    @Override
    public long pausedNanos() {
      return System.nanoTime();
    }
  }
}
