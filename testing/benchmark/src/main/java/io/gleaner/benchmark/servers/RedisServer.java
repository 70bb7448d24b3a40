package io.gleaner.benchmark.servers;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;

/** The counters of a Redis server and of the Jobs in it. */
public final class RedisServer implements AutoCloseable {
  private final RedisClient client;
  private final RedisCommands<String, String> redis;

  public RedisServer(String uri) {
    client = RedisClient.create(uri);
    redis = client.connect().sync();
  }

  /** Returns how many of a Job's items the broker has confirmed. */
  public long published(String job) {
    return field(job, "mark");
  }

  public long done(String job) {
    return field(job, "doneCount");
  }

  public long workers(String job) {
    return redis.hlen("gleaner:{" + job + "}:workers");
  }

  /** Returns the CPU time that the server has used since it started. */
  public double cpuSeconds() {
    return info("cpu", "used_cpu_user") + info("cpu", "used_cpu_sys");
  }

  /** Returns how many commands the server has run, including those of scripts. */
  public double commands() {
    return info("stats", "total_commands_processed");
  }

  private long field(String job, String name) {
    String value = redis.hget("gleaner:{" + job + "}:job", name);
    return value == null ? 0 : Long.parseLong(value);
  }

  private double info(String section, String name) {
    return redis
        .info(section)
        .lines()
        .filter(line -> line.startsWith(name + ":"))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    client.shutdown();
  }
}
