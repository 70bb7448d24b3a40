package io.gleaner.coordinator.batch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SlurmJobTest {
  @Test
  void ofTheCopiesOfAFederatedJobTheOneThatWasNotRevokedCounts() {
    String listing =
        """
        1|REVOKED|None|main|100 N/A|/a.sh
        1|RUNNING|None|main|100 N/A|/a.sh
        2|TIMEOUT|TimeLimit|main|100 N/A|/a.sh
        2|REVOKED|None|main|100 N/A|/a.sh
        3|REVOKED|None|main|100 N/A|/a.sh
        """;

    assertThat(SlurmJob.parse(listing))
        .extracting(job -> job.state() + " " + job.hasEnded())
        .containsExactly("RUNNING false", "TIMEOUT true", "REVOKED false");
  }
}
