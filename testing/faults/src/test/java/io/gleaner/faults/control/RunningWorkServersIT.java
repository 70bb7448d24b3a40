package io.gleaner.faults.control;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeAll;

/** Pauses and kills a local run on RabbitMQ and a configured Redis. */
class RunningWorkServersIT extends RunningWorkE2E {
  private static final String BROKER = System.getenv().getOrDefault("GLEANER_TEST_BROKER", "");
  private static final String LEDGER = System.getenv().getOrDefault("GLEANER_TEST_LEDGER", "");

  @BeforeAll
  static void requireServers() {
    assumeTrue(
        !BROKER.isEmpty() && !LEDGER.isEmpty(),
        "GLEANER_TEST_BROKER and GLEANER_TEST_LEDGER are not both set");
  }

  @Override
  String servers() {
    write("broker", BROKER);
    write("ledger", LEDGER);
    return "--broker-file '%s' --ledger-file '%s'"
        .formatted(folder.resolve("broker"), folder.resolve("ledger"));
  }
}
