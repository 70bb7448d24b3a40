package io.gleaner.ledger.redis;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.Ledger;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Keys of one's own beside the ledgers, on the same kind of connection and behind the same barrier:
 * for whoever keeps something else in that Redis. All keys share one hash tag. For several threads;
 * every method throws {@link io.gleaner.failure.GleanerException}, transient if there was no
 * answer.
 */
public record RedisKeyspace(RedisLedgers owner, SessionKeeper keeper) implements AutoCloseable {
  /**
   * Connects, or fails, as {@link RedisLedgers#connect(URI, String, String)} does. No Job can have
   * the name of a space: there is a colon in it.
   */
  public static RedisKeyspace connect(URI uri, String name, String clientName) {
    RedisLedgers owner = new RedisLedgers(RedisOptions.of(uri, clientName));
    try {
      return new RedisKeyspace(owner, owner.keeper(new JobKeys(name)));
    } catch (RuntimeException e) {
      owner.close();
      throw e;
    }
  }

  /** Runs a script on keys of the space. Returns its list as texts, with numbers in digits. */
  public List<String> run(String script, List<String> keys, String... arguments) {
    byte[][] words =
        Stream.of(arguments).map(word -> Bytes.utf8(word).array()).toArray(byte[][]::new);
    return keeper.await(send(script, keys, words)).stream()
        .map(each -> each instanceof byte[] bytes ? Bytes.wrap(bytes).text() : each.toString())
        .toList();
  }

  /**
   * Sends a script, which runs after all that was sent before. Its list has numbers, bytes and
   * lists; it fails with what {@link #run} would throw.
   */
  public CompletableFuture<List<?>> send(String script, List<String> keys, byte[]... arguments) {
    byte[][] names = keys.stream().map(keeper.keys::named).toArray(byte[][]::new);
    return keeper.call(session -> session.connection().eval(script, names, arguments));
  }

  /** Listens on a channel while connected, so that scripts see its owner (PUBSUB NUMSUB). */
  public void appear(String channel) {
    byte[] name = keeper.keys.named(channel);
    var unused = keeper.call(session -> session.connection().subscribe(name, message -> {}));
  }

  /** Returns when everything that was answered before is safe from a crash of Redis. */
  public void barrier() {
    keeper.await(keeper.call(RedisSession::pass));
  }

  /** Tells from now on what becomes of the connection, and of hints that somebody publishes. */
  public void subscribe(Ledger.Hints listener) {
    keeper.subscribe(listener);
  }

  /** Closes the connection. */
  @Override
  public void close() {
    owner.close();
  }
}
