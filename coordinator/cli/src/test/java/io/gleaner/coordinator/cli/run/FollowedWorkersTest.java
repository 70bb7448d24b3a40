package io.gleaner.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.failure.Notices;
import io.gleaner.ledger.WorkerReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class FollowedWorkersTest {
  private static final WorkerReport ERROR =
      new WorkerReport(WorkerReport.Kind.MISCONFIGURED, "box", "no such command");

  private final List<String> said = new ArrayList<>();
  private final FollowedWorkers workers = new FollowedWorkers(Notices.to(said::add));

  @Test
  void aNewErrorIsShownOnceAndShortensTheWait() {
    workers.show(List.of(ERROR, ERROR));

    assertThat(checksUntilGone()).isEqualTo(10);
    assertThat(said).containsExactly("a worker on box has given up: no such command");
  }

  @Test
  void aLiveWorkerRestartsTheWait() {
    workers.check(true);
    workers.check(false);

    assertThat(checksUntilGone()).isEqualTo(30);
  }

  @Test
  void manyDiscardsAreCounted() {
    workers.show(Collections.nCopies(100, new WorkerReport(WorkerReport.Kind.DISCARDED, "w", "x")));

    assertThat(said).hasSize(6).last().asString().contains("95 more items");
  }

  private int checksUntilGone() {
    int checks = 0;
    for (; checks < 100 && !workers.areGone(); checks++) {
      workers.check(true);
    }
    return checks;
  }
}
