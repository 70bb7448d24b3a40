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
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One connection to Redis, which can carry both commands and subscriptions, as RESP3 allows. It
 * never reconnects; {@link SessionKeeper} replaces it when it is lost.
 */
final class Connection {
  private static final ProtocolKeyword WAITAOF = Bytes.utf8("WAITAOF")::array;

  private static final long PING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final CompletableFuture<?> SENT = CompletableFuture.completedFuture(true);

  /** The SHA-1 digests of the scripts that this process has called, by their text. */
  private static final Map<String, String> DIGESTS = new ConcurrentHashMap<>();

  private final StatefulRedisPubSubConnection<byte[], byte[]> delegate;

  /**
   * The send times ({@link System#nanoTime}) of the commands that are waiting for a reply, oldest
   * first.
   */
  private final Queue<Long> sentAt = new ConcurrentLinkedQueue<>();

  /** The digests of the scripts that have run on this connection, so that Redis has them. */
  private final Set<String> loaded = ConcurrentHashMap.newKeySet();

  /**
   * The commands that wait behind the first call of a script. Each sends itself, and returns a
   * future that completes when the next may be sent.
   */
  private final Queue<Supplier<CompletableFuture<?>>> held = new ArrayDeque<>();

  /** True while new commands must join {@link #held}. It is changed under that queue's lock. */
  private volatile boolean holding;

  private volatile long lastReplyAt = System.nanoTime();
  private volatile @Nullable ReplyTimeout timeout;

  /** One command for Redis. */
  @FunctionalInterface
  interface Command<T> {
    CompletionStage<T> sendTo(RedisPubSubAsyncCommands<byte[], byte[]> redis);
  }

  Connection(StatefulRedisPubSubConnection<byte[], byte[]> delegate) {
    this.delegate = delegate;
  }

  /** Tells the timeout from now on how long Redis was silent before each reply. */
  void reportRepliesTo(ReplyTimeout listener) {
    timeout = listener;
  }

  /**
   * Runs a script by its digest, and loads it only if Redis does not have it. Later commands wait
   * until that is known, so that they keep their order. If Redis forgets a script that has already
   * run here, later commands may have overtaken the call, so it fails and the connection is closed.
   */
  CompletableFuture<List<?>> script(String script, byte[][] keys, byte[]... arguments) {
    String digest = DIGESTS.computeIfAbsent(script, Connection::digest);
    Command<List<?>> call = redis -> redis.evalsha(digest, ScriptOutputType.MULTI, keys, arguments);
    if (loaded.contains(digest)) {
      return command(call);
    }
    CompletableFuture<List<?>> reply = new CompletableFuture<>();
    hold(() ->
        loaded.contains(digest)
            ? forward(send(call), reply)
            : sendFirstCall(script, digest, call, reply));
    return reply;
  }

  /**
   * Ensures that Redis has a script before it gets the next command. Unless the script has already
   * run on this connection, it is called once, so the arguments must make it change nothing.
   */
  void prepare(String script, byte[][] keys, byte[]... arguments) {
    if (!loaded.contains(DIGESTS.computeIfAbsent(script, Connection::digest))) {
      // If this fails, the script is loaded at its first real call.
      var _ = script(script, keys, arguments);
    }
  }

  private CompletableFuture<?> sendFirstCall(
      String script, String digest, Command<List<?>> call, CompletableFuture<List<?>> reply) {
    Supplier<CompletableFuture<List<?>>> attempt =
        () ->
            send(call, error -> !RedisErrors.isMissingScript(error))
                .whenComplete((value, error) -> {
                  if (error == null) {
                    loaded.add(digest);
                  }
                });
    CompletableFuture<List<?>> first = attempt.get();
    return first.whenComplete((value, error) -> {
      CompletableFuture<List<?>> last =
          RedisErrors.isMissingScript(error)
              ? send(redis -> redis.scriptLoad(Bytes.utf8(script).array()))
                  .thenCombine(attempt.get(), (stored, second) -> second)
              : first;
      var _ = forward(last, reply);
    });
  }

