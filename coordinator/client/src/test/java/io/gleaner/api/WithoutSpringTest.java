package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WithoutSpringTest {
  @Test
  void theApiDoesNotDependOnSpring() {
    assertThat(Gleaner.class.getResource("/org/springframework/core/Ordered.class")).isNull();
  }
}
