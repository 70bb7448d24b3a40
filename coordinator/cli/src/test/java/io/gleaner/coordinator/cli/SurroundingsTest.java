package io.gleaner.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.context.CliContext;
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
