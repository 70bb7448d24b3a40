package io.gleaner.ledger.redis;

import io.gleaner.ledger.WriteConditions;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a {@link WriteConditions} from INFO, which Redis answers even while it refuses writes. */
final class ServerStates {
  /** INFO has this field only if min-replicas-to-write is set, but does not show that setting. */
  private static final String GOOD_REPLICAS = "min_slaves_good_slaves";

  private static final String MIN_REPLICAS = "min-replicas-to-write";

  /**
   * A request counts towards maxmemory while Redis reads it, so large ones are refused this far
   * below the limit.
   */
  private static final long REQUEST_BYTES = 2L << 20;

  /** Limits that margin to a twentieth of a small maxmemory. */
  private static final int MARGIN_DIVISOR = 20;

  private static final Pattern EXPIRING_KEYS = Pattern.compile("^keys=\\d+,expires=[1-9]");

  private static final Pattern ERROR_COUNT = Pattern.compile("count=(\\d+)");

  private ServerStates() {}

  /** Asks the server. A further command is sent only if INFO leaves a problem in doubt. */
  static CompletableFuture<WriteConditions> read(Connection connection, DurabilityPolicy policy) {
    return connection
        .info()
        .thenCompose(info ->
            minReplicas(connection, info)
                .thenCombine(
                    diskError(connection, info), (min, disk) -> of(info, policy, min, disk)));
  }

  /** Reads min-replicas-to-write, which counts as 1 if it is set but may not be read. */
  private static CompletableFuture<Integer> minReplicas(
      Connection connection, Map<String, String> info) {
    return info.containsKey(GOOD_REPLICAS)
        ? connection
            .config(MIN_REPLICAS)
            .thenApply(config -> Integer.parseInt(config.getOrDefault(MIN_REPLICAS, "1")))
        : CompletableFuture.completedFuture(0);
  }

  private static CompletableFuture<String> diskError(
      Connection connection, Map<String, String> info) {
    if (Objects.equals(info.get("aof_last_write_status"), "err")) {
      return CompletableFuture.completedFuture("it cannot write its append-only file");
    }
    if (!Objects.equals(info.get("rdb_last_bgsave_status"), "err")) {
      return CompletableFuture.completedFuture("");
    }
    // A failed snapshot stops writes only under settings that INFO does not show. Redis then
    // refuses PING too.
    return connection
        .command(redis -> redis.ping())
        .handle(
            (pong, error) -> RedisErrors.isDiskError(error) ? "it cannot save its snapshot" : "");
  }

  static WriteConditions of(
      Map<String, String> info, DurabilityPolicy policy, int minReplicas, String diskError) {
    long max = number(info, "maxmemory");
    long used = number(info, "used_memory") - number(info, "mem_not_counted_for_evict");
    long margin = Math.min(REQUEST_BYTES, max / MARGIN_DIVISOR);
    int good = (int) number(info, GOOD_REPLICAS);
    boolean refusesWrites = good < minReplicas;
    int forBarrier = policy.wanted(Replicas.countOnline(info));
    int responsive = Replicas.countResponsive(info);
    return new WriteConditions(
        max > 0 && used > max - margin && !canEvict(info),
        used,
        max,
        diskError,
        Math.max(forBarrier, minReplicas),
        refusesWrites ? good : responsive,
        refusedForMemory(info));
  }

  private static long refusedForMemory(Map<String, String> info) {
    Matcher count = ERROR_COUNT.matcher(info.getOrDefault("errorstat_OOM", ""));
    return count.lookingAt() ? Long.parseLong(count.group(1)) : 0;
  }

  /** Returns true if Redis makes room by evicting keys that expire, as those of a cache do. */
  static boolean canEvict(Map<String, String> info) {
    return info.getOrDefault("maxmemory_policy", "").startsWith("volatile")
        && info.values().stream().anyMatch(value -> EXPIRING_KEYS.matcher(value).find());
  }

  private static long number(Map<String, String> info, String field) {
    return Long.parseLong(info.getOrDefault(field, "0"));
  }
}
