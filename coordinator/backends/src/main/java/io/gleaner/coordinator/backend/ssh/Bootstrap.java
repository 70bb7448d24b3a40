package io.gleaner.coordinator.backend.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.agent.HostAgent;
import io.gleaner.agent.HostCapacity;
import io.gleaner.coordinator.backend.bundle.Bundle;
import io.gleaner.coordinator.backend.bundle.GlibcRequirement;
import io.gleaner.coordinator.backend.bundle.JavaRuntime;
import io.gleaner.coordinator.backend.bundle.ProgramBundle;
import io.gleaner.coordinator.backend.shipment.HostPlatform;
import io.gleaner.coordinator.backend.ssh.HostFailure.Kind;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.resources.ItemResources;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The coordinator's side of bootstrap.sh. It sends the script to a host after the login and answers
 * its questions, until the agent runs there. One instance serves all hosts of a run.
 */
final class Bootstrap {
  private static final String SCRIPT = PackagedFile.text(Bootstrap.class, "bootstrap.sh");

  /** The options of the JVMs of an agent and of a link to it. */
  static final String JAVA_OPTIONS =
      "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xms8m -Xmx512m -Xshare:auto"
          + " -Xlog:disable -XX:+DisplayVMOutputToStderr";

  /** How long a host may take for one step, such as storing one piece of an archive. */
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(2);

  /** More uploads would only share the same line, and hosts that share a home need just one. */
  private static final int UPLOADS_AT_ONCE = 4;

  private final Semaphore uploads = new Semaphore(UPLOADS_AT_ONCE);
  private final ProgramBundle program;
  private final JavaRuntime runtime;
  private final Terms terms;

  /**
   * What the script and the agent are told.
   *
   * @param folder the folder in which the run was started
   * @param expected the question of {@link HostGaps}
   */
  record Terms(
      int minJava,
      String remoteDir,
      Path folder,
      Map<String, String> env,
      ItemResources needs,
      String expected) {}

  Bootstrap(ProgramBundle program, JavaRuntime runtime, Terms terms) {
    this.program = program;
    this.runtime = runtime;
    this.terms = terms;
  }

  /**
   * Prepares a host.
   *
   * @param progress is told about steps that may take long
   * @param missing is told which of the expected variables and files the host lacks
   */
  AgentFacts run(HostShell shell, Consumer<String> progress, Consumer<String> missing)
      throws HostFailure, InterruptedException {
    SshProcess ssh = shell.ssh();
    String session = "session-" + UUID.randomUUID().toString().substring(0, 13);
    HostIdentity identity = shell.identity();
    Map<String, String> facts =
        new HashMap<>(
            Map.of("session", session, "machine", identity.machine(), "boot", identity.boot()));
    shell.call(
        SCRIPT, variables(session), "main", SharedFolderProbe.paths(terms.folder(), terms.env()));
    boolean announced = false;
    try (SharedFolderProbe probe = new SharedFolderProbe(terms.folder())) {
      while (true) {
        String[] message = shell.next(STEP_TIMEOUT).split(" ", 2);
        String rest = message[message.length - 1];
        probe.remove();
        switch (message[0]) {
          case "runtime" -> answer(ssh, offerRuntime(rest));
          case "install" -> {
            if (!announced) {
              progress.accept("copying Gleaner there, which is needed only once.");
              announced = true;
            }
            install(ssh, rest);
          }
          case "missing" -> missing.accept(rest);
          case "probe" -> answer(ssh, probe.nameToFind(rest));
          case "ready" -> {
            return new AgentFacts(facts);
          }
          case "error" -> throw new HostFailure(Kind.UNFIT, rest);
          default -> facts.put(message[0], rest);
        }
      }
    }
  }

  private Map<String, String> variables(String session) {
    return Map.of(
        "_program",
        programName(),
        "_entries",
        String.join(" ", program.names()),
        "_min_java",
        Integer.toString(terms.minJava()),
        "_remote_dir",
        terms.remoteDir(),
        "_session",
        session,
        "_expected",
        terms.expected(),
        "_agent",
        JAVA_OPTIONS + " " + HostAgent.class.getName(),
        "_needs",
        HostCapacity.encode(terms.needs()));
  }

  private String programName() {
    return "program-" + program.files().hash();
  }

  /** Names the runtime for a host, given its system, architecture and C library. */
  private String offerRuntime(String host) throws HostFailure {
    HostPlatform platform = HostPlatform.parse(host);
    Optional<String> obstacle = platform.obstacleTo(GlibcRequirement.ofThisJava());
    if (obstacle.isPresent()) {
      throw new HostFailure(
          Kind.UNFIT,
          "it has no Java %1$s or newer, and the Java of this machine %2$s. Install Java there (the package openjdk-%1$s-jre-headless, java-%1$s-openjdk-headless or openjdk%1$s-jre-headless), or load it with --setup"
              .formatted(terms.minJava(), obstacle.get()));
    }
    return "java-" + platform.name() + "-" + runtime.files().hash();
  }

  /** Uploads a bundle, or tells the host to look again whether another has installed it. */
  private void install(SshProcess ssh, String name) throws HostFailure, InterruptedException {
    if (!uploads.tryAcquire()) {
      if (uploads.tryAcquire(10, TimeUnit.SECONDS)) {
        uploads.release();
      }
      answer(ssh, "later");
      return;
    }
    try {
      Bundle bundle = name.equals(programName()) ? program.files() : runtime.files();
      answer(ssh, "now");
      bundle.writeArchive(new ArchiveUpload(ssh, STEP_TIMEOUT));
    } catch (IOException e) {
      throw e instanceof ArchiveUpload.Abandoned
          ? ssh.failure("the installation")
          : new HostFailure(Kind.UNFIT, "Gleaner's own files cannot be read: " + e.getMessage());
    } finally {
      uploads.release();
    }
  }

  private static void answer(SshProcess ssh, String line) {
    ssh.send((line + "\n").getBytes(UTF_8));
  }
}
