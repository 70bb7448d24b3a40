package io.gleaner.queue.redis;

import static io.gleaner.queue.redis.RedisQueue.bytes;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.Lanes;
import io.gleaner.queue.QueueEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages the lanes of one Redis connection and the messages that they hold. A command that is lost
 * with the connection needs no recovery, because its message is delivered again. Used only on the
 * consumer's thread.
 */
final class StreamSession implements Lanes {
  private static final long END_TIMEOUT_SECONDS = 5;

  private final RedisItemConsumer consumer;
  private final RedisQueue queue;

  /** This session's consumer name in the stream's consumer group. It is never reused. */
  private final byte[] name;

  private final long livenessTimeoutMillis;
  private final PollBackoff backoff = new PollBackoff(now());

  /** The maximum number of unacknowledged messages of each lane, by lane number. */
  private final SortedMap<Integer, Integer> credits = new TreeMap<>();

  /** The lanes that may have unused credit. Thousands of others may hold a waiting item each. */
  private final SortedSet<Integer> withRoom = new TreeSet<>();

  private final SortedMap<DeliveryId, StreamEntry> held = new TreeMap<>();

  /**
   * Commands that failed with a transient error and must be sent again. Until then their messages
   * still belong to this worker.
   */
  private final List<Runnable> refused = new ArrayList<>();

  private final List<byte[]> acknowledged = new ArrayList<>();
  private long lastTag;
  private boolean taking;
  private boolean hinted;

  StreamSession(
      RedisItemConsumer consumer, RedisQueue queue, String name, Duration livenessTimeout) {
    this.consumer = consumer;
    this.queue = queue;
    this.name = bytes(name);
    this.livenessTimeoutMillis = livenessTimeout.toMillis();
    // Other workers would requeue messages that are fetched before this one has appeared.
    taking = true;
    var _ = queue.appear(name).whenComplete((done, error) -> consumer.post(this::appeared));
  }

  private void appeared() {
    taking = false;
    consumer.inSession(current -> current.take(true));
  }

  @Override
  public void open(int lane, int credit) {
    credits.put(lane, credit);
    withRoom.add(lane);
    take(true);
  }

  @Override
  public void cancel(int lane) {
    credits.replace(lane, 0);
  }

  @Override
  public void close(int lane) {
    credits.remove(lane);
    giveBack(heldBy(lane));
  }

  @Override
  public void acknowledge(DeliveryId delivery) {
    StreamEntry entry = settle(delivery);
    if (entry != null) {
      acknowledged.add(entry.id());
      if (acknowledged.size() == 1) {
        // Send after the calls that are already queued, so that the many acknowledgements that
        // follow a barrier go out as one command.
        consumer.post(this::sendAcknowledged);
      }
    }
  }

  /** Returns a delivery's credit to its lane. Returns its message, or null if it is not held. */
  private @Nullable StreamEntry settle(DeliveryId delivery) {
    withRoom.add(delivery.lane());
    return held.remove(delivery);
  }

  private void sendAcknowledged() {
    if (!acknowledged.isEmpty()) {
      send("acknowledge", acknowledged.stream());
      acknowledged.clear();
    }
  }

  @Override
  public void giveBack(DeliveryId delivery) {
    giveBack(held.subMap(delivery, new DeliveryId(delivery.lane(), delivery.tag() + 1)));
  }

  @Override
  public void setAside(DeliveryId delivery, String why) {
    StreamEntry entry = settle(delivery);
    if (entry != null) {
      send("setAside", Stream.of(entry.id(), bytes(StreamEntry.REASON), bytes(why)));
      consumer.report(
          new QueueEvent.Settled(delivery, "A message was set aside: %s.".formatted(why)));
    }
  }

  @Override
  public void unpack(DeliveryId delivery, List<WorkItem> items) {
    StreamEntry entry = settle(delivery);
    if (entry != null) {
      Stream<byte[]> head = Stream.of(entry.id(), bytes(Integer.toString(StreamEntry.WIDTH)));
      Stream<byte[]> messages =
          items.stream().flatMap(item -> StreamEntry.fields(entry.uid(), item).stream());
      send("replace", Stream.concat(head, messages));
      consumer.report(new QueueEvent.Settled(delivery, ""));
    }
  }

  /**
   * Runs periodically to resend failed commands and to pick up messages that dead workers left
   * unacknowledged.
   */
  void poll() {
    refused.forEach(Runnable::run);
    refused.clear();
    if (mayPoll()) {
      take(true);
    }
  }

