package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Timing;
import io.gleaner.benchmark.process.InstalledPrograms;
import io.gleaner.benchmark.process.Running;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The setup of a benchmark: the versions of Gleaner, the hosts, the sizes and the work folder. */
public final class Site {
  private static final int QUICK_DIVISOR = 10;
  private static final int MIN_WORKERS = 10;

  /** Times one run of a version of Gleaner. */
  interface GleanerRun {
    Timing time(Checkout checkout) throws Exception;
  }

  @Option(
      names = "--quick",
      description = "Use a tenth of the sizes and one repetition, to check that everything works.")
  private boolean quick;

  @Option(
      names = "--against",
      paramLabel = "DIR",
      description =
          "Also measure the version of Gleaner in this checkout, as a peer. Build it first with"
              + " `mvn package -DskipTests`.")
  private @Nullable Path against;

  @Option(
      names = "--ssh-hosts",
      split = ",",
      paramLabel = "HOST",
      description =
          "Two hosts for the measures on SSH, the first without Java and the second with it."
              + " To use hosts on this machine instead, run as root with --test-hosts as the first option.")
  private List<String> sshHosts = List.of();

  @Option(
      names = "--container-engines",
      split = ",",
      paramLabel = "ENGINE",
      description =
          "The engines of the measure container. Docker and Podman need the image busybox, and Apptainer needs --sif. Default: docker.")
  private List<String> containerEngines = List.of("docker");

  @Option(names = "--sif", paramLabel = "FILE", description = "BusyBox as an image for Apptainer.")
  private Path sif = Path.of("busybox.sif");

  @Option(
      names = "--kubernetes-image",
      paramLabel = "IMAGE",
      description =
          "Gleaner's worker image, for the measure kubernetes. The measure uses the cluster and namespace of KUBECONFIG.")
  private @Nullable String kubernetesImage;

  @Option(
      names = "--kubernetes-plain-image",
      defaultValue = "perl",
      paramLabel = "IMAGE",
      description =
          "An image without Gleaner and Java, for the measure kubernetes. It needs glibc, a shell and the standard tools (${DEFAULT-VALUE}).")
  private String kubernetesPlainImage = "";

  @Option(
      names = "--ssh-note",
      paramLabel = "TEXT",
      description = "A description of those hosts and their network, for the report.")
  private @Nullable String sshNote;

  @Option(
      names = "--conda-environment",
      paramLabel = "DIR",
      description =
          "A conda environment with Python and conda-pack, for the measure software. Its copies stay in ~/gleaner-bench-software on the second host.")
  private @Nullable Path condaEnvironment;

  @Option(
      names = "--snakemake-limit",
      defaultValue = "120",
      paramLabel = "SECONDS",
      description = "Stop Snakemake after this time, and report a lower bound (${DEFAULT-VALUE}).")
  private int snakemakeLimit;

  @Option(
      names = "--refresh-items",
      defaultValue = "100000",
      paramLabel = "N",
      description = "The number of items of the measure refresh (${DEFAULT-VALUE}).")
  private int refreshItems;

  @Option(
      names = "--refresh-folder",
      paramLabel = "DIR",
      description =
          "Keep the files and the Job of the measure refresh in this folder, so that the next"
              + " benchmark need not run all items again.")
  private @Nullable Path refreshFolder;

  @Option(
      names = "--python",
      defaultValue = "/usr/bin/python3",
      paramLabel = "PROGRAM",
      description = "The Python that has cloudpickle and the peers' libraries (${DEFAULT-VALUE}).")
  private String python = "";

  @Option(
      names = "--workers",
      split = ",",
      defaultValue = "100,400,1000",
      paramLabel = "N",
      description =
          "The numbers of workers of the measure workers, each at least 10 (${DEFAULT-VALUE}).")
  private List<Integer> workerCounts = List.of();

  @Option(names = "--broker", hidden = true)
  private String broker = "";

  @Option(names = "--ledger", hidden = true)
  private String ledger = "";

  @Option(names = "--server-pids", split = ",", hidden = true)
  private List<Long> serverPids = List.of();

  @Option(names = "--root", required = true, hidden = true)
  private Path root = Path.of("");

  @Option(names = "--folder", required = true, hidden = true)
  private Path folder = Path.of("");

  /** Returns true if the run only checks that every measure works. */
  public boolean quick() {
    return quick;
  }

  /** Returns this checkout, followed by the one of {@code --against} if that is given. */
  public List<Checkout> checkouts() {
    if (against == null) {
      return List.of(current());
    }
    String commit =
        InstalledPrograms.output(
            List.of("git", "-C", against.toString(), "rev-parse", "--short", "HEAD"));
    return List.of(current(), new Checkout("Gleaner " + commit, against.toAbsolutePath()));
  }

