package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaseClockTest {
  @Test
  void an_hour_of_suspension_counts_once(@TempDir Path folder) throws IOException {
    Path uptime = Files.writeString(folder.resolve("uptime"), "100.25 7.00\n");
    LeaseClock clock = new LeaseClock(uptime);
    long before = clock.millis();

    Files.writeString(uptime, "3700.25 7.00\n");
    clock.catchUp();
    clock.catchUp();

    assertThat(clock.millis() - before).isBetween(3_500_000L, 3_700_000L);
  }
}
