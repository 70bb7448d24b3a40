package io.gleaner.ledger.redis;

import io.gleaner.endpoint.Authority.Host;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.reconnect.ExponentialBackoff;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the Redis node that holds a Job's keys and accepts writes. It tries the configured nodes in
 * turn, or the one that a {@link SentinelPoll} names, and follows cluster redirects. All keys of a
 * Job are in one slot, so one node of a cluster is enough. The node that was last found is tried
 * first, because after a failover an earlier one may stay silent.
 *
 * @param server supplies the login for each connection; if it is null, that of the options is used
 * @param lastGood the configured node that has last led to a usable one
 */
record NodeFinder(
    PubSubClient client,
    RedisOptions options,
    @Nullable ServerUri server,
    AtomicReference<@Nullable Host> lastGood) {
  /**
   * The maximum number of attempts when connecting hits a race condition in the Redis client, which
   * can happen repeatedly on a busy machine. The pauses add up to at most 1.55 s.
   */
  private static final int MAX_ATTEMPTS = 6;

  private static final ExponentialBackoff PAUSES =
      new ExponentialBackoff(Duration.ofMillis(50), Duration.ofSeconds(1));

  private static final Pattern CLIENT_RACE =
      Pattern.compile("Connection closed prematurely$|Currently not connected");

  /**
   * The maximum number of MOVED redirects to follow. A cluster that is being resharded may redirect
   * more than once.
   */
  private static final int MAX_REDIRECTS = 5;

  NodeFinder(PubSubClient client, RedisOptions options, @Nullable ServerUri server) {
    this(client, options, server, new AtomicReference<>());
  }

  /**
   * Returns the finder for the next connection, after reading the {@link UriFile} or the file of
   * the login, if there is one.
   */
  NodeFinder current() {
    UriFile file = options.followed();
    if (file == null) {
      return server == null
          ? this
          : new NodeFinder(
              client,
              RedisOptions.of(server.current(), options.clientName(), options.timeout()),
              server,
              lastGood);
    }
    try {
      RedisOptions latest =
          RedisOptions.of(file.read(), options.clientName(), options.timeout())
              .preferring(options.nodes().get(0).name());
      client.configure(latest);
      return new NodeFinder(client, latest, server, lastGood);
    } catch (GleanerException e) {
      // A run may be replacing its files, or the shared filesystem may be away.
      return this;
    }
  }

  /**
   * Applies {@code use} to candidate nodes until it succeeds. On a wrong node, {@code use} must
   * fail with the error from Redis, so that a redirect can be followed.
   */
  <T> CompletableFuture<T> follow(Function<Host, CompletableFuture<T>> use) {
    return follow(List.of(), use);
  }

  /** Works like {@link #follow(Function)}, but begins with some nodes of the same cluster. */
  <T> CompletableFuture<T> follow(List<Host> known, Function<Host, CompletableFuture<T>> use) {
    Host preferred = lastGood.get();
    Stream<Host> configured =
        options.nodes().stream().sorted(Comparator.comparing(node -> !node.equals(preferred)));
    CompletableFuture<T> used =
        options.sentinels()
            ? primary().thenCompose(named -> follow(named, true, 0, use))
            : tryInTurn(Stream.concat(known.stream(), configured).distinct().toList(), use);
    return used.handle((value, error) -> {
      if (error != null) {
        throw classify(new RedisErrors(options.toString()).translate(error));
      }
      if (server != null) {
        server.recordAccepted();
      }
      return value;
    });
  }

  /** Turns a refusal into an outage if a file may soon hold what Redis accepts. */
  private GleanerException classify(GleanerException error) {
    if (options.followed() != null && error.kind() == ErrorKind.CONFIGURATION) {
      // A resumed run refuses the old password and key shortly before it publishes the new ones.
      return GleanerException.unreachable(String.valueOf(error.getMessage()), error.getCause());
    }
    return server != null && RedisErrors.refusesLogin(error) ? server.recordRefused(error) : error;
  }

  private <T> CompletableFuture<T> tryInTurn(
      List<Host> nodes, Function<Host, CompletableFuture<T>> use) {
    Host first = nodes.getFirst();
    CompletableFuture<T> used =
        follow(first, false, 0, use)
            .whenComplete((value, error) -> {
              if (error == null && options.nodes().contains(first)) {
                lastGood.set(first);
              }
            });
    return nodes.size() == 1
        ? used
        : used.exceptionallyCompose(error ->
            tryInTurn(nodes.subList(1, nodes.size()), use)
                .exceptionallyCompose(
                    next -> CompletableFuture.failedFuture(moreInformative(error, next))));
  }

  private <T> CompletableFuture<T> follow(
      Host node, boolean named, int redirects, Function<Host, CompletableFuture<T>> use) {
    return retryOnClientRace(() -> use.apply(node), 1)
        .exceptionallyCompose(error -> {
          Host there = RedisErrors.movedTo(error, node);
          return there != null && redirects < MAX_REDIRECTS
              ? follow(there, true, redirects + 1, use)
              : CompletableFuture.failedFuture(errors(node, named).translate(error));
        });
  }

  private CompletableFuture<Host> primary() {
    return SentinelPoll.ask(this, null)
        .thenCompose(result ->
            result
                .view()
                .map(view -> CompletableFuture.completedFuture(view.primary()))
                .orElseGet(() ->
                    CompletableFuture.failedFuture(
                        result.errors().stream().reduce(this::moreInformative).orElseThrow())));
  }

  private CompletableFuture<SentinelView> view(Connection sentinel) {
    // The primary is read last, so the replicas cannot be those of its successor.
    return sentinel
        .liveReplicas(options.primary())
        .exceptionally(refused -> SentinelView.UNKNOWN)
        .thenCombine(
            sentinel.primary(options.primary()),
            (candidates, primary) -> new SentinelView(primary, candidates));
  }

  /**
   * Asks one sentinel for its view. Most sentinels have no users, so credentials are sent only if
   * the sentinel demands them.
   */
  CompletableFuture<SentinelView> askSentinel(Host sentinel) {
    return ask(
        () ->
            open(options.uri(sentinel, false))
                .exceptionallyCompose(error ->
                    RedisErrors.requiresLogin(error)
                        ? open(options.uri(sentinel, true))
                        : CompletableFuture.failedFuture(error)),
        this::view);
  }

  /** Completes with the fields of a node's INFO. */
  CompletableFuture<Map<String, String>> info(Host node) {
    return ask(() -> open(options.uri(node, true)), Connection::info);
  }

  /** Asks a question on a new connection, and closes it. */
  private <T> CompletableFuture<T> ask(
      Supplier<CompletableFuture<Connection>> opener,
      Function<Connection, CompletableFuture<T>> question) {
    return retryOnClientRace(
        () ->
            opener
                .get()
                .thenCompose(connection ->
                    question
                        .apply(connection)
                        .orTimeout(options.timeout().toMillis(), TimeUnit.MILLISECONDS)
                        .whenComplete((answer, error) -> connection.close())),
        1);
  }

  CompletableFuture<Connection> open(Host node, Duration timeout) {
    RedisURI uri = options.uri(node, true);
    uri.setTimeout(timeout);
    uri.setDatabase(options.database());
    return open(uri);
  }

  private CompletableFuture<Connection> open(RedisURI uri) {
    return client.open(uri).thenApply(Connection::new);
  }

  RedisErrors errors(Host node, boolean named) {
    return new RedisErrors(
        named ? "Redis at " + node + " (named by " + options + ")" : "Redis at " + node);
  }

  /**
   * Chooses which of two nodes' errors to report. A refusal from a node that answered is more
   * informative than a node being down.
   */
  private GleanerException moreInformative(Throwable one, Throwable other) {
    RedisErrors errors = new RedisErrors(options.toString());
    GleanerException first = errors.translate(one);
    return first.kind() == ErrorKind.TRANSIENT ? errors.translate(other) : first;
  }

  /**
   * Runs the attempt, and retries it with growing pauses while it fails because of a race condition
   * in the Redis client.
   */
  private static <T> CompletableFuture<T> retryOnClientRace(
      Supplier<CompletableFuture<T>> attempt, int number) {
    return attempt
        .get()
        .exceptionallyCompose(error -> {
          if (number == MAX_ATTEMPTS || !isClientRace(error)) {
            return CompletableFuture.failedFuture(error);
          }
          // The ledger's timer is not used, because after its shutdown the caller would wait
          // forever.
          Duration pause = PAUSES.after(number, ThreadLocalRandom.current().nextDouble());
          return new CompletableFuture<Boolean>()
              .completeOnTimeout(true, pause.toMillis(), TimeUnit.MILLISECONDS)
              .thenComposeAsync(over -> retryOnClientRace(attempt, number + 1));
        });
  }

  /**
   * Returns true if the error comes from one of two race conditions in the Redis client, which a
   * retry resolves. If the server rejects the handshake (for example, a wrong password) before the
   * client waits for it, the client throws an error that hides the reason. The client may also hand
   * out a connection before its own handler knows that it is open, and then rejects commands.
   */
  private static boolean isClientRace(@Nullable Throwable error) {
    return error != null
        && (error instanceof IllegalStateException
            || CLIENT_RACE.matcher(String.valueOf(error.getMessage())).lookingAt()
            || isClientRace(error.getCause()));
  }
}