  Checkout current() {
    return new Checkout("Gleaner", root);
  }

  /** Returns a contender for each version of Gleaner. */
  Stream<Contender> gleaners(Optional<String> missing, GleanerRun run) {
    return checkouts().stream()
        .map(each -> new Contender(each.name(), missing, () -> run.time(each)));
  }

  Contender peer(String name, Optional<String> missing, Script script) {
    return new Contender(name, missing, () -> script.time(this, current()));
  }

  /** Returns the size of a workload, which is smaller in a quick run. */
  int size(int full) {
    return quick ? full / QUICK_DIVISOR : full;
  }

  List<String> containerEngines() {
    return containerEngines;
  }

  Path sif() {
    return sif.toAbsolutePath();
  }

  Optional<String> kubernetesImage() {
    return Optional.ofNullable(kubernetesImage);
  }

  String kubernetesPlainImage() {
    return kubernetesPlainImage;
  }

  List<String> sshHosts() {
    return sshHosts;
  }

  Optional<String> sshNote() {
    return Optional.ofNullable(sshNote);
  }

  Optional<Path> condaEnvironment() {
    return Optional.ofNullable(condaEnvironment).map(Path::toAbsolutePath);
  }

  Duration snakemakeLimit() {
    return Duration.ofSeconds(snakemakeLimit);
  }

  int refreshItems() {
    return Math.max(1, size(refreshItems));
  }

  Path refreshFolder() {
    return Objects.requireNonNullElse(refreshFolder, folder).toAbsolutePath();
  }

  List<Integer> workerCounts() {
    return workerCounts.stream()
        .map(count -> Math.max(MIN_WORKERS, size(count)))
        .sorted()
        .distinct()
        .toList();
  }

  /** Returns a message if the benchmark has no RabbitMQ and Redis of its own. */
  public Optional<String> missingServers() {
    return broker.isEmpty() ? Optional.of("RabbitMQ is not installed") : Optional.empty();
  }

  /** Returns a message if a peer that needs the servers cannot run. */
  Optional<String> missingPeer(String peer) {
    return Files.isDirectory(built(peer))
        ? missingServers()
        : Optional.of(peer + " has not been fetched");
  }

  String broker() {
    return broker;
  }

  String ledger() {
    return ledger;
  }

  List<Long> serverPids() {
    return serverPids;
  }

  /** Returns a folder that was built or fetched for the benchmark. */
  Path built(String name) {
    return root.resolve("testing/benchmark/target").resolve(name);
  }

  /** Returns the root of the benchmark's Java sources. */
  Path sources() {
    return root.resolve("testing/benchmark/src/main/java");
  }

  Path rig(String name) {
    return root.resolve("testing/rigs").resolve(name);
  }

  String python() {
    return python;
  }

  /** Returns the folder in which the programs run, which holds their inputs and logs. */
  Path folder() {
    return folder;
  }

  /**
   * Starts a shell command line in the work folder. In it, $GLEANER_PROGRAM is the checkout's
   * launcher, $PYTHON is a Python that imports the checkout's package, and $1 and $2 are the SSH
   * hosts.
   */
  Running start(Checkout checkout, String line, Path input) throws IOException {
    return start(checkout, line, input, /* onServers= */ false);
  }

  Running start(Checkout checkout, String line, Path input, boolean onServers) throws IOException {
    List<String> command = new ArrayList<>(List.of("sh", "-c", line, "sh"));
    command.addAll(sshHosts);
    Map<String, String> variables = new HashMap<>();
    variables.put("GLEANER_PROGRAM", checkout.program().toString());
    variables.put("PYTHON", python);
    variables.put("PYTHONPATH", checkout.pythonSources().toString());
    variables.put("XDG_STATE_HOME", folder.resolve("state").toString());
    if (onServers) {
      variables.put("GLEANER_BROKER", broker);
      variables.put("GLEANER_LEDGER", ledger);
    }
    return Running.start(command, variables, input, folder);
  }

  /** Like {@link #start}, but with the variables that name the benchmark's servers. */
  Running startOnServers(Checkout checkout, String line) throws IOException {
    return start(checkout, line, Script.NO_INPUT, /* onServers= */ true);
  }

  /** Copies a resource of this package into the work folder, and returns the copy. */
  Path resource(String name) throws IOException {
    Path file = folder.resolve(name);
    try (InputStream in = Objects.requireNonNull(Site.class.getResourceAsStream(name), name)) {
      Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
    }
    return file;
  }
}
