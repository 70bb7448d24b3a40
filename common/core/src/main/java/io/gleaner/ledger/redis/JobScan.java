package io.gleaner.ledger.redis;

import io.gleaner.endpoint.Authority.Host;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.notation.JobName;
import io.lettuce.core.KeyScanCursor;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanCursor;
import io.lettuce.core.cluster.models.partitions.ClusterPartitionParser;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds all Jobs in a Redis database, or on all primaries of a cluster. It changes nothing. */
final class JobScan {
  private static final Pattern JOB_KEY = Pattern.compile("gleaner:\\{([^{}]+)}:job");
  private static final int KEYS_PER_CALL = 1_000;

  private final NodeFinder nodes;
  private final List<CompletableFuture<Connection>> opened = new CopyOnWriteArrayList<>();

  private JobScan(NodeFinder nodes) {
    this.nodes = nodes;
  }

  /** Returns the Jobs whose keys the user may read, and closes the connections that it has used. */
  static JobListing run(NodeFinder nodes) {
    JobScan scan = new JobScan(nodes);
    try {
      return scan.scanPrimaries();
    } finally {
      scan.opened.forEach(connection -> {
        var _ = connection.thenAccept(Connection::close);
      });
    }
  }

  private JobListing scanPrimaries() {
    SortedMap<String, ListedJob> jobs = new TreeMap<>();
    int calls = 0;
    for (Host node : primaries()) {
      Connection connection = await(open(node), node);
      ScanArgs wanted = ScanArgs.Builder.matches("gleaner:{*}:job").limit(KEYS_PER_CALL);
      ScanCursor cursor = ScanCursor.INITIAL;
      while (!cursor.isFinished()) {
        ScanCursor from = cursor;
        KeyScanCursor<byte[]> page =
            await(needing("+scan", connection.command(redis -> redis.scan(from, wanted))), node);
        read(connection, page.getKeys())
            .forEach((name, job) -> await(job, node).ifPresent(found -> jobs.put(name, found)));
        cursor = page;
        calls++;
      }
    }
    return new JobListing(jobs, calls);
  }

  private List<Host> primaries() {
    Map.Entry<Host, Map<String, String>> entry = entryNode();
    Host node = entry.getKey();
    if (!Objects.equals(entry.getValue().get("cluster_enabled"), "1")) {
      return List.of(node);
    }
    String table =
        await(
            needing(
                "+cluster|nodes",
                open(node).thenCompose(it -> it.command(redis -> redis.clusterNodes()))),
            node);
    return ClusterPartitionParser.parse(table).stream()
        .filter(each -> !each.hasNoSlots())
        .map(each ->
            each.is(RedisClusterNode.NodeFlag.MYSELF)
                ? node
                : new Host(each.getUri().getHost(), each.getUri().getPort()))
        .toList();
  }

  /** Returns the primary, or any node of a cluster, with the fields of its INFO. */
  private Map.Entry<Host, Map<String, String>> entryNode() {
    try {
      return nodes
          .follow(node ->
              open(node)
                  .thenCompose(connection -> timed(connection.info()))
                  .thenApply(info -> Map.entry(requireCurrent(node, info), info)))
          .join();
    } catch (CompletionException e) {
      throw new RedisErrors(nodes.options().toString()).translate(e);
    }
  }

  private static Host requireCurrent(Host node, Map<String, String> info) {
    GleanerException.refuseIf(
        Objects.equals(info.get("role"), "slave")
            && !Objects.equals(info.get("cluster_enabled"), "1"),
        "Redis at %s is a replica: add its primary to the ledger's URI.".formatted(node));
    return node;
  }

  /** Starts to read the Jobs of some keys, all at once. */
  private static Map<String, CompletableFuture<Optional<ListedJob>>> read(
      Connection connection, List<byte[]> keys) {
    Map<String, CompletableFuture<Optional<ListedJob>>> reads = new HashMap<>();
    for (byte[] key : keys) {
      Matcher name = JOB_KEY.matcher(Bytes.wrap(key).text());
      if (name.matches() && JobName.isValid(name.group(1))) {
        // SCAN also shows the keys of other users, and keys that only have the name of a Job's.
        reads.put(
            name.group(1),
            ListedJob.read(connection, new JobKeys(name.group(1)))
                .exceptionallyCompose(error ->
                    isRefused(error, "NOPERM") || isRefused(error, "WRONGTYPE")
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(error)));
      }
    }
    return reads;
  }

  private <T> CompletableFuture<T> needing(String permission, CompletableFuture<T> reply) {
    return reply.exceptionallyCompose(error ->
        CompletableFuture.failedFuture(
            isRefused(error, "NOPERM")
                ? GleanerException.configuration(
                    "%s does not permit this user to list Jobs: grant it %s (see docs/guides/security.md)."
                        .formatted(nodes.options(), permission),
                    error)
                : error));
  }

  private static boolean isRefused(Throwable error, String code) {
    RedisCommandExecutionException refused =
        GleanerException.behind(error, RedisCommandExecutionException.class);
    return refused != null && String.valueOf(refused.getMessage()).startsWith(code);
  }

  private CompletableFuture<Connection> open(Host node) {
    CompletableFuture<Connection> connection = nodes.open(node, nodes.options().timeout());
    opened.add(connection);
    // A timeout of the caller must not keep a late connection from being closed.
    return connection.copy();
  }

  private <T> CompletableFuture<T> timed(CompletableFuture<T> reply) {
    return reply.orTimeout(nodes.options().timeout().toMillis(), TimeUnit.MILLISECONDS);
  }

  private <T> T await(CompletableFuture<T> reply, Host node) {
    try {
      return timed(reply).join();
    } catch (CompletionException e) {
      throw new RedisErrors("Redis at " + node).translate(e);
    }
  }
}