  private static String digest(String script) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-1").digest(Bytes.utf8(script).array()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-1", e);
    }
  }

  /** Runs a script that is not worth keeping in Redis. */
  CompletableFuture<List<?>> eval(String script, byte[][] keys, byte[]... arguments) {
    byte[] text = Bytes.utf8(script).array();
    return command(redis -> redis.<List<?>>eval(text, ScriptOutputType.MULTI, keys, arguments));
  }

  /** Sends a command after all earlier ones. */
  <T> CompletableFuture<T> command(Command<T> command) {
    if (!holding) {
      return send(command);
    }
    CompletableFuture<T> reply = new CompletableFuture<>();
    hold(() -> forward(send(command), reply));
    return reply;
  }

  private void hold(Supplier<CompletableFuture<?>> command) {
    synchronized (held) {
      held.add(command);
      if (holding) {
        return;
      }
      holding = true;
    }
    sendHeld();
  }

  private void sendHeld() {
    for (var next = nextHeld(); next != null; next = nextHeld()) {
      CompletableFuture<?> sent = next.get();
      if (!sent.isDone()) {
        var _ = sent.whenComplete((done, error) -> sendHeld());
        return;
      }
    }
  }

  private @Nullable Supplier<CompletableFuture<?>> nextHeld() {
    synchronized (held) {
      holding = !held.isEmpty();
      return held.poll();
    }
  }

  /** Passes a reply on when it arrives. Returns a completed future, so that it holds up nothing. */
  private static <T> CompletableFuture<?> forward(
      CompletableFuture<T> from, CompletableFuture<T> to) {
    var _ =
        from.handle(
            (value, error) -> error == null ? to.complete(value) : to.completeExceptionally(error));
    return SENT;
  }

  private <T> CompletableFuture<T> send(Command<T> command) {
    return send(command, error -> true);
  }

  private <T> CompletableFuture<T> send(Command<T> command, Predicate<Throwable> isUnexpected) {
    sentAt.add(System.nanoTime());
    return dispatch(command)
        .whenComplete((value, error) -> {
          ended(error == null);
          if (RedisErrors.needsReconnect(error) && isUnexpected.test(error)) {
            // Closing forces a reconnect, which finds the current primary.
            close();
          }
        });
  }

  private <T> CompletableFuture<T> dispatch(Command<T> command) {
    try {
      return command.sendTo(delegate.async()).toCompletableFuture();
    } catch (RuntimeException e) {
      // The commands of other callers must still be sent.
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Sends a PING if nothing has been sent or received for a while. */
  void pingIfIdle(long now) {
    if (sentAt.isEmpty() && now - lastReplyAt > PING_INTERVAL_NANOS) {
      var _ = command(redis -> redis.ping());
    }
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
   * Checks that this node holds a Job's hash. Fails with the MOVED error of Redis if another node
   * of a cluster holds it.
   */
  CompletableFuture<?> checkHolds(byte[] key) {
    return command(redis -> redis.hget(key, Bytes.utf8("uid").array()));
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

  CompletableFuture<@Nullable Void> subscribe(String channel) {
    return command(redis -> redis.subscribe(Bytes.utf8(channel).array()));
  }

  CompletableFuture<@Nullable Void> unsubscribe(String channel) {
    return command(redis -> redis.unsubscribe(Bytes.utf8(channel).array()));
  }

  /** Passes the channel and the text of each published message to a listener. */
  void onMessage(BiConsumer<String, String> listener) {
    delegate.addListener(
        new RedisPubSubAdapter<>() {
          @Override
          public void message(byte[] channel, byte[] message) {
            listener.accept(Bytes.wrap(channel).text(), Bytes.wrap(message).text());
          }
        });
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
