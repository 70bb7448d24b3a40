package io.gleaner.faults.python;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the Python tests that are marked quick. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("quick")
class PythonIT {

  @Test
  void theQuickTestsPass() throws Exception {
    Pytest.assertPasses("quick", Map.of());
  }
}
