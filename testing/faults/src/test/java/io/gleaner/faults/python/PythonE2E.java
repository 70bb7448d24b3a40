package io.gleaner.faults.python;

import io.gleaner.servers.Promised;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the Python tests that PythonIT leaves out. ReleaseE2E runs the tests of the wheel. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class PythonE2E {

  @Test
  void theSlowerTestsPassOnTheEmbeddedQueue() throws Exception {
    Pytest.assertPasses("not quick and not wheel", Map.of());
  }

  @Test
  void theTestsThatDependOnTheQueuePassOnRabbitMq() throws Exception {
    Pytest.assertPasses("servers", servers());
  }

  @Test
  @Tag("soak")
  void allOtherTestsPassOnRabbitMq() throws Exception {
    Pytest.assertPasses("not servers and not wheel", servers());
  }

  @ParameterizedTest
  @ValueSource(strings = {"oldest", "newest"})
  void theTestsThatDependOnTheVersionPassOnAnotherPython(String age) throws Exception {
    Path python = Path.of("../../.gleaner/python-" + age, "bin/python").toAbsolutePath();
    if (!Files.isExecutable(python)) {
      Promised.missing(
          "micromamba", "the " + age + " Python is missing; .ci/python needs micromamba for it");
    }
    Pytest.assertPasses(python.normalize().toString(), "versions", Map.of());
  }

  private static Map<String, String> servers() {
    String broker = System.getenv().getOrDefault("GLEANER_TEST_BROKER", "");
    String ledger = System.getenv().getOrDefault("GLEANER_TEST_LEDGER", "");
    if (broker.isEmpty() || ledger.isEmpty()) {
      Promised.missing("servers", "GLEANER_TEST_BROKER and GLEANER_TEST_LEDGER are not set");
    }
    return Map.of("GLEANER_BROKER", broker, "GLEANER_LEDGER", ledger);
  }
}
