package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.CpuTime;
import io.gleaner.benchmark.process.InstalledPrograms;
import io.gleaner.benchmark.process.ProcStat;
import io.gleaner.benchmark.process.Running;
import io.gleaner.benchmark.watch.AmqpQueue;
import io.gleaner.benchmark.watch.QueueWatch;
import io.gleaner.benchmark.watch.RedisServer;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where the races are held: servers, programs, and how much is measured. */
public final class Site {
  private static final int ITEM_BYTES = 64;
  private static final int QUICKER = 10;
  private static final String PROGRAM = "packaging/distribution/target/gleaner/bin/gleaner";

  @Option(
      names = "--quick",
      description = "A tenth of the sizes, once, to see in a few minutes that every measure works.")
  private boolean quick;

  @Option(
      names = "--largest",
      defaultValue = "10000000",
      paramLabel = "ITEMS",
      description =
          "The most items of the curve over their number (${DEFAULT-VALUE}). 100000000 takes some"
              + " ten minutes more, 20 GB of disk and 6 GB of memory; so many run once.")
  private int largest;

  @Option(
      names = "--against",
      paramLabel = "DIR",
      description =
          "A checkout of another version, built by `mvn package -DskipTests -P!strict`: measured beside this"
              + " one over the time that items take, and with stream handlers.")
  private @Nullable Path against;

  @Option(
      names = "--ssh-hosts",
      split = ",",
      paramLabel = "HOST",
      description = "Two hosts for the measure ssh, the first without Java and the second with it.")
  private List<String> sshHosts = List.of();

  @Option(
      names = "--ssh-note",
      paramLabel = "TEXT",
      description = "A description of those hosts and their network, for the report.")
  private @Nullable String sshNote;

  @Option(
      names = "--dask-limit",
      defaultValue = "300",
      paramLabel = "SECONDS",
      description = "Stop Dask after this time, and report a lower bound (${DEFAULT-VALUE}).")
  private int daskLimit;

  @Option(
      names = "--python",
      defaultValue = "/usr/bin/python3",
      paramLabel = "PROGRAM",
      description = "The Python that has cloudpickle and the peers' libraries (${DEFAULT-VALUE}).")
  private String python = "";

  @Option(names = "--root", required = true, hidden = true)
  private Path root = Path.of("");

  @Option(names = "--folder", required = true, hidden = true)
  private Path folder = Path.of("");

  @Option(names = "--broker", required = true, hidden = true)
  private String broker = "";

  @Option(names = "--ledger", required = true, hidden = true)
  private String ledger = "";

  @Option(names = "--broker-pid", required = true, hidden = true)
  private long brokerPid;

  @Option(names = "--ledger-pid", required = true, hidden = true)
  private long ledgerPid;

  /** Whether it is only to be seen that all works. */
  public boolean quick() {
    return quick;
  }

  /** So many; a part of them in a quick run. */
  int some(int full) {
    return quick ? full / QUICKER : full;
  }

  /** The most items of the curve over their number. */
  int largest() {
    return some(largest);
  }

  /** Returns the hosts that were given for the measure of SSH. */
  List<String> sshHosts() {
    return sshHosts;
  }

  Optional<String> sshNote() {
    return Optional.ofNullable(sshNote);
  }

  Duration daskLimit() {
    return Duration.ofSeconds(daskLimit);
  }

  /** Returns the folder that contains Gleaner's Python package. */
  Path pythonSources() {
    return root.resolve("python/src");
  }

  /** The server processes: RabbitMQ's and Redis'. */
  public List<Long> servers() {
    return List.of(brokerPid, ledgerPid);
  }

  /** The Gleaner that is measured. */
  public Path gleaner() {
    return root.resolve(PROGRAM);
  }

  /** Its jars. */
  Path libraries() {
    return gleaner().resolveSibling("../lib");
  }

  /** Another version, if one is compared. */
  public Optional<Path> before() {
    return Optional.ofNullable(against).map(each -> each.toAbsolutePath().resolve(PROGRAM));
  }

