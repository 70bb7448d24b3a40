package io.gleaner.worker.handler.posix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.platform.KernelFiles;
import io.gleaner.process.ProcessStat;
import io.gleaner.settings.WarnSignal;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "looks at processes in /proc")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SignalWitnessTest {
  private static final long LONG_ITEM_MILLIS = 60_000;

  private final AtomicInteger stops = new AtomicInteger();

  @Test
  void sigtermStopsTheWorkerOnceAndConcernsEveryLaterAttempt() {
    try (SignalWitness witness = SignalWitness.start(true, stops::incrementAndGet)) {
      assertThat(witness.mayHaveReached(LONG_ITEM_MILLIS)).isFalse();

      Child.signal(witness.pid(), Child.TERM);

      await().until(() -> witness.mayHaveReached(LONG_ITEM_MILLIS));
      assertThat(stops).hasValue(1);
      assertThat(witness.mayHaveReached(0)).isTrue();
    }
  }

  @Test
  void aWarningToAllProcessesIsNoStopAndDoesNotHideTheStop() {
    try (SignalWitness witness = SignalWitness.start(false, stops::incrementAndGet)) {
      Path status = Path.of("/proc/" + witness.pid() + "/status");
      await().until(() -> KernelFiles.value(KernelFiles.read(status), "State:").startsWith("S"));

      Child.signal(witness.pid(), Child.number(WarnSignal.Name.USR1));
      assertThat(witness.mayHaveReached(LONG_ITEM_MILLIS)).isFalse();
      Child.signal(witness.pid(), Child.TERM);

      await().until(() -> witness.mayHaveReached(LONG_ITEM_MILLIS));
    }
  }

  @Test
  void aCommandThatDiedOfSigtermWaitsForTheWitnessButStopsNothingByItself() {
    try (SignalWitness witness = SignalWitness.start(false, stops::incrementAndGet)) {
      long startedAt = System.nanoTime();

      witness.awaitAfterFailure(143);

      assertThat(System.nanoTime() - startedAt).isGreaterThan(200_000_000L);
      assertThat(stops).hasValue(0);
    }
  }

  @Test
  void closingIsNoStopAndLeavesNoProcess() {
    SignalWitness witness = SignalWitness.start(false, stops::incrementAndGet);

    witness.close();

    assertThat(ProcessStat.of(witness.pid())).isEmpty();
    assertThat(witness.mayHaveReached(LONG_ITEM_MILLIS)).isFalse();
    assertThat(stops).hasValue(0);
  }
}
