package io.gleaner.api;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.URI;
import org.junit.jupiter.api.BeforeAll;

/** Runs the tests of the Java API on RabbitMQ and a configured Redis. */
class JobServersIT extends JobIT {
  private static final String BROKER = System.getenv().getOrDefault("GLEANER_TEST_BROKER", "");
  private static final String LEDGER = System.getenv().getOrDefault("GLEANER_TEST_LEDGER", "");

  @BeforeAll
  static void requireServers() {
    assumeTrue(
        !BROKER.isEmpty() && !LEDGER.isEmpty(),
        "GLEANER_TEST_BROKER and GLEANER_TEST_LEDGER are not both set");
  }

  @Override
  JobBuilder on(JobBuilder builder) {
    return super.on(builder).servers(URI.create(BROKER), URI.create(LEDGER));
  }
}
