package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** This module's tests have the class path of a service, which lacks {@code gleaner-api}. */
class WithoutRunnerTest {
  @Test
  void whatNeedsARunNamesTheMissingDependency() {
    List<ThrowingCallable> calls =
        List.of(
            () -> Gleaner.job().items(List.of(1)).command("true").start(),
            () -> Gleaner.job("a").items(List.of(1)).fill(),
            () -> Gleaner.attach("a"),
            () -> SshWorkers.hosts("lab1"),
            SlurmWorkers::of);

    for (ThrowingCallable call : calls) {
      assertThatThrownBy(call)
          .isInstanceOf(JobException.class)
          .hasMessageContaining("needs the dependency io.gleaner:gleaner-api");
    }
  }
}
