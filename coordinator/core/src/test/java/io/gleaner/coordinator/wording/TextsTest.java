package io.gleaner.coordinator.wording;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TextsTest {
  @Test
  void aLongErrorLeavesRoomForTheLastLineOfStandardError() {
    assertThat(Texts.reason("e".repeat(300), "a\nthrown at X.handle(X.java:1)"))
        .isEqualTo("e".repeat(200) + "…: thrown at X.handle(X.java:1)");
  }

  @Test
  void aReasonQuotesTheErrorOfNodeAndNotItsVersion() {
    assertThat(
            Texts.reason("exited with 1", "TypeError: no\n    at f (a.js:1)\n\nNode.js v26.1.0\n"))
        .isEqualTo("exited with 1: TypeError: no");
  }
}
