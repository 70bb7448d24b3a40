package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.cli.context.CliContext;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SurroundingsTest {
  @Test
  void hintsNameTheProgramAsItWasCalled() {
    assertThat(
            CliContext.callable(
                "gleaner retry x puts them back, (gleaner delete x) forgets it. Gleaner, gleaner:"
                    + " /bin/gleaner run",
                "./gleaner"))
        .isEqualTo(
            "./gleaner retry x puts them back, (./gleaner delete x) forgets it. Gleaner, gleaner:"
                + " /bin/gleaner run");
  }
}
