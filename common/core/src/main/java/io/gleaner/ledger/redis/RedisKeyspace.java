package io.gleaner.ledger.redis;

import io.gleaner.endpoint.ServerUri;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.Ledger;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A named group of keys for storing data other than a ledger in the ledger's Redis, with the same
 * connection handling and durability barrier. All its keys share one hash tag.
 *
 * <p>This class is thread-safe. Its methods throw {@link io.gleaner.failure.GleanerException},
 * which is transient if Redis did not reply.
 */
public final class RedisKeyspace implements AutoCloseable {
  private final Link link;
  private final Runnable onClose;

  RedisKeyspace(Link link, Runnable onClose) {
    this.link = link;
    this.onClose = onClose;
  }

  /**
   * Connects to a keyspace, with the same errors as {@link RedisLedgers#connect(ServerUri, String,
   * String)}. A keyspace's name contains a colon, so that it cannot be the name of a Job.
   */
  public static RedisKeyspace connect(ServerUri uri, String name, String clientName) {
    RedisLedgers owner = new RedisLedgers(RedisOptions.of(uri.initial(), clientName), uri);
    try {
      return new RedisKeyspace(owner.ownConnection(name).link, owner::close);
    } catch (RuntimeException e) {
      owner.close();
      throw e;
    }
  }

  Link link() {
    return link;
  }

  /**
   * Runs a script on keys of this keyspace and waits for its reply. Returns the elements of the
   * reply as strings, with numbers in decimal.
   */
  public List<String> run(String script, List<String> keys, String... arguments) {
    byte[][] words =
        Stream.of(arguments).map(word -> Bytes.utf8(word).array()).toArray(byte[][]::new);
    return link.await(send(script, keys, words)).stream()
        .map(each -> each instanceof byte[] bytes ? Bytes.wrap(bytes).text() : each.toString())
        .toList();
  }

  /**
   * Sends a script without waiting; it runs after all commands sent earlier. The reply holds
   * numbers, byte arrays and nested lists. The future fails with the exception that {@link #run}
   * would throw.
   */
  public CompletableFuture<List<?>> send(String script, List<String> keys, byte[]... arguments) {
    byte[][] names = keys.stream().map(link.keys::named).toArray(byte[][]::new);
    return link.call(it -> it.script(script, names, arguments));
  }

  /**
   * Subscribes to a channel until the connection is lost or this keyspace is closed, so that
   * scripts can tell with PUBSUB NUMSUB that this process is connected. Completes once they can.
   */
  public CompletableFuture<?> appear(String channel) {
    return link.listen(channel, message -> {}, () -> {});
  }

  /** Blocks until every write that Redis has confirmed so far would survive a Redis crash. */
  public void barrier() {
    link.await(link.callDurably(it -> CompletableFuture.completedFuture(true)));
  }

  /** Registers a listener for connects, disconnects, and the hints published in this keyspace. */
  public void subscribe(Ledger.Hints listener) {
    var _ = link.receiveHints();
    link.subscribe(listener);
  }

  /** Closes the keyspace, and its connection unless that is shared. */
  @Override
  public void close() {
    onClose.run();
  }
}
