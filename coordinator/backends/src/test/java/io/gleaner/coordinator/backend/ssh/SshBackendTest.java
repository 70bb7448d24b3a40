package io.gleaner.coordinator.backend.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.agent.HostAgent;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.WorkerBackendContract;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.policy.JobPolicy;
import io.gleaner.coordinator.launch.WorkerProgram;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.StandInProgram;
import io.gleaner.platform.ThisHost;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two hosts that share a home, with the real script and agent behind a stand-in for ssh. */
@Tag("slow")
class SshBackendTest extends WorkerBackendContract {
  @TempDir static Path home;

  @BeforeAll
  static void writeTheStandIns() throws IOException {
    Files.writeString(
        home.resolve("ssh"),
        """
        #!/bin/sh
        [ "$1" != -G ] || exit 0
        for command; do :; done
        printf 'Welcome'
        HOME=${0%%/*} XDG_CACHE_HOME= JAVA_HOME='%s' exec sh -c "$command"
        """
            .formatted(System.getProperty("java.home")));
    StandInProgram.makeExecutable(home.resolve("ssh"));
    String name = StandInWorker.class.getName().replace('.', '/') + ".class";
    Path copy = home.resolve("classes").resolve(name);
    Files.createDirectories(copy.getParent());
    try (InputStream code = StandInWorker.class.getResourceAsStream("/" + name)) {
      Files.copy(code, copy);
    }
  }

  @Test
  void aHostThatIsLeftOutHandsItsSlotsOverAndKeepsItsWorkerRunning() throws IOException {
    String worker =
        startWorkers().stream().filter(id -> id.startsWith("one-")).findAny().orElseThrow();

    pool.leaveOut("one", "its items fail");
    tickUntil(false, () -> running().size() == WORKERS + 1);

    assertThat(pool.slots()).isEqualTo(Map.of(worker, 0));
    assertThat(running()).filteredOn(id -> id.startsWith("one-")).containsExactly(worker);
  }

  @Test
  void hostsAreExpectedUnlessTheyAreLeftOut() {
    pool.leaveOut("unknown", "its items fail");
    pool.leaveOut("one", "its items fail");
    assertThat(pool.expectsHosts(job(false))).isTrue();

    pool.leaveOut("two", "its items fail");
    assertThat(pool.expectsHosts(job(false))).isFalse();
  }

  private static Path jarOf(Class<?> type) {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().getPath());
  }

  @Override
  protected WorkerBackend backend() {
    HandlerSettings handler =
        HandlerSettings.DEFAULT
            .with(JobSettings.GRACE, Duration.ofSeconds(5))
            .with(JobSettings.DRAIN, Duration.ZERO);
    String ssh = home.resolve("ssh").toString();
    return new SshBackend(
        new JobDescription(
            ItemFormat.LINES, List.of(Bytes.utf8("true")), handler, JobPolicy.DEFAULT),
        new SshSettings(
            SshHost.parseAll(List.of(ssh + " one", ssh + " two")),
            "",
            "",
            Duration.ofMinutes(1),
            OptionalInt.of(WORKERS),
            IntUnaryOperator.identity(),
            /* fixedConcurrency= */ true,
            6),
        new WorkerSoftware(
            List.of(
                jarOf(HostAgent.class),
                jarOf(ThisHost.class),
                jarOf(GleanerException.class),
                home.resolve("classes")),
            List.of("-Dpids=" + folder, StandInWorker.class.getName()),
            WorkerSoftware.GLEANER_MIN_JAVA,
            job -> new WorkerProgram(List.of("false"))),
        System.getenv());
  }

  @Override
  protected Set<String> running() throws IOException {
    Set<String> workers = new HashSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.pid")) {
      for (Path file : files) {
        String worker = file.toFile().getName().replace(".pid", "");
        process(worker).ifPresent(alive -> workers.add(worker));
      }
    }
    return workers;
  }

  @Override
  protected void kill(String worker) {
    process(worker).orElseThrow().destroyForcibly();
  }

  /** Kills the worker's agent. */
  @Override
  protected boolean cutOff(String worker) {
    return process(worker).flatMap(ProcessHandle::parent).orElseThrow().destroyForcibly();
  }

  private Optional<ProcessHandle> process(String worker) {
    try {
      return ProcessHandle.of(Long.parseLong(Files.readString(folder.resolve(worker + ".pid"))))
          .filter(found -> found.info().command().isPresent());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
