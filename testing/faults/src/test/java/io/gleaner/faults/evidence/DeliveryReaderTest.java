package io.gleaner.faults.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeliveryReaderTest {
  @TempDir private Path folder;

  @Test
  void a_retried_failure_and_an_unfinished_line_are_no_results() throws IOException {
    Files.writeString(
        folder.resolve("results"),
        """
        {"index":0,"status":"done"}
        {"index":1,"status":"retried"}
        {"index":2,"status":"failed"}
        {"index":3,"sta\
        """);
    assertThat(read().items()).containsExactlyInAnyOrder(0, 2);
  }

  @Test
  void a_coordinator_that_has_written_nothing_has_delivered_nothing() {
    assertThat(read()).isEqualTo(new Delivery("run-1", 1, Set.of(), false));
  }

  @Test
  void only_a_message_about_results_reports_them_missing() throws IOException {
    Files.writeString(folder.resolve("log"), "gleaner: The queue is missing.\n");
    assertThat(read().reportedMissing()).isFalse();
    Files.writeString(folder.resolve("log"), "gleaner: The results of 2 items are missing.\n");
    assertThat(read().reportedMissing()).isTrue();
  }

  private Delivery read() {
    return DeliveryReader.read("run-1", 1, folder.resolve("results"), folder.resolve("log"));
  }
}
