package io.gleaner.coordinator.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TextsTest {
  @Test
  void aLongErrorLeavesRoomForTheLastLineOfStandardError() {
    assertThat(Texts.reason("e".repeat(300), "a\nthrown at X.handle(X.java:1)"))
        .isEqualTo("e".repeat(200) + "…: thrown at X.handle(X.java:1)");
  }
}
