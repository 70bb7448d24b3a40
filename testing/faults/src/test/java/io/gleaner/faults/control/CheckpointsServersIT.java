package io.gleaner.faults.control;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.Map;

/** Tests checkpoints on RabbitMQ and a configured Redis. */
class CheckpointsServersIT extends CheckpointsIT {
  @Override
  Map<String, String> servers() {
    String broker = System.getenv().getOrDefault("GLEANER_TEST_BROKER", "");
    String ledger = System.getenv().getOrDefault("GLEANER_TEST_LEDGER", "");
    assumeTrue(
        !broker.isEmpty() && !ledger.isEmpty(),
        "GLEANER_TEST_BROKER and GLEANER_TEST_LEDGER are not both set");
    return Map.of("GLEANER_BROKER", broker, "GLEANER_LEDGER", ledger);
  }
}
