package io.gleaner.coordinator.backend.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.agent.HostAgent;
import io.gleaner.agent.HostCapacity;
import io.gleaner.config.PackagedFile;
import io.gleaner.coordinator.backend.bundle.Bundle;
import io.gleaner.coordinator.backend.bundle.JavaRuntime;
import io.gleaner.coordinator.backend.bundle.ProgramBundle;
import io.gleaner.coordinator.backend.ssh.HostFailure.Kind;
import io.gleaner.resources.ItemResources;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The coordinator's side of bootstrap.sh. It sends the script to a host after the login and answers
 * its questions, until the agent runs there. One instance serves all hosts of a run.
 */
final class Bootstrap {
  private static final String SCRIPT = PackagedFile.text(Bootstrap.class, "bootstrap.sh");

  private static final String AGENT =
      "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xms8m -Xmx512m -Xshare:auto"
          + " -Xlog:disable -XX:+DisplayVMOutputToStderr "
          + HostAgent.class.getName();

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
   * @param hasSetup whether the login shell runs a command of the user's before the script
   * @param folder the folder in which the run was started
   * @param maxSilence how long either end of a connection waits for the other
   */
  record Terms(
      int minJava,
      String remoteDir,
      boolean hasSetup,
      Path folder,
      Map<String, String> env,
      Duration maxSilence,
      ItemResources needs) {}

  /**
   * A host whose agent is running.
   *
   * @param programFolder where the program's files are on the host
   * @param socket the Unix socket on the host that leads to the coordinator's Redis
   */
  record Ready(HostCapacity capacity, boolean sharesFolder, String programFolder, String socket) {}

  Bootstrap(ProgramBundle program, JavaRuntime runtime, Terms terms) {
    this.program = program;
    this.runtime = runtime;
    this.terms = terms;
  }

  /** Quotes a word for a shell. */
  static String quote(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  /**
   * Prepares a host.
   *
   * @param session identifies the Job and the host; files of its earlier connections are removed
   * @param progress is told about steps that may take long
   */
  Ready run(SshProcess ssh, String session, Consumer<String> progress)
      throws HostFailure, InterruptedException {
    ssh.send(script(session).getBytes(UTF_8));
    if (!terms.hasSetup()) {
      ssh.expectProgressWithin(STEP_TIMEOUT);
    }
    if (ssh.nextMessage().isEmpty()) {
      throw failure(ssh, terms.hasSetup() ? "the --setup command" : "/bin/sh");
    }
    HostCapacity capacity = null;
    String programFolder = "";
    boolean shared = false;
    boolean announced = false;
    try (SharedFolderProbe probe = new SharedFolderProbe(terms.folder())) {
      while (true) {
        String[] message = next(ssh).split(" ", 2);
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
          case "probe" -> answer(ssh, probe.nameToFind(rest));
          case "shared" -> shared = true;
          case "program" -> programFolder = rest;
          case "capacity" -> capacity = capacity(rest);
          case "ready" -> {
            ssh.waitWithoutLimit();
            return new Ready(Objects.requireNonNull(capacity), shared, programFolder, rest);
          }
          default -> throw new HostFailure(Kind.UNFIT, rest);
        }
      }
    }
  }

  private String script(String session) {
    Map<String, String> variables =
        Map.of(
            "_mark", HostAgent.MARK,
            "_step_mark", HostAgent.STEP_MARK,
            "_program", programName(),
            "_entries", String.join(" ", program.names()),
            "_min_java", Integer.toString(terms.minJava()),
            "_remote_dir", terms.remoteDir(),
            "_session", "session-" + session,
            "_agent", AGENT,
            "_silence", Long.toString(terms.maxSilence().toSeconds()),
            "_needs", HostCapacity.encode(terms.needs()));
    String assignments =
        variables.entrySet().stream()
            .map(variable -> variable.getKey() + "=" + quote(variable.getValue()) + "\n")
            .collect(Collectors.joining());
    List<String> paths = SharedFolderProbe.paths(terms.folder(), terms.env());
    String arguments = paths.stream().map(Bootstrap::quote).collect(Collectors.joining(" "));
    // Within braces, the shell reads the whole script before it runs any of it.
    return "{\n" + assignments + SCRIPT + "main " + arguments + "\nexit\n}\n";
  }

  private String programName() {
    return "program-" + program.files().hash();
  }

  private String offerRuntime(String uname) throws HostFailure {
    String[] words = uname.split(" ", 2);
    String platform = JavaRuntime.platform(words[0], words[words.length - 1]);
    if (!platform.equals(JavaRuntime.platform())) {
      throw new HostFailure(
          Kind.UNFIT,
          "it has no Java %s or newer, and this machine's is for %s, not %s. Install Java there (the package openjdk-%s-jre-headless or java-%s-openjdk-headless), or load it with --setup"
              .formatted(
                  terms.minJava(),
                  JavaRuntime.platform(),
                  platform,
                  terms.minJava(),
                  terms.minJava()));
    }
    return "java-" + platform + "-" + runtime.files().hash();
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
          ? failure(ssh, "the installation")
          : new HostFailure(Kind.UNFIT, "Gleaner's own files cannot be read: " + e.getMessage());
    } finally {
      uploads.release();
    }
  }

  private static HostCapacity capacity(String numbers) {
    String[] words = numbers.split(" ", 2);
    return new HostCapacity(Integer.parseInt(words[0]), Integer.parseInt(words[1]));
  }

  private static void answer(SshProcess ssh, String line) {
    ssh.send((line + "\n").getBytes(UTF_8));
  }

  private static String next(SshProcess ssh) throws HostFailure {
    ssh.expectProgressWithin(STEP_TIMEOUT);
    return ssh.nextMessage().orElseThrow(() -> failure(ssh, "Gleaner's start"));
  }

  private static HostFailure failure(SshProcess ssh, String program) {
    SshProcess.End end = ssh.end();
    return end.isConnectionError()
        ? new HostFailure(Kind.UNREACHABLE, end.reason())
        : new HostFailure(Kind.UNFIT, end.reason(program));
  }
}
