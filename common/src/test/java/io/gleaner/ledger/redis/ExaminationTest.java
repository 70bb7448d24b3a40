package io.gleaner.ledger.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.failure.Finding;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExaminationTest {
  @Test
  void clocksThatDifferAreTold() {
    assertThat(Examination.clock(-10)).isEmpty();
    assertThat(Examination.clock(42))
        .singleElement()
        .extracting(Finding::what)
        .asString()
        .contains("42 s ahead of");
  }

  @Test
  void aFileThatCannotBeWrittenIsTold() {
    assertThat(Examination.state(Map.of("aof_last_write_status", "ok"))).isEmpty();
    assertThat(Examination.state(Map.of("aof_last_write_status", "err")))
        .singleElement()
        .extracting(Finding::remedy)
        .asString()
        .contains("free some space");
  }
}
