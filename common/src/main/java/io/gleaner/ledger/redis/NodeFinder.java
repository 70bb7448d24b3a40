package io.gleaner.ledger.redis;

import io.gleaner.config.Authority.Host;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.retry.ReconnectDelay;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.ByteArrayCodec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the node that keeps a Job's keys and takes writes: one of several, the one that a sentinel
 * names, or the one to which a cluster sends us on. All keys of a Job lie in one slot, so one node
 * is all that is needed of a cluster. Nothing is remembered: after a failover it may be another
 * one.
 */
record NodeFinder(RedisClient client, RedisOptions options) {
  /** A busy machine loses the driver's races again and again; all pauses: 1.55 s at most. */
  private static final int MOST_TRIES = 6;

  private static final ReconnectDelay PAUSES =
      new ReconnectDelay(Duration.ofMillis(50), Duration.ofSeconds(1));

  private static final Pattern LOST_RACE =
      Pattern.compile("Connection closed prematurely$|Currently not connected");

  /** A cluster that is just being arranged anew may send us on more than once. */
  private static final int MOST_MOVES = 5;

  /** Uses the right node; {@code use} fails with Redis' own error where a node is not. */
  <T> CompletableFuture<T> follow(Function<Host, CompletableFuture<T>> use) {
    return follow(options.nodes(), use);
  }

  private <T> CompletableFuture<T> follow(
      List<Host> nodes, Function<Host, CompletableFuture<T>> use) {
    Host node = nodes.get(0);
    CompletableFuture<T> used =
        options.sentinels()
            ? winning(() -> primary(node), 1).thenCompose(named -> follow(named, true, 0, use))
            : follow(node, false, 0, use);
    return nodes.size() == 1
        ? used
        : used.exceptionallyCompose(
            error ->
                follow(nodes.subList(1, nodes.size()), use)
                    .exceptionallyCompose(
                        next -> CompletableFuture.failedFuture(telling(error, next))));
  }

  private <T> CompletableFuture<T> follow(
      Host node, boolean named, int moves, Function<Host, CompletableFuture<T>> use) {
    return winning(() -> use.apply(node), 1)
        .exceptionallyCompose(
            error -> {
              Host there = RedisErrors.movedTo(error, node);
              return there != null && moves < MOST_MOVES
                  ? follow(there, true, moves + 1, use)
                  : CompletableFuture.failedFuture(errors(node, named).translate(error));
            });
  }

  /** Whom a sentinel takes for the primary. Most sentinels know no users, so none is named. */
  private CompletableFuture<Host> primary(Host sentinel) {
    return open(options.uri(sentinel, false))
        .exceptionallyCompose(
            error ->
                RedisErrors.wantsLogin(error)
                    ? open(options.uri(sentinel, true))
                    : CompletableFuture.failedFuture(error))
        .thenCompose(
            connection ->
                connection
                    .primary(options.primary())
                    .whenComplete((found, error) -> connection.close()));
  }

  CompletableFuture<Connection> open(Host node) {
    RedisURI uri = options.uri(node, true);
    uri.setDatabase(options.database());
    return open(uri);
  }

  private CompletableFuture<Connection> open(RedisURI uri) {
    return client
        .connectPubSubAsync(ByteArrayCodec.INSTANCE, uri)
        .toCompletableFuture()
        .thenApply(Connection::new);
  }

  private RedisErrors errors(Host node, boolean named) {
    return new RedisErrors(
        named ? "Redis at " + node + " (named by " + options + ")" : "Redis at " + node);
  }

  /** What a node says tells more than that another one is down. */
  private GleanerException telling(Throwable one, Throwable other) {
    RedisErrors errors = new RedisErrors(options.toString());
    GleanerException first = errors.translate(one);
    return first.kind() == ErrorKind.TRANSIENT ? errors.translate(other) : first;
  }

  /** Does it again, after growing pauses, as long as the driver loses a race. */
  private static <T> CompletableFuture<T> winning(
      Supplier<CompletableFuture<T>> attempt, int number) {
    return attempt
        .get()
        .exceptionallyCompose(
            error -> {
              if (number == MOST_TRIES || !lostRace(error)) {
                return CompletableFuture.failedFuture(error);
              }
              // Not on the ledger's timer: shut down, it would leave the caller waiting for ever.
              Duration pause = PAUSES.after(number, ThreadLocalRandom.current().nextDouble());
              return new CompletableFuture<Boolean>()
                  .completeOnTimeout(true, pause.toMillis(), TimeUnit.MILLISECONDS)
                  .thenComposeAsync(over -> winning(attempt, number + 1));
            });
  }

  /**
   * The driver loses two races now and then. When the server refuses the greeting (a wrong
   * password) before the driver looks for it, it fails with an error of its own that does not say
   * why. And it may hand out a connection before its own handler has heard that it stands; it
   * rejects commands then. Asked again, it answers as it should.
   */
  private static boolean lostRace(@Nullable Throwable error) {
    return error != null
        && (error instanceof IllegalStateException
            || LOST_RACE.matcher(String.valueOf(error.getMessage())).lookingAt()
            || lostRace(error.getCause()));
  }
}
