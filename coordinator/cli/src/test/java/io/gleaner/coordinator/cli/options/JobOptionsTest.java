package io.gleaner.coordinator.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Specs;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class JobOptionsTest {
  @Test
  void whatIsNotGivenIsTheDefault() {
    assertThat(spec()).isEqualTo(Specs.of("p"));
  }

  @Test
  void backupAttemptsAreAskedForByName() {
    assertThat(spec("--speculate")).isEqualTo(Specs.speculating(Specs.of("p"), true));
  }

  @Test
  void aRateIsTheTimeFromOneStartToTheNext() {
    assertThat(spec("--rate=5/s")).isEqualTo(Specs.paced(Specs.of("p"), 204_000));
    assertThatThrownBy(() -> spec("--rate=5")).hasMessageContaining("'--rate': '5' is not a rate");
  }

  @Test
  void chunksFitTheLedgersBitmapAndAWorkersHeap() {
    assertThat(spec("--chunk=32")).isEqualTo(Specs.chunksOf(Specs.of("p"), 32));
    assertThatThrownBy(() -> spec("--chunk=10")).hasMessageContaining("a multiple of 8");
    assertThatThrownBy(() -> spec("--chunk=1024")).hasMessageContaining("up to 512");
  }

  private static LedgerSpec spec(String... options) {
    JobOptions job = CommandLine.populateCommand(new JobOptions(), options);
    job.check();
    return job.policy().ledgerSpec("p", 512, false);
  }
}