  /** Fetches the messages that a hint has announced, or leaves them to a poll if Redis is slow. */
  void onHint() {
    if (mayPoll()) {
      take(false);
    }
  }

  private boolean mayPoll() {
    // A poll during a fetch is sent as soon as that is answered, which would skip the next pause.
    return taking ? !backoff.isSlow() : backoff.mayPoll(now());
  }

  private static long now() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /**
   * Sends the pending acknowledgements and requeues all other messages. It then waits for a reply
   * from Redis, because closing the connection would discard unsent commands.
   */
  void end() {
    sendAcknowledged();
    giveBack(held);
    queue
        .send("depth", List.of())
        .completeOnTimeout(List.of(), END_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .exceptionally(lost -> List.of())
        .join();
  }

  /**
   * Fetches as many messages as the lanes have room for. If they have no room, the call still
   * checks that the queue exists and signals that this worker is alive. Without any lane it does
   * nothing, because the worker holds no messages.
   *
   * @param requeueAbandoned true to first requeue the messages that dead workers left
   *     unacknowledged, unless Redis is slow and that was done recently
   */
  private void take(boolean requeueAbandoned) {
    hinted = taking;
    if (taking || credits.isEmpty()) {
      return;
    }
    taking = true;
    long sentAt = now();
    boolean search = requeueAbandoned && backoff.maySearch(sentAt);
    byte[] liveness = bytes(Long.toString(livenessTimeoutMillis + backoff.extraLivenessMillis()));
    withRoom.removeIf(lane -> room(lane) == 0);
    byte[] room = bytes(Integer.toString(withRoom.stream().mapToInt(this::room).sum()));
    var _ =
        queue
            .send("take", List.of(name, liveness, room, bytes(search ? "1" : "0")))
            .whenComplete((answer, error) ->
                consumer.inSession(current -> {
                  // Ignore a reply to an earlier session. Its messages are requeued because
                  // that session's consumer is gone.
                  if (current == this) {
                    taking = false;
                    backoff.answered(
                        sentAt, now(), search, ThreadLocalRandom.current().nextDouble());
                    taken(answer, error);
                  }
                }));
  }

  private void taken(@Nullable List<?> answer, @Nullable Throwable error) {
    if (answer != null) {
      consumer.found();
      ((List<?>) answer.get(0)).forEach(entry -> deliver(StreamEntry.read((List<?>) entry)));
      if (hinted || answer.get(1).equals(1L)) {
        take(false);
      }
    } else if (error != null) {
      GleanerException why = RedisQueue.translate(error);
      if (why.kind() == ErrorKind.PERMANENT) {
        List<Integer> lost = List.copyOf(credits.keySet());
        credits.clear();
        held.clear();
        consumer.lost(lost, String.valueOf(why.getMessage()));
      }
    }
  }

  private void deliver(StreamEntry entry) {
    for (int lane : withRoom) {
      if (room(lane) > 0) {
        DeliveryId id = new DeliveryId(lane, ++lastTag);
        held.put(id, entry);
        Delivery delivery = new Delivery(id, entry.uid(), entry.item());
        consumer.report(new QueueEvent.Delivered(delivery));
        return;
      }
    }
    // No lane has room any more, because one was closed or cancelled during the fetch.
    send("giveBack", Stream.of(entry.id()));
  }

  private int room(int lane) {
    return Math.max(0, credits.getOrDefault(lane, 0) - heldBy(lane).size());
  }

  private SortedMap<DeliveryId, StreamEntry> heldBy(int lane) {
    return held.subMap(new DeliveryId(lane, 0), new DeliveryId(lane + 1, 0));
  }

  /**
   * Requeues the given deliveries and removes them from {@link #held}, so that none is settled
   * twice.
   */
  private void giveBack(SortedMap<DeliveryId, StreamEntry> which) {
    List<byte[]> ids = which.values().stream().map(StreamEntry::id).toList();
    which.keySet().forEach(delivery -> withRoom.add(delivery.lane()));
    which.clear();
    if (!ids.isEmpty()) {
      send("giveBack", ids.stream());
    }
  }

  private void send(String command, Stream<byte[]> arguments) {
    sendWithRetry(command, Stream.concat(Stream.of(name), arguments).toList());
    take(false);
  }

  private void sendWithRetry(String command, List<byte[]> arguments) {
    var _ =
        queue
            .send(command, arguments)
            .whenComplete((answer, error) -> {
              if (error != null && RedisQueue.translate(error).kind() == ErrorKind.TRANSIENT) {
                consumer.post(() -> refused.add(() -> sendWithRetry(command, arguments)));
              }
            });
  }
}
