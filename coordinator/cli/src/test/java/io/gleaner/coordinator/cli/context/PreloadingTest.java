package io.gleaner.coordinator.cli.context;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PreloadingTest {
  /** A class that was renamed would only cost time, and nobody would see why. */
  @Test
  void whatIsNamedIsThere() {
    assertThat(Preloading.BESIDE).allSatisfy(name -> Class.forName(name));
    assertThat(Preloading.NEXT).allSatisfy(name -> Class.forName(name));
  }
}
