package io.gleaner.faults.history;

import io.gleaner.faults.evidence.LedgerReader;
import io.gleaner.simulation.history.results.ResultDriver;
import io.gleaner.simulation.history.results.Setup;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Plays a history with the assembled program, on a given broker and a Redis of its own. */
final class ProgramResultDriver implements ResultDriver, AutoCloseable {
  private static final String SCRIPT =
      """
      echo "$1" >>ended
      if grep -qx "$1" failing; then exit 9; fi
      printf 'result-%%s' "$1"
      head -c %s /dev/zero | tr '\\0' x
      echo
      """;

  private final String job = "history-" + UUID.randomUUID();
  private final String broker;
  private final Path folder;
  private final RestorableRedis redis;

  ProgramResultDriver(Setup setup, String broker, Path folder) throws IOException {
    this.broker = broker;
    this.folder = folder;
    Files.writeString(folder.resolve("item.sh"), SCRIPT.formatted(setup.padding()));
    redis = new RestorableRedis(folder);
  }

  @Override
  public String job() {
    return job;
  }

  @Override
  public Command start(List<String> arguments, Map<String, String> variables) throws IOException {
    Map<String, String> all = new HashMap<>(variables);
    all.put("GLEANER_BROKER", broker);
    all.put("GLEANER_LEDGER", redis.uri());
    return new ProgramCommand(arguments, all, folder, redis, this::isAllCollected);
  }

  private boolean isAllCollected() {
    return LedgerReader.isAllCollected(URI.create(redis.uri()).getPort(), "", job);
  }

  @Override
  public List<Integer> work(int count, Set<Integer> failing) throws IOException {
    Files.write(folder.resolve("failing"), failing.stream().map(String::valueOf).toList());
    Path ended = Files.writeString(folder.resolve("ended"), "");
    Outcome worker =
        runElsewhere(
            "worker", "--job", job, "-c1", "--max-items=" + count, "--", "sh", "item.sh", "{}");
    List<Integer> items = Files.readAllLines(ended).stream().map(Integer::valueOf).toList();
    if (items.size() != count) {
      throw new AssertionError("the worker has run %s: %s".formatted(items, worker));
    }
    return items;
  }

  @Override
  public void snapshot() throws IOException {
    redis.snapshot();
  }

  @Override
  public void rollBack() throws IOException {
    redis.rollBack();
  }

  /** Runs a command on a third machine. */
  private Outcome runElsewhere(String... arguments) throws IOException {
    String home = folder.resolve("state-elsewhere").toString();
    return start(List.of(arguments), Map.of("XDG_STATE_HOME", home)).await();
  }

  /** Deletes the Job's queue from the broker, and stops Redis. */
  @Override
  public void close() throws IOException {
    try (redis) {
      runElsewhere("delete", job, "--force");
    }
  }
}
