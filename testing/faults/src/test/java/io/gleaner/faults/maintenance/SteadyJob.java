package io.gleaner.faults.maintenance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** A Job of the assembled program that gets up to 40 new items a second until it is finished. */
final class SteadyJob implements AutoCloseable {
  private static final long ITEM_INTERVAL_MILLIS = 25;
  private static final long MAX_BACKLOG_BYTES = 1_000;

  private final Path folder;
  private final Map<String, String> servers;
  private final Map<String, Process> processes = new LinkedHashMap<>();
  private final ScheduledExecutorService producer = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger items = new AtomicInteger();
  private final PrintStream input;
  private long inputBytes;

  private SteadyJob(Path folder, Map<String, String> servers, String coordinator)
      throws IOException {
    this.folder = folder;
    this.servers = servers;
    input = new PrintStream(start("coordinator", coordinator).getOutputStream(), true, UTF_8);
    var _ =
        producer.scheduleWithFixedDelay(
            this::produce, 0, ITEM_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Adds an item unless the Job is far behind. A result is as long as its item. */
  private void produce() {
    if (inputBytes - folder.resolve("coordinator.out").toFile().length() < MAX_BACKLOG_BYTES) {
      String line = items.incrementAndGet() + "\n";
      inputBytes += line.length();
      input.print(line);
    }
  }

  /** Starts {@code gleaner fill} and two workers, with the variables that name the servers. */
  static SteadyJob inParts(Path folder, String name, Map<String, String> servers)
      throws IOException {
    SteadyJob job = new SteadyJob(folder, servers, "fill --follow --lease 6s --job " + name);
    for (String worker : List.of("first", "second")) {
      job.start(worker, "worker -c 2 --job " + name + " -- echo {}");
    }
    return job;
  }

  /** Starts {@code gleaner run}, which starts its own workers. */
  static SteadyJob asRun(Path folder, String name, Map<String, String> servers) throws IOException {
    return new SteadyJob(folder, servers, "run -p 2 --lease 6s --job " + name + " -- echo {}");
  }

  private Process start(String name, String arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(arguments.split(" ", -1)));
    command.add(0, Path.of(System.getProperty("gleaner.program")).toAbsolutePath().toString());
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectOutput(folder.resolve(name + ".out").toFile())
            .redirectError(folder.resolve(name + ".err").toFile());
    builder.environment().keySet().removeIf(variable -> variable.startsWith("GLEANER_"));
    builder.environment().put("XDG_STATE_HOME", folder.resolve("state").toString());
    builder.environment().putAll(servers);
    Process process = builder.start();
    processes.put(name, process);
    return process;
  }

  /** Waits for the result of an item that does not exist yet. No process may end meanwhile. */
  void awaitProgress() {
    String next = Integer.toString(items.get() + 1);
    RedisNodes.await(
        "item " + next + " has a result",
        () -> {
          processes.forEach((name, process) ->
              assertThat(process.isAlive()).as("%s runs: %s", name, messages(name)).isTrue());
          return lines("coordinator.out").contains(next);
        });
  }

  /** Ends the input, and asserts that all processes exit 0 and that each item has one result. */
  void finish() throws InterruptedException {
    producer.shutdown();
    assertThat(producer.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    input.close();
    for (Map.Entry<String, Process> each : processes.entrySet()) {
      boolean ended = each.getValue().waitFor(RedisNodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(ended && each.getValue().exitValue() == 0)
          .as("%s exits 0: %s", each.getKey(), messages(each.getKey()))
          .isTrue();
    }
    assertThat(lines("coordinator.out").stream().map(Integer::valueOf).sorted().toList())
        .isEqualTo(IntStream.rangeClosed(1, items.get()).boxed().toList());
    // The coordinator's audit would repair the loss of an acknowledged item.
    assertThat(messages("coordinator")).doesNotContain("published again");
  }

  String messages(String name) {
    return String.join("\n", lines(name + ".err"));
  }

  private List<String> lines(String file) {
    try {
      return Files.readAllLines(folder.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    producer.shutdownNow();
    for (Process process : processes.values()) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().onExit().join();
    }
  }
}
