package io.gleaner.faults.run;

import org.junit.jupiter.api.Test;

/** The one run under faults that the default stages have time for. {@link FaultIT} has more. */
class ShortSoakServersIT extends SoakRuns {
  @Test
  void a_small_job_under_faults_keeps_every_promise() {
    holds(0, FEW_ITEMS);
  }
}
