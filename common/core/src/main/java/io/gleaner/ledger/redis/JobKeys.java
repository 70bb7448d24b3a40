package io.gleaner.ledger.redis;

import io.gleaner.failure.GleanerException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the names of a Job's Redis keys. They all have the hash tag {JOB}, so that they are in the
 * same slot of a Redis Cluster.
 */
final class JobKeys {
  private static final String SCRIPT_KEYS =
      "job done leases histories dead republish workers grants results tombstone backups loose found heads cancelling cancelled streams pieces refunds hosts placements offers backlog ready taken sizes firsts largest waiters";

  private final String prefix;
  private final boolean isKeyspace;
  private final byte[][] ofScripts;

  JobKeys(String job) {
    if (job.isEmpty() || job.indexOf('{') >= 0 || job.indexOf('}') >= 0) {
      throw GleanerException.configuration(
          "a Job's name must not be empty or contain { or }: \"" + job + "\"");
    }
    isKeyspace = job.contains(":") && !job.equals(JobIndex.KEYSPACE);
    prefix = "gleaner:{" + job + "}:";
    ofScripts = Stream.of(SCRIPT_KEYS.split(" ")).map(this::named).toArray(byte[][]::new);
  }

  /**
   * Returns the keys that every script except the barrier receives, in the order that {@code
   * lib/keys.lua} documents.
   */
  byte[][] ofScripts() {
    return ofScripts;
  }

  /**
   * Returns the scripts to load for these keys. A {@link RedisKeyspace}, recognized by the colon in
   * its name, brings its own scripts and needs only the barrier. The connection of the {@link
   * JobIndex} also serves ledgers.
   */
  List<LuaScript> scripts() {
    return isKeyspace ? List.of(LuaScript.BARRIER) : List.of(LuaScript.values());
  }

  byte[][] ofBarrier() {
    return new byte[][] {named("barrier"), named("job")};
  }

  byte[] named(String name) {
    return (prefix + name).getBytes(StandardCharsets.UTF_8);
  }
}
