package io.gleaner.ledger.redis;

import io.gleaner.failure.GleanerException;
import java.lang.module.ModuleDescriptor.Version;
import java.util.Map;
import java.util.Objects;

/**
 * The properties of a Redis server on which durability depends.
 *
 * @param fsync the appendfsync setting; empty if this user may not read the configuration
 * @param pausesFsync the no-appendfsync-on-rewrite setting
 * @param maxMemory the memory limit in bytes, or 0 for no limit
 * @param replicas the number of replicas that are online
 */
record ServerFacts(
    String runId,
    String version,
    boolean appendOnly,
    String fsync,
    boolean pausesFsync,
    long maxMemory,
    String evictionPolicy,
    int replicas,
    boolean isCluster) {
  /**
   * Reads the facts from the replies to INFO and CONFIG GET; {@code config} may be empty. Throws a
   * transient error if the server is a replica or is still loading its data. While loading, Redis
   * reports that it has no append-only file even if it has one.
   */
  static ServerFacts of(Map<String, String> info, Map<String, String> config) {
    if (Objects.equals(info.get("loading"), "1")) {
      throw GleanerException.unreachable(
          "this Redis is still loading its data and cannot be used yet", null);
    }
    if (Objects.equals(info.get("role"), "slave")) {
      throw GleanerException.unreachable(
          "this Redis is a replica and does not accept writes. Unless a failover is in"
              + " progress, give the address of its primary, a comma-separated list of all"
              + " nodes, or the address of its sentinels (redis-sentinel://)",
          null);
    }
    String runId = info.get("run_id");
    if (runId == null) {
      throw GleanerException.configuration(
          "this Redis cannot keep a ledger: it does not report its run_id (INFO server),"
              + " so Gleaner cannot detect when it restarts");
    }
    return new ServerFacts(
        runId,
        info.getOrDefault("redis_version", "0"),
        Objects.equals(info.get("aof_enabled"), "1"),
        config.getOrDefault("appendfsync", ""),
        Objects.equals(config.get("no-appendfsync-on-rewrite"), "yes"),
        Long.parseLong(info.getOrDefault("maxmemory", "0")),
        info.getOrDefault("maxmemory_policy", "noeviction"),
        Replicas.countOnline(info),
        Objects.equals(info.get("cluster_enabled"), "1"));
  }

  boolean atLeast(String oldest) {
    Version found = Version.parse("0" + version.replaceFirst("[^0-9.].*", ""));
    return found.compareTo(Version.parse(oldest)) >= 0;
  }
}
