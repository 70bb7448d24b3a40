package io.gleaner.coordinator.cli.backend.ssh;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.coordinator.applied.manifest.YamlDocuments;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.ssh.SshBackend;
import io.gleaner.coordinator.backend.ssh.SshHost;
import io.gleaner.coordinator.backend.ssh.SshSettings;
import io.gleaner.coordinator.backend.ssh.WorkerSoftware;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.options.BackendOptions;
import io.gleaner.coordinator.cli.options.ParallelismOptions;
import io.gleaner.coordinator.cli.options.WorkOptions;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.launch.WorkerProgram;
import io.gleaner.disk.FileErrors;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code run --ssh}. */
public final class SshOptions implements BackendOptions {
  @Option(
      names = {"-S", "--ssh"},
      paramLabel = "HOSTS",
      description =
          "Run items on this comma-separated list of hosts. Gleaner logs in with your ssh program and its configuration. Nothing needs to be installed on the hosts. Write N/HOST to run N items at once on HOST. A colon (:) as a host means this machine. By default, each host runs one item per processor. Use -j to set how many items each host runs at once, or -p to set the total for all hosts.")
  private final List<String> lists = new ArrayList<>();

  @Option(
      names = "--ssh-file",
      paramLabel = "FILE",
      description = "Read hosts from a file, one per line. Comments begin with #.")
  private final List<Path> files = new ArrayList<>();

  @Option(
      names = "--setup",
      paramLabel = "COMMAND",
      description =
          "Run this command, such as 'module load python', once in each host's login shell before the host's workers start. The items' commands inherit the variables that COMMAND exports.")
  private @Nullable String setup;

  @Option(
      names = "--remote-dir",
      paramLabel = "DIR",
      description =
          "Where Gleaner keeps its program and scratch files on each host. Default: ~/.cache/gleaner, or a temporary folder if the home folder is full or noexec.")
  private @Nullable String remoteDir;

  @Option(
      names = "--ssh-wait",
      paramLabel = "D",
      description =
          "End the run when no host has been available for this duration. The Job can be resumed. Default: 5m.")
  private @Nullable Duration maxWait;

  // GNU parallel's names.
  @Option(
      names = "--sshlogin",
      paramLabel = "HOSTS",
      hidden = true,
      description = "The same as --ssh.")
  private final List<String> parallelLists = new ArrayList<>();

  @Option(
      names = {"--sshloginfile", "--slf"},
      paramLabel = "FILE",
      hidden = true,
      description = "The same as --ssh-file.")
  private final List<Path> parallelFiles = new ArrayList<>();

  @Option(
      names = {"-M", "--controlmaster"},
      hidden = true,
      description = "Has no effect, because each host has only one connection anyway.")
  boolean sharesConnections;

  private @Nullable SshSettings settings;

  @Override
  public String name() {
    return "ssh";
  }

  /** Returns whether hosts were given, which chooses this backend. */
  public boolean hasHosts() {
    return lists.size() + parallelLists.size() + files.size() + parallelFiles.size() > 0;
  }

  @Override
  public void refuseIfGiven() {
    require(!hasHosts(), "--ssh already says where the workers run: leave --on out.");
    require(
        setup == null && remoteDir == null && maxWait == null,
        "--setup, --remote-dir and --ssh-wait are for SSH hosts: add --ssh HOSTS.");
  }

  @Override
  public void check(WorkOptions work, ParallelismOptions parallelism, Map<String, String> env) {
    require(hasHosts(), "Which hosts? Give --ssh HOSTS, as in --ssh lab1,lab2.");
    work.checkWords();
    List<String> all = new ArrayList<>(lists);
    all.addAll(parallelLists);
    files.forEach(file -> all.add(read(file)));
    parallelFiles.forEach(file -> all.add(read(file)));
    settings =
        new SshSettings(
            SshHost.parseAll(all),
            Objects.requireNonNullElse(remoteDir, ""),
            Objects.requireNonNullElse(setup, ""),
            Objects.requireNonNullElse(maxWait, SshSettings.DEFAULT_MAX_WAIT),
            parallelism.total(),
            parallelism.perHost(),
            /* fixedConcurrency= */ !work.mayShare(),
            parallelism.backoffLimit());
  }

  private static String read(Path file) {
    try {
      return YamlDocuments.text(Files.readAllBytes(file))
          .orElseThrow(
              () -> GleanerException.configuration(file + " is not in UTF-8. Save it as UTF-8."));
    } catch (IOException e) {
      throw FileErrors.opening(file, e);
    }
  }

  @Override
  public boolean parallelismCountsItems() {
    return true;
  }

  @Override
  public WorkerBackend create(
      JobDescription job, SlotPlan plan, int backoffLimit, CommonOptions common) {
    Map<String, String> env = common.context.env();
    List<String> launch = new ArrayList<>(WorkerProgram.portableOptions(env));
    launch.add(WorkerProgram.MAIN_CLASS);
    int minJava =
        job.handler().classpath() == null
            ? WorkerSoftware.GLEANER_MIN_JAVA
            : Runtime.version().feature();
    WorkerSoftware software =
        new WorkerSoftware(
            List.of(WorkerProgram.jar(env)),
            launch,
            minJava,
            open -> WorkerProgram.ofDistribution(env));
    return new SshBackend(job, Objects.requireNonNull(settings), software, env);
  }
}
