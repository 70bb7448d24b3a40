package io.gleaner.coordinator.job.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.job.files.FolderLead;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.statefolder.StateFolder;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class LeadershipTest {
  private final MemoryServers stage = new MemoryServers();

  @Test
  void whoGetsTheLeadWhileAnotherHasTheResultsOpenWaitsForThatOne(@TempDir Path folder) {
    try (JobSession standby = stage.open("standby")) {
      JobFiles files = new JobFiles(new StateFolder(MemoryServers.JOB, folder), standby.uid());
      Results open = Results.open(files, files.results());
      JobSession first = stage.attach("first");
      Queue<Runnable> meanwhile =
          new ArrayDeque<>(
              List.of(
                  first::lead,
                  () -> {
                    open.close();
                    first.close();
                  }));
      stage.onPause = () -> meanwhile.remove().run();

      new FolderLead(standby).take(files);

      assertThat(stage.notices).singleElement().asString().contains("in use by first");
      assertThat(standby.summary().leader()).isEqualTo("standby");
      Results.open(files, files.results()).close();
    }
  }

  @Test
  void oneThatHasThemOpenAndDoesNotComeBackIsNotWaitedFor(@TempDir Path folder) {
    try (JobSession standby = stage.open("standby")) {
      JobFiles files = new JobFiles(new StateFolder(MemoryServers.JOB, folder), standby.uid());
      try (Results frozen = Results.open(files, files.results())) {
        new FolderLead(standby).take(files);
        assertThatThrownBy(() -> Results.open(files, files.results()))
            .hasMessageContaining("in use by another run");
      }
    }
  }

  @Test
  void aRenewalThatComesTooLateDoesNotTakeTheLeadBack() {
    try (JobSession reader = stage.open("reader")) {
      LedgerCalls calls = stage.connect();
      assertThat(calls.send(new LedgerRequest.Open("another", MemoryServers.SPEC)))
          .isInstanceOf(LedgerReply.Opened.class);
      Leadership leadership = new Leadership(calls, MemoryServers.JOB.value(), "runner");
      assertThat(leadership.acquire()).isPositive();
      leadership.renew();
      assertThat(reader.summary().leader()).isEqualTo("runner");
      leadership.close();
      // Its thread had seen that the time was up before the end.
      leadership.renew();
      assertThat(reader.summary().leader()).isEmpty();
    }
  }
}
