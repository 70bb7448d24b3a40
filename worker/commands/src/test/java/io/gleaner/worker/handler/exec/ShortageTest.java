package io.gleaner.worker.handler.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.AttemptLogs;
import io.gleaner.worker.handler.OutsideSignals;
import io.gleaner.worker.handler.posix.SpawnException;
import io.gleaner.worker.handler.posix.SpawnFailures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(30)
class ShortageTest {
  private final Shortage shortage = new Shortage();
  private final ProcessAttempt attempt =
      new ProcessAttempt(
          null,
          new Assignment("job", 0, 1, 1, 1, Bytes.EMPTY, List::of),
          AttemptLogs.NONE,
          OutsideSignals.NONE);
  private final List<String> warnings = new ArrayList<>();
  private final AtomicInteger starts = new AtomicInteger();

  @ParameterizedTest
  @ValueSource(strings = {"EMFILE", "ENFILE", "EAGAIN", "ENOMEM"})
  void aStartIsRepeatedUntilTheResourceIsBackWithOneWarning(String error) throws SpawnException {
    SpawnException failure = SpawnFailures.named(error);

    assertThat(shortage.retry(attempt, warnings::add, failingTwice(failure))).isEqualTo(3);
    assertThat(warnings).singleElement().asString().contains(failure.getMessage(), "ulimit -u");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ENOENT", "EACCES", "E2BIG"})
  void otherErrorsAreNotRepeated(String error) {
    SpawnException failure = SpawnFailures.named(error);

    assertThatThrownBy(() -> shortage.retry(attempt, warnings::add, failingTwice(failure)))
        .isSameAs(failure);
    assertThat(starts).hasValue(1);
    assertThat(warnings).isEmpty();
  }

  @Test
  void stoppingTheAttemptEndsTheWait() {
    SpawnException failure = SpawnFailures.named("EAGAIN");

    assertThatThrownBy(
            () -> shortage.retry(attempt, warning -> attempt.terminate(), failingTwice(failure)))
        .isSameAs(failure);
    assertThat(starts).hasValue(2);
  }

  /** Returns a start whose result is the number of the try that succeeded. */
  private Shortage.Start<Integer> failingTwice(SpawnException failure) {
    return () -> {
      if (starts.incrementAndGet() <= 2) {
        throw failure;
      }
      return starts.get();
    };
  }
}