  /** The commit of the other version, for the report. */
  String commitBefore() {
    return InstalledPrograms.output(
        List.of("git", "-C", String.valueOf(against), "rev-parse", "--short", "HEAD"));
  }

  /** This module's classes: handlers, and programs that only connect. */
  Path classes() {
    return built("classes");
  }

  /** The options of a worker with a Java handler of this module's. */
  List<String> java(String handler, String... more) {
    String name = "io.gleaner.benchmark.handler." + handler;
    List<String> options = List.of("--handler-classpath", classes().toString(), "--handler", name);
    return Stream.concat(options.stream(), Stream.of(more)).toList();
  }

  /** A folder of this module's that was built or fetched. */
  Path built(String name) {
    return root.resolve("testing/benchmark/target").resolve(name);
  }

  /** RabbitMQ's URI. */
  String broker() {
    return broker;
  }

  /** The Python that Celery and the client of Redis are installed for. */
  String python() {
    return python;
  }

  /** For inputs and logs. */
  Path folder() {
    return folder;
  }

  /** Processor time of the servers and these programs, with all that descends from them. */
  CpuTime cpu(Collection<Running> clients) {
    return new CpuTime(
        ProcStat.cpuSeconds(brokerPid),
        ProcStat.cpuSeconds(ledgerPid),
        clients.stream().mapToDouble(each -> ProcStat.cpuSecondsOfTree(each.pid())).sum());
  }

  /** RabbitMQ's resident memory. */
  double brokerMegabytes() {
    return ProcStat.residentMegabytesOfTree(brokerPid);
  }

  /** Redis' resident memory. */
  double ledgerMegabytes() {
    return ProcStat.residentMegabytesOfTree(ledgerPid);
  }

  /** Watches queues. */
  QueueWatch progress() {
    return new QueueWatch(this::cpu);
  }

  /** Looks at a queue of the broker's. */
  AmqpQueue queue(String name) throws Exception {
    return new AmqpQueue(broker, name);
  }

  /** Looks at Redis. */
  RedisServer redis() {
    return new RedisServer(ledger);
  }

  /** Starts a program without input. */
  Running start(String log, List<String> command) {
    return start(log, command, Map.of(), Path.of("/dev/null"));
  }

  /** Starts a program that finds the servers in its environment. */
  Running start(String log, List<String> command, Map<String, String> environment, Path input) {
    Map<String, String> all = new HashMap<>(environment);
    all.put("GLEANER_BROKER", broker);
    all.put("GLEANER_LEDGER", ledger);
    all.put("XDG_STATE_HOME", folder.resolve("state").toString());
    all.put("NODE_PATH", built("bullmq/node_modules").toString());
    return Running.start(command, all, input, folder, log + ".log");
  }

  /** Starts a program and waits for its end. */
  void complete(String log, List<String> command) throws InterruptedException {
    try (Running program = start(log, command)) {
      program.await();
    }
  }

  /** A file of so many lines of 64 bytes. */
  Path lines(int count) throws IOException {
    return numbers(count, ITEM_BYTES);
  }

  /** A file with so many numbers, a line each. */
  Path numbers(int count) throws IOException {
    return numbers(count, 0);
  }

  private Path numbers(int count, int width) throws IOException {
    Path file = folder.resolve("numbers-" + count + "-" + width);
    if (!Files.exists(file)) {
      String zeros = "0".repeat(width);
      try (BufferedWriter out = Files.newBufferedWriter(file)) {
        for (int i = 0; i < count; i++) {
          String digits = Integer.toString(i);
          out.append(zeros, Math.min(width, digits.length()), width).append(digits).append('\n');
        }
      }
    }
    return file;
  }

  /** A file of so many equal lines. */
  Path lines(int count, String line) throws IOException {
    return Files.writeString(folder.resolve("equal"), (line + "\n").repeat(count));
  }

  /** A file of this package's, as one that programs can read. */
  Path resource(String name) throws IOException {
    Path file = folder.resolve(name);
    try (InputStream in = Objects.requireNonNull(Site.class.getResourceAsStream(name), name)) {
      Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
    }
    return file;
  }
}
