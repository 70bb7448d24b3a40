package io.gleaner.coordinator.backend.kubernetes.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterAddress;
import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterJobState;
import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterWorker;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.ClusterRuns;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer.Forward;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer.Login;
import io.gleaner.coordinator.backend.kubernetes.KubernetesBackend;
import io.gleaner.coordinator.backend.kubernetes.PodProgram;
import io.gleaner.coordinator.backend.kubernetes.RunSettings;
import io.gleaner.coordinator.backend.kubernetes.TerminatedPod;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.controller.cronjob.CronJob.ObservedJob.State;
import io.gleaner.coordinator.embedded.EmbeddedServers;
import io.gleaner.coordinator.embedded.RedisAnswer;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.owner.FolderInUseException;
import io.gleaner.failure.Notices;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.notation.JobName;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ClusterServersTest {
  private static final JobName JOB = new JobName("thumbs");
  private static final ClusterAddress ADDRESS = new ClusterAddress(null, "kind", "batch");

  @TempDir private Path home;
  private final FakeServer server = new FakeServer();
  private final List<String> notices = new ArrayList<>();

  @Test
  void otherCommandsFindTheServerWhileItIsOpenAndItStopsAfterwards() {
    try (ClusterServers open = deploy(ADDRESS)) {
      assertThat(EmbeddedServers.find(folder())).contains(open.endpoints());
      assertThat(open.openedAlone()).isTrue();
      assertThatThrownBy(this::reopen).isInstanceOf(FolderInUseException.class);
    }

    assertThat(server.running).isFalse();
    assertThat(EmbeddedServers.find(folder())).isEmpty();
    assertThat(notices).isEmpty();
  }

  @Test
  void aLaterCommandRestartsTheServerWithTheSamePassword() {
    deploy(ADDRESS).close();
    // Opening a Job clears the folder of the files of earlier Jobs.
    new JobFiles(folder(), "u1").prepare();

    try (ClusterServers open = reopen()) {
      assertThat(server.running).isTrue();
      assertThat(server.logins).hasSize(1);
    }
    assertThat(server.running).isFalse();
  }

  @Test
  void aVisitLeavesTheServerAndTheFolderToTheirOwner() {
    try (ClusterServers owner = deploy(ADDRESS)) {
      ClusterServers.visit(folder(), FakeCluster::new, new StopSignal(), Notices.to(notices::add))
          .close();
      assertThat(server.running).isTrue();
      assertThat(EmbeddedRun.endpoints(folder())).contains(owner.endpoints());
    }
    assertThatThrownBy(() ->
            ClusterServers.visit(
                folder(), FakeCluster::new, new StopSignal(), Notices.to(notices::add)))
        .hasMessageContaining("is not running");
  }

  @Test
  void theWorkersOfAKilledRunKeepTheirServer() {
    deploy(ADDRESS).close();
    server.workers = ClusterServer.Workers.ACTIVE;

    try (ClusterServers open = reopen()) {
      assertThat(open.openedAlone()).isFalse();
    }

    assertThat(server.running).isTrue();
    assertThatThrownBy(() -> ClusterServers.delete(folder(), FakeCluster::new, false))
        .hasMessageContaining("is still running in namespace batch");
    ClusterServers.delete(folder(), FakeCluster::new, /* force= */ true);
    assertThat(server.exists).isFalse();
  }

  @Test
  void podsThatAreBeingDeletedDoNotKeepTheServerRunning() {
    try (ClusterServers open = deploy(ADDRESS)) {
      server.workers = ClusterServer.Workers.LEAVING;
    }

    assertThat(server.running).isFalse();
  }

  @Test
  void aRunThatLostTheRaceForTheNameDoesNotDeleteTheWinnersServer() {
    try (ClusterServers open = deploy(ADDRESS)) {
      ClusterServers.forget(folder(), FakeCluster::new);
      assertThat(server.exists).isTrue();
    }
    ClusterServers.forget(folder(), FakeCluster::new);
    assertThat(server.exists).isFalse();
  }

  @Test
  void aJobIsNotResumedInAnotherNamespace() {
    deploy(ADDRESS).close();

    assertThatThrownBy(() -> deploy(new ClusterAddress(null, "kind", "other")))
        .hasMessageStartingWith(
            "Job thumbs keeps its data in namespace batch of the Kubernetes context kind");
  }

  @Test
  void aServerThatWasDeletedIsReported() {
    deploy(ADDRESS).close();
    server.delete();

    assertThatThrownBy(this::reopen).hasMessageContaining("has been deleted");
    deploy(ADDRESS).close();
    assertThat(notices).singleElement().asString().endsWith("The job starts from the beginning.");
  }

  @Test
  void aNewUnnamedJobSaysHowToReattachOrDelete() {
    StateFolder unnamed = new StateFolder(JobName.generate(), home.resolve("unnamed"));

    deploy(ADDRESS, unnamed).close();
    deploy(ADDRESS, unnamed).close();

    assertThat(notices)
        .singleElement()
        .asString()
        .contains("namespace batch", "--job " + unnamed.job(), "delete --force " + unnamed.job());
  }

  private ClusterServers deploy(ClusterAddress address) {
    return deploy(address, folder());
  }

  private ClusterServers deploy(ClusterAddress address, StateFolder folder) {
    HandlerSettings handler =
        HandlerSettings.DEFAULT
            .with(JobSettings.GRACE, Duration.ZERO)
            .with(JobSettings.DRAIN, Duration.ZERO);
    var container = new ClusterJob.ContainerSettings("perl", "Never", null, null, null);
    var pod = ClusterJob.WorkerPod.of(container, handler, List.of("true"), null, Map.of());
    KubernetesBackend backend =
        new KubernetesBackend(
            stop -> new FakeCluster(address),
            Optional.empty(),
            (name, servers) ->
                new ClusterJob(
                    name, "", servers, 1, 0, null, pod, new ClusterJob.After(false, null)),
            new RunSettings(
                null,
                handler,
                RunSettings.ServerSettings.DEFAULT,
                true,
                PodProgram.ofInstallation(Map.of(), false)));
    backend.prepare(JOB, new StopSignal());
    return ClusterServers.deploy(
        folder, backend, FakeCluster::new, new StopSignal(), Notices.to(notices::add));
  }

  private ClusterServers reopen() {
    return ClusterServers.reopen(
        folder(), FakeCluster::new, new StopSignal(), Notices.to(notices::add));
  }

  private StateFolder folder() {
    return new StateFolder(JOB, home.resolve("thumbs"));
  }

  /** A server that answers the greeting with which a Redis is recognized. */
  private static final class FakeServer implements ClusterServer {
    final Set<Login> logins = new HashSet<>();
    volatile boolean exists;
    volatile boolean running;
    Workers workers = Workers.NONE;

    @Override
    public void deploy(ClusterJob job, RunSettings settings, Notices notices) {
      exists = true;
      start();
    }

    @Override
    public void start() {
      running = true;
    }

    @Override
    public State look() {
      return new State(exists, running, List.of());
    }

    @Override
    public Workers workers() {
      return workers;
    }

    @Override
    public Forward forward() {
      try {
        Greeter greeter = new Greeter(new ServerSocket(0, 0, RedisAnswer.loopback()));
        DaemonThreads.start("greeter", greeter::serve);
        return greeter;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void stop() {
      running = false;
    }

    @Override
    public void delete() {
      exists = false;
    }
  }

  private record Greeter(ServerSocket listener) implements ClusterServer.Forward {
    void serve() {
      while (!listener.isClosed()) {
        try (Socket client = listener.accept()) {
          client.getOutputStream().write("+OK\r\n+PONG\r\n".getBytes(US_ASCII));
          client.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
          // The client or the listener has been closed.
        }
      }
    }

    @Override
    public int port() {
      return listener.getLocalPort();
    }

    @Override
    public Optional<String> failure() {
      return Optional.empty();
    }

    @Override
    public void close() {
      try {
        listener.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** A cluster that has nothing but the server. */
  private final class FakeCluster implements Cluster, ClusterRuns {
    private final ClusterAddress address;

    FakeCluster(ClusterAddress address) {
      this.address = address;
    }

    @Override
    public ClusterAddress address() {
      return address;
    }

    @Override
    public ClusterJob sizedFor(ClusterJob job, HandlerSettings handler, ItemCursor items) {
      throw new UnsupportedOperationException();
    }

    @Override
    public ClusterRuns runs() {
      return this;
    }

    @Override
    public ClusterServer server(JobName job, ClusterServer.Login login) {
      server.logins.add(login);
      return server;
    }

    @Override
    public void check(ClusterJob job, RunSettings settings) {}

    @Override
    public void check(ClusterJob job) {}

    @Override
    public WorkerPool pool(ClusterJob job, RunSettings settings, PoolListener listener) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean submit(ClusterJob job) {
      throw new UnsupportedOperationException();
    }

    @Override
    public ClusterJobState look(JobName job, String uid) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean suspend(JobName job, String uid, boolean suspended) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Subscription watchTerminations(
        JobName job, String uid, Consumer<TerminatedPod> listener) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<ClusterWorker> workers() {
      return List.of();
    }

    @Override
    public void close() {}
  }
}
