package io.gleaner.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Runs the tests of sorted Jobs on RabbitMQ and a configured Redis. */
class StartOrderServersIT extends StartOrderIT {
  private static final String BROKER = System.getenv().getOrDefault("GLEANER_TEST_BROKER", "");
  private static final String LEDGER = System.getenv().getOrDefault("GLEANER_TEST_LEDGER", "");

  @BeforeAll
  static void requireServers() {
    assumeTrue(
        !BROKER.isEmpty() && !LEDGER.isEmpty(),
        "GLEANER_TEST_BROKER and GLEANER_TEST_LEDGER are not both set");
  }

  @Override
  Map<String, String> servers() {
    return Map.of("GLEANER_BROKER", BROKER, "GLEANER_LEDGER", LEDGER);
  }

  @Test
  void aFillThatCannotSortLeavesNoJobThatWouldRefuseTheCorrection() {
    String job = "order-" + UUID.randomUUID();
    String fill = "fill --csv - --job " + job + " --longest-first";
    assertThat(gleaner("name,size\na,1\n", fill, "{sice}")).isEqualTo(2);
    assertThat(gleaner("name,size\na,1\n", fill, "{2}")).as("%s", err).isZero();
    assertThat(gleaner("", "delete --force", job)).isZero();
  }
}
