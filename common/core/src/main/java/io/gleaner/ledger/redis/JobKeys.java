package io.gleaner.ledger.redis;

import io.gleaner.failure.GleanerException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Builds the names of a Job's Redis keys. They all have the hash tag {JOB}, so that they are in the
 * same slot of a Redis Cluster.
 */
final class JobKeys {
  private static final List<String> SCRIPT_KEYS =
      List.of(
          "job done leases histories dead republish workers grants results tombstone backups loose found heads cancelling cancelled streams pieces refunds hosts placements offers backlog ready taken sizes firsts largest waiters list schedule"
              .split(" "));

  private final String prefix;
  private final byte[][] ofScripts;

  JobKeys(String job) {
    if (job.isEmpty() || job.indexOf('{') >= 0 || job.indexOf('}') >= 0) {
      throw GleanerException.configuration(
          "a Job's name must not be empty or contain { or }: \"" + job + "\"");
    }
    prefix = "gleaner:{" + job + "}:";
    ofScripts = new byte[SCRIPT_KEYS.size()][];
    Arrays.setAll(ofScripts, i -> named(SCRIPT_KEYS.get(i)));
  }

  /**
   * Returns the keys that every script except the barrier receives, in the order that {@code
   * lib/keys.lua} documents.
   */
  byte[][] ofScripts() {
    return ofScripts;
  }

  byte[][] ofBarrier() {
    return new byte[][] {named("barrier"), named("job")};
  }

  byte[] named(String name) {
    return name(name).getBytes(StandardCharsets.UTF_8);
  }

  String name(String name) {
    return prefix + name;
  }
}
