package io.gleaner.worker.handler.posix;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChildTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "running, 0, false",
    "exited, 1, true",
    "killed, 2, true",
    "dumped, 3, true",
    "trapped, 4, false",
    "stopped, 5, false",
    "continued, 6, false"
  })
  void onlyAnExitOrAKillEndsAChild(String state, int code, boolean ended) {
    assertThat(Child.isEnd(code)).as(state).isEqualTo(ended);
  }
}
