package io.gleaner.coordinator.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.failure.Notices;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WorkersElsewhereTest {
  private final MemoryServers stage = new MemoryServers();
  private final List<String> said = new ArrayList<>();
  private final WorkersElsewhere workers =
      new WorkersElsewhere(job -> Optional.empty(), Notices.to(said::add), () -> {});

  @Test
  void thatItemsWaitWithoutAnyWorkerIsSaidOnceAfterAWhile() {
    try (JobSession session = stage.open("fill")) {
      tick(session, 0, 60);
      assertThat(said).as("there are no items").isEmpty();
      stage.filler(session, MemoryServers.input(3)).fill(true);
      tick(session, 70, 84);
      assertThat(said).isEmpty();
      tick(session, 86, 1_000);
      assertThat(said).hasSize(1).first().asString().contains("no worker is running");
    }
  }

  private void tick(JobSession session, long... seconds) {
    for (long second : seconds) {
      workers.tick(session.summary(), true, Instant.ofEpochSecond(second));
    }
  }
}
