package io.gleaner.ledger.redis;

import io.gleaner.failure.Finding;
import io.gleaner.item.Bytes;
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

  static CompletableFuture<List<Finding>> of(
      Connection connection, DurabilityPolicy policy, InstantSource clock) {
    CompletableFuture<Map<String, String>> info = connection.info();
    CompletableFuture<Map<String, String>> config = connection.config();
    CompletableFuture<List<byte[]>> time = connection.command(redis -> redis.time());
    return CompletableFuture.allOf(info, config, time)
        .thenCompose(done -> RequiredCommands.checkScripts(connection))
        .thenCompose(
            done ->
                RequiredCommands.checkBarrier(
                    connection, ServerFacts.of(info.join(), config.join()), policy))
        .thenApply(
            done -> {
              ServerFacts facts = ServerFacts.of(info.join(), config.join());
              List<Finding> found = new ArrayList<>(Durability.problems(facts, policy));
              found.addAll(state(info.join()));
              long seconds = Long.parseLong(Bytes.wrap(time.join().get(0)).text());
              found.addAll(clock(seconds - clock.instant().getEpochSecond()));
              return found;
            });
  }

  /**
   * Returns the problems that INFO shows in the server's current state: nearly full memory, or an
   * append-only file that cannot be written.
   */
  static List<Finding> state(Map<String, String> info) {
    List<Finding> found = new ArrayList<>();
    long maxMemory = Long.parseLong(info.getOrDefault("maxmemory", "0"));
    long used = Long.parseLong(info.getOrDefault("used_memory", "0"));
    if (maxMemory > 0 && used > NEARLY_FULL * maxMemory) {
      found.add(
          new Finding(
              "%s of the %s bytes of its maxmemory are used; Jobs stall when it is full"
                  .formatted(used, maxMemory),
              Durability.setting("maxmemory " + 2 * Math.max(maxMemory, used))));
    }
    if (!info.getOrDefault("aof_last_write_status", "ok").equals("ok")) {
      found.add(
          new Finding(
              "it cannot write its append-only file, and refuses all writes until it can",
              "free some space on its disk (CONFIG GET dir shows the directory)"));
    }
    return found;
  }

  /**
   * Returns a finding if the Redis clock differs too much from the local one. {@code ahead} is the
   * Redis time minus the local time, in seconds.
   */
  static List<Finding> clock(long ahead) {
    return Math.abs(ahead) <= MAX_CLOCK_SKEW.toSeconds()
        ? List.of()
        : List.of(
            new Finding(
                "its clock is %s s %s this machine's, so times and schedules are wrong"
                    .formatted(Math.abs(ahead), ahead > 0 ? "ahead of" : "behind"),
                "timedatectl set-ntp true, on the machine whose clock is wrong"));
  }
}
