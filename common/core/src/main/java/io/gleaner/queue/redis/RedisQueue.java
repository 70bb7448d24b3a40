package io.gleaner.queue.redis;

import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.ledger.redis.RedisKeyspace;
import io.gleaner.ledger.redis.SharedLedgers;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.QueueAdmin;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * A Job's queue in the same Redis as its ledger, so that an embedded run needs only one server.
 * Confirmed messages survive a Redis crash to the same extent as the ledger.
 */
public record RedisQueue(String job, RedisKeyspace space) implements QueueAdmin {
  private static final String SCRIPT = PackagedFile.text(RedisQueue.class, "queue.lua");
  private static final String KEYSPACE = "queue:";
  private static final String PRESENT = "present:";
  private static final List<String> KEYS =
      List.of("items", "foreign", "waiting", "hints", "bytes", PRESENT, "unpacked");

  /**
   * Connects to a Job's queue. Throws a transient error if Redis does not answer, or a
   * configuration error if it refuses access.
   */
  public static RedisQueue connect(ServerUri redis, String job, String clientName) {
    return new RedisQueue(job, RedisKeyspace.connect(redis, KEYSPACE + job, clientName));
  }

  /** Works like {@link #connect}, but uses the connections of a client. */
  public static RedisQueue sharing(SharedLedgers client, ServerUri redis, String job) {
    return new RedisQueue(job, client.keyspace(redis, KEYSPACE + job));
  }

  /**
   * Creates a publisher that shares this connection. Closing the publisher leaves the connection
   * open.
   *
   * @param awaitsRoom true if the publisher should pause while the queue is large, until workers
   *     have consumed some of it
   */
  public ItemPublisher publisher(String uid, boolean awaitsRoom) {
    return new RedisItemPublisher(this, uid, RedisItemPublisher.WINDOW, awaitsRoom);
  }

  @Override
  public boolean create() {
    return ask("create").get(0).equals(1L);
  }

  @Override
  public Depth depth() {
    List<?> counts = ask("depth");
    return new Depth((Long) counts.get(0), 0, (Long) counts.get(1));
  }

  @Override
  public void delete() {
    ask("delete");
  }

  @Override
  public void close() {
    space.close();
  }

  /**
   * Marks the named worker as connected until the connection is lost or this queue is closed, so
   * that its messages are not given to other workers.
   */
  CompletableFuture<?> appear(String worker) {
    return space.appear(PRESENT + worker);
  }

  /**
   * Sends one of the commands of {@code queue.lua}. Fails with a permanent error if the queue does
   * not exist.
   */
  CompletableFuture<List<?>> send(String command, List<byte[]> arguments) {
    Stream<byte[]> all = Stream.concat(Stream.of(bytes(command)), arguments.stream());
    return space
        .send(SCRIPT, KEYS, all.toArray(byte[][]::new))
        .thenApply(answer -> {
          if (answer.isEmpty()) {
            throw GleanerException.permanent("The queue of Job " + job + " is not there.");
          }
          return answer;
        });
  }

  /**
   * Returns the {@link GleanerException} that caused a command to fail, or wraps any other error in
   * a permanent one.
   */
  static GleanerException translate(Throwable error) {
    GleanerException cause = GleanerException.behind(error, GleanerException.class);
    return cause != null
        ? cause
        : GleanerException.permanent("The queue in Redis failed: " + error, error);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private List<?> ask(String command) {
    try {
      return send(command, List.of()).join();
    } catch (CompletionException e) {
      throw translate(e);
    }
  }
}
