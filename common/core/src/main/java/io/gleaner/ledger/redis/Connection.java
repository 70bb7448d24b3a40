package io.gleaner.ledger.redis;

import io.gleaner.endpoint.Authority.Host;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.output.ListOfMapsOutput;
import io.lettuce.core.output.NestedMultiOutput;
import io.lettuce.core.output.ValueListOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.protocol.ProtocolKeyword;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.lettuce.core.pubsub.api.async.RedisPubSubAsyncCommands;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One connection to Redis, which carries both commands and subscriptions, as RESP3 allows. It never
 * reconnects; {@link SessionKeeper} replaces it when it is lost.
 */
final class Connection {
  private static final ProtocolKeyword WAITAOF = Bytes.utf8("WAITAOF")::array;

  /**
   * The SHA-1 digests of the scripts, as Redis returned them. They are the same on every server,
   * and computing them here would slow down start-up.
   */
  private static final Map<LuaScript, String> SHA = new ConcurrentHashMap<>();

  private final StatefulRedisPubSubConnection<byte[], byte[]> delegate;

  /**
   * The send times ({@link System#nanoTime}) of the commands that are waiting for a reply, oldest
   * first.
   */
  private final Queue<Long> sentAt = new ConcurrentLinkedQueue<>();

  /** The digests of the scripts that {@link #evalCached} has loaded on this connection. */
  private final Map<String, CompletableFuture<String>> cached = new ConcurrentHashMap<>();

  private volatile long lastReplyAt = System.nanoTime();
  private volatile @Nullable ReplyTimeout timeout;

  Connection(StatefulRedisPubSubConnection<byte[], byte[]> delegate) {
    this.delegate = delegate;
  }

  /** Tells the timeout from now on how long Redis was silent before each reply. */
  void reportRepliesTo(ReplyTimeout listener) {
    timeout = listener;
  }

  /** Loads the scripts into Redis. A script cannot be called until it has been loaded once. */
  CompletableFuture<@Nullable Void> load(List<LuaScript> scripts) {
    return CompletableFuture.allOf(
        scripts.stream()
            .map(script ->
                command(redis -> redis.scriptLoad(script.text()))
                    .thenAccept(sha -> SHA.put(script, sha)))
            .toArray(CompletableFuture[]::new));
  }

  CompletableFuture<Object> script(LuaScript script, byte[][] keys, byte[]... arguments) {
    return command(
        redis -> redis.<Object>evalsha(SHA.get(script), ScriptOutputType.MULTI, keys, arguments));
  }

  CompletableFuture<List<?>> eval(String script, byte[][] keys, byte[]... arguments) {
    byte[] text = Bytes.utf8(script).array();
    return command(redis -> redis.<List<?>>eval(text, ScriptOutputType.MULTI, keys, arguments));
  }

  /**
   * Runs a script like {@link #eval}, but sends only its digest once Redis has loaded it. No call
   * waits for the loading, so commands keep their order.
   */
  CompletableFuture<List<?>> evalCached(String script, byte[][] keys, byte[]... arguments) {
    CompletableFuture<String> digest =
        cached.computeIfAbsent(
            script, text -> command(redis -> redis.scriptLoad(Bytes.utf8(text).array())));
    return digest.isDone() && !digest.isCompletedExceptionally()
        ? command(
            redis -> redis.<List<?>>evalsha(digest.join(), ScriptOutputType.MULTI, keys, arguments))
        : eval(script, keys, arguments);
  }

  <T> CompletableFuture<T> command(
      Function<RedisPubSubAsyncCommands<byte[], byte[]>, ? extends CompletionStage<T>> command) {
    sentAt.add(System.nanoTime());
    return command
        .apply(delegate.async())
        .toCompletableFuture()
        .whenComplete((value, error) -> {
          ended(error == null);
          if (RedisErrors.needsReconnect(error)) {
            // Closing forces a reconnect, which finds the current primary and loads the scripts
            // again.
            close();
          }
        });
  }

  private void ended(boolean succeeded) {
    long now = System.nanoTime();
    ReplyTimeout listener = timeout;
    if (succeeded && listener != null) {
      listener.answeredAfter(silenceNanos(now), now);
    }
    lastReplyAt = now;
    sentAt.poll();
  }

  /**
   * Checks that this node holds the Job's keys. Fails with the MOVED error of Redis if another node
   * of a cluster holds them.
   */
  CompletableFuture<?> checkHoldsKeys(JobKeys keys) {
    return command(redis -> redis.hget(keys.named("job"), Bytes.utf8("uid").array()));
  }

