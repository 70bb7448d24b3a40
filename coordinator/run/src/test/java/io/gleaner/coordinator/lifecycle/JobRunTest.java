package io.gleaner.coordinator.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.launch.WorkersElsewhere;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobRunTest {
  private final MemoryServers servers = new MemoryServers();
  private final List<String> events = new ArrayList<>();
  private final Path folder;

  /** The event that throws instead of succeeding. */
  private String failing = "";

  JobRunTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void aBackendThatRefusesTheJobIsClosedBeforeAnyServerStarts() {
    failing = "prepare backend";

    assertThatThrownBy(() -> open(/* isNew= */ false)).hasMessage(failing);

    assertThat(events).containsExactly("prepare backend", "close backend");
  }

  @Test
  void aNewFolderIsRemovedLastIfTheJobCannotBeOpened() {
    failing = "open job";

    assertThatThrownBy(() -> open(/* isNew= */ true)).hasMessage(failing);

    assertThat(events).endsWith("open job", "close servers", "close backend", "forget folder");
  }

  @Test
  void anEarlierRunsFolderStaysIfTheJobCannotBeOpened() {
    failing = "open job";

    assertThatThrownBy(() -> open(/* isNew= */ false)).hasMessage(failing);

    assertThat(events).endsWith("open job", "close servers", "close backend");
  }

  @Test
  void closingGivesUpTheLeadAndGoesOnAfterAnError() {
    JobRun run = open(/* isNew= */ false);
    run.start(new Owner());
    assertThat(run.session().summary().leader()).isEqualTo("run");
    failing = "close input";

    assertThatThrownBy(run::close).hasMessage(failing);

    assertThat(events).endsWith("close input", "close servers", "close backend");
    try (JobSession other = servers.attach("other")) {
      assertThat(other.summary().leader()).isEmpty();
    }
  }

  @Test
  void aJobThatHasEndedGetsNoWorkersAndItsInputIsNotOpened() {
    try (JobSession earlier = servers.open("earlier")) {
      earlier.cancel();
    }

    try (JobRun run = open(/* isNew= */ false)) {
      Owner owner = new Owner();
      assertThat(run.start(owner).ended()).isTrue();
      assertThat(run.runToEnd(owner).job().ended()).isTrue();
    }

    assertThat(events).contains("open results").doesNotContain("open input", "start workers");
  }

  private JobRun open(boolean isNew) {
    return JobRun.open(new Home(isNew), new Backend(), new StopSignal());
  }

  private void happen(String event) {
    events.add(event);
    GleanerException.refuseIf(event.equals(failing), event);
  }

  private final class Backend implements WorkerBackend {
    @Override
    public void prepare(JobName job, StopToken stop) {
      happen("prepare backend");
    }

    @Override
    public WorkerPool start(OpenJob job, PoolListener listener) {
      happen("start workers");
      return new WorkersElsewhere(seen -> Optional.empty(), () -> {});
    }

    @Override
    public void close() {
      happen("close backend");
    }
  }

  private final class Home implements JobHome, JobHome.Servers {
    private final boolean isNew;

    Home(boolean isNew) {
      this.isNew = isNew;
    }

    @Override
    public JobName job() {
      return MemoryServers.JOB;
    }

    @Override
    public boolean isNew() {
      return isNew;
    }

    @Override
    public Servers connect(WorkerBackend backend, StopToken stop) {
      happen("start servers");
      return this;
    }

    @Override
    public QueueAccess queue() {
      return new QueueAccess(servers.queue.admin(), servers.queue::publisher);
    }

    @Override
    public JobSession open(QueueAccess queue) {
      happen("open job");
      return servers.open("run");
    }

    @Override
    public OpenJob locate(JobSession session) {
      URI address = URI.create("redis://localhost");
      JobFiles files = new JobFiles(new StateFolder(job(), folder), session.uid()).prepare();
      return new OpenJob(
          job(), session.uid(), new Endpoints(address, address), files, /* afterCrash= */ false);
    }

    @Override
    public void close() {
      happen("close servers");
    }

    @Override
    public void forget() {
      happen("forget folder");
    }
  }

  private final class Owner implements RunOwner {
    @Override
    public ItemSource openInput(JobFiles files) {
      happen("open input");
      return new ItemSource() {
        @Override
        public ItemCursor items() {
          return MemoryServers.input(0).items();
        }

        @Override
        public OptionalLong total() {
          return OptionalLong.of(0);
        }

        @Override
        public void close() {
          happen("close input");
        }
      };
    }

    @Override
    public Results openResults(JobFiles files) {
      happen("open results");
      return Results.open(files, files.results());
    }

    @Override
    public boolean comparesInput() {
      return false;
    }

    @Override
    public void notice(String sentence) {}
  }
}
