package io.gleaner.faults.control;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.Map;
import org.junit.jupiter.api.BeforeAll;

/** Runs the tests of {@link CancelIT} on RabbitMQ and a configured Redis. */
class CancelServersIT extends CancelIT {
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
}