  /** Asks the sentinel on this connection for the address of the primary with the given name. */
  CompletableFuture<Host> primary(String name) {
    CommandArgs<byte[], byte[]> arguments =
        new CommandArgs<>(ByteArrayCodec.INSTANCE).add("GET-MASTER-ADDR-BY-NAME").add(name);
    return command(redis ->
            redis.dispatch(
                CommandType.SENTINEL, new ValueListOutput<>(ByteArrayCodec.INSTANCE), arguments))
        .thenApply(found -> {
          if (found.size() != 2) {
            throw GleanerException.configuration(
                ("the sentinels do not know a primary named %s: add the correct name"
                        + " to the end of the ledger's URI, as in #mymaster")
                    .formatted(name));
          }
          return new Host(
              Bytes.wrap(found.get(0)).text(), Integer.parseInt(Bytes.wrap(found.get(1)).text()));
        });
  }

  /** Asks the sentinel on this connection how many replicas of a primary are not down. */
  CompletableFuture<Long> liveReplicas(String name) {
    CommandArgs<byte[], byte[]> arguments =
        new CommandArgs<>(ByteArrayCodec.INSTANCE).add("REPLICAS").add(name);
    return command(redis ->
            redis.dispatch(
                CommandType.SENTINEL, new ListOfMapsOutput<>(ByteArrayCodec.INSTANCE), arguments))
        .thenApply(replicas -> replicas.stream().filter(replica -> !isDown(replica)).count());
  }

  private static boolean isDown(Map<byte[], byte[]> replica) {
    return replica.entrySet().stream()
        .filter(field -> Bytes.wrap(field.getKey()).text().equals("flags"))
        .anyMatch(field -> Bytes.wrap(field.getValue()).text().contains("s_down"));
  }

  /**
   * Waits for this connection's last write to reach a number of replicas. Completes with the number
   * that have it, or at once with 0 if none is wanted.
   */
  CompletableFuture<Long> waitForReplicas(int wanted, long timeoutMillis) {
    return wanted == 0
        ? CompletableFuture.completedFuture(0L)
        : command(redis -> redis.waitForReplication(wanted, timeoutMillis));
  }

  CompletableFuture<Map<String, String>> info(String section) {
    return command(redis -> redis.info(section)).thenApply(Connection::fields);
  }

  CompletableFuture<Map<String, String>> info() {
    return command(redis -> redis.info()).thenApply(Connection::fields);
  }

  /**
   * Returns the server's append-only file settings, or an empty map if this user may not read them.
   */
  CompletableFuture<Map<String, String>> config() {
    return config("*append*");
  }

  /** Returns the settings that match a pattern, or an empty map if this user may not read them. */
  CompletableFuture<Map<String, String>> config(String pattern) {
    return command(redis -> redis.configGet(pattern)).exceptionally(refused -> Map.of());
  }

  /**
   * Waits for this connection's last write to be synced to disk. Completes with 1 if it was, or
   * with 0 after the timeout.
   */
  CompletableFuture<Long> waitForSync(long timeoutMillis) {
    return waitForSyncs(1, timeoutMillis);
  }

  /**
   * Sends WAITAOF and completes with the number of local syncs. If {@code syncs} is 0, Redis
   * replies at once.
   */
  CompletableFuture<Long> waitForSyncs(int syncs, long timeoutMillis) {
    CommandArgs<byte[], byte[]> arguments =
        new CommandArgs<>(ByteArrayCodec.INSTANCE).add(syncs).add(0).add(timeoutMillis);
    return command(redis ->
            redis.dispatch(WAITAOF, new NestedMultiOutput<>(ByteArrayCodec.INSTANCE), arguments))
        .thenApply(counts -> (Long) counts.get(0));
  }

  CompletableFuture<@Nullable Void> subscribe(byte[] channel, Consumer<String> onHint) {
    delegate.addListener(
        new RedisPubSubAdapter<>() {
          @Override
          public void message(byte[] from, byte[] message) {
            if (Arrays.equals(from, channel)) {
              onHint.accept(Bytes.wrap(message).text());
            }
          }
        });
    return command(redis -> redis.subscribe(channel));
  }

  void whenLost(Runnable lost) {
    delegate.addListener(
        new RedisConnectionStateListener() {
          @Override
          public void onRedisDisconnected(RedisChannelHandler<?, ?> connection) {
            lost.run();
          }
        });
    if (!delegate.isOpen()) {
      lost.run();
    }
  }

  /**
   * Returns how long Redis has owed a reply without sending any, at the given {@link
   * System#nanoTime}. A server that is working through earlier commands is not silent.
   */
  long silenceNanos(long now) {
    Long first = sentAt.peek();
    return first == null ? 0 : Math.min(now - first, now - lastReplyAt);
  }

  void close() {
    var _ = delegate.closeAsync();
  }

  private static Map<String, String> fields(String info) {
    return info.lines()
        .map(line -> line.split(":", 2))
        .filter(field -> field.length == 2)
        .collect(Collectors.toMap(field -> field[0], field -> field[1], (one, next) -> next));
  }
}
