package io.gleaner.ledger.redis;

import io.gleaner.failure.GleanerException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** The names of a Job's keys, all with the hash tag {JOB}: they lie in one slot of a cluster. */
final class JobKeys {
  private static final String OF_SCRIPTS =
      "job done leases histories dead republish workers grants results tombstone backups loose found heads";

  private final String prefix;
  private final boolean space;
  private final byte[][] ofScripts;

  JobKeys(String job) {
    if (job.isEmpty() || job.indexOf('{') >= 0 || job.indexOf('}') >= 0) {
      throw GleanerException.configuration(
          "a Job's name must not be empty or contain { or }: \"" + job + "\"");
    }
    space = job.contains(":");
    prefix = "gleaner:{" + job + "}:";
    ofScripts = Stream.of(OF_SCRIPTS.split(" ")).map(this::named).toArray(byte[][]::new);
  }

  /** The keys of every script but the barrier's, in the order that the prelude documents. */
  byte[][] ofScripts() {
    return ofScripts;
  }

  /** What is run on them. A {@link RedisKeyspace} has a colon in its name, and its own scripts. */
  List<LuaScript> scripts() {
    return space ? List.of(LuaScript.BARRIER) : List.of(LuaScript.values());
  }

  byte[][] ofBarrier() {
    return new byte[][] {named("barrier"), named("job")};
  }

  byte[] named(String name) {
    return (prefix + name).getBytes(StandardCharsets.UTF_8);
  }
}
