package io.gleaner.worker.handler.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.settings.WarnSignal;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.handler.posix.Child;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ItemTimeoutTest {
  private Duration now = Duration.ZERO;

  @Test
  void theWarningComesItsLeadBeforeSigterm() {
    WarnSignal warning = WarnSignal.parse("sigusr1@3s");
    ProcessAttempt attempt = new ProcessAttempt(warning);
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
}
