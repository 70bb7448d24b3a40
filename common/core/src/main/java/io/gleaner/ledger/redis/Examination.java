package io.gleaner.ledger.redis;

import io.gleaner.failure.Finding;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.WriteConditions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Checks a Redis server for {@code gleaner doctor}, and reports all its problems instead of only
 * the first.
 */
final class Examination {
  /**
   * The tolerated difference between the Redis clock and the local one. It matters because
   * timestamps of results and of applied objects are compared with each other.
   */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(10);

  private static final double NEARLY_FULL = 0.9;

  /** The keys of no Job. In a cluster they lead to a primary, as a Job's keys do. */
  private static final JobKeys KEYS = new JobKeys("doctor");

  /** Examines the node on a connection. Fails with MOVED if a Job would use another node. */
  static CompletableFuture<List<Finding>> of(
      Connection connection, DurabilityPolicy policy, InstantSource clock) {
    CompletableFuture<Map<String, String>> info = connection.info();
    CompletableFuture<Map<String, String>> config = connection.config();
    CompletableFuture<List<byte[]>> time = connection.command(redis -> redis.time());
    CompletableFuture<WriteConditions> state = ServerStates.read(connection, policy);
    return connection
        .checkHolds(KEYS.named("job"))
        .thenCompose(here -> CompletableFuture.allOf(info, config, time, state))
        .thenCompose(done -> RequiredCommands.checkScripts(connection))
        .thenCompose(done ->
            RequiredCommands.checkBarrier(
                connection, ServerFacts.of(info.join(), config.join()), policy))
        .thenApply(done -> {
          ServerFacts facts = ServerFacts.of(info.join(), config.join());
          List<Finding> found = new ArrayList<>(Durability.problems(facts, policy));
          if (!ServerStates.canEvict(info.join())) {
            found.addAll(memory(state.join()));
          }
          found.addAll(disk(state.join()));
          found.addAll(replicas(state.join(), policy.wanted(facts.replicas())));
          long seconds = Long.parseLong(Bytes.wrap(time.join().get(0)).text());
          found.addAll(clock(seconds - clock.instant().getEpochSecond()));
          return found;
        });
  }

  static List<Finding> memory(WriteConditions state) {
    long used = state.usedBytes();
    long max = state.maxBytes();
    if (max == 0 || used <= NEARLY_FULL * max) {
      return List.of();
    }
    String usage = "%s of the %s bytes of its maxmemory are used".formatted(used, max);
    String remedy = Durability.setting("maxmemory " + 2 * Math.max(max, used));
    return List.of(
        state.isOverMemoryLimit()
            ? new Finding(usage + ", so it refuses writes", remedy)
            : Finding.caution(usage + "; Jobs wait when it is full", remedy));
  }

  static List<Finding> disk(WriteConditions state) {
    return state.diskError().isEmpty()
        ? List.of()
        : List.of(
            new Finding(
                state.diskError() + ", and refuses all writes until it can",
                "free some space on its disk (CONFIG GET dir shows the directory)"));
  }

  private static List<Finding> replicas(WriteConditions state, int wantedByBarrier) {
    if (!state.lacksReplicas()) {
      return List.of();
    }
    String online = "it has %s in sync, but ".formatted(Replicas.inWords(state.replicasOnline()));
    return List.of(
        state.replicasWanted() > wantedByBarrier
            ? new Finding(
                online + "refuses writes until it has its min-replicas-to-write",
                "start the missing replicas, or "
                    + Durability.setting("min-replicas-to-write " + state.replicasOnline()))
            : new Finding(
                online + "Jobs wait until each write has reached " + wantedByBarrier,
                "start the missing replicas, or choose another durability in the ledger's URI"
                    + " (docs/guides/servers.md)"));
  }

  /**
   * Returns a finding if the Redis clock differs too much from the local one. {@code ahead} is the
   * Redis time minus the local time, in seconds.
   */
  static List<Finding> clock(long ahead) {
    return Math.abs(ahead) <= MAX_CLOCK_SKEW.toSeconds()
        ? List.of()
        : List.of(
            Finding.caution(
                "its clock is %s s %s this machine's, so times and schedules are wrong"
                    .formatted(Math.abs(ahead), ahead > 0 ? "ahead of" : "behind"),
                "timedatectl set-ntp true, on the machine whose clock is wrong"));
  }
}
