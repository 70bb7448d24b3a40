package io.gleaner.coordinator.messages;

import io.gleaner.item.Bytes;
import io.gleaner.queue.MessageDetails;
import io.gleaner.queue.SourceQueue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A queue in memory, with a clock that advances only while its user waits. */
final class MemorySource implements SourceQueue {
  /** The body of a message that ends the connection which it is sent to. */
  static final String UNREADABLE = "unreadable";

  /** How often each body was sent to a consumer. */
  final Map<String, Integer> deliveries = new HashMap<>();

  /** The windows that consumers have asked for. */
  final List<Integer> windows = new ArrayList<>();

  /** The most messages that arrive together. */
  int batch = 2;

  final Deque<Message> ready = new ArrayDeque<>();
  final List<Message> held = new ArrayList<>();
  long nanos;
  int otherConsumers;

  /** How many further counts show neither messages nor consumers, as those of a busy queue do. */
  int emptyAnswers;

  private int ownConsumers;

  /** Is told the name of each request before it takes effect, and may throw. */
  Consumer<String> before = step -> {};

  void publish(String body, String id) {
    publish(Bytes.utf8(body), id, MessageDetails.NONE);
  }

  void publish(Bytes body, String id, MessageDetails details) {
    ready.add(new Message(0, body, id, details, false, false, Optional.empty()));
  }

  void publishEnd() {
    ready.add(new Message(0, Bytes.EMPTY, "", MessageDetails.NONE, false, true, Optional.empty()));
  }

  /** Marks the waiting messages as redelivered, as a look at them in the management page does. */
  void lookAt() {
    held.addAll(ready);
    ready.clear();
    requeue();
  }

  /** Puts the unacknowledged messages back at the front. */
  void requeue() {
    while (!held.isEmpty()) {
      Message it = held.remove(held.size() - 1);
      ready.addFirst(
          new Message(0, it.body(), it.id(), it.details(), true, it.isEnd(), it.large()));
    }
  }

  @Override
  public void check() {}

  @Override
  public Depth depth() {
    before.accept("depth");
    return emptyAnswers-- > 0
        ? new Depth(0, 0)
        : new Depth(ready.size(), otherConsumers + ownConsumers);
  }

  @Override
  public Subscription subscribe(int window, Overflow overflow) {
    before.accept("subscribe");
    ownConsumers++;
    windows.add(window);
    return new Subscription() {
      private boolean cancelled;

      @Override
      public List<Message> poll(Duration timeout) {
        before.accept("poll");
        int room = Math.min(batch, windows.getLast());
        while (!cancelled && held.size() < room && !ready.isEmpty()) {
          deliveries.merge(ready.element().body().latin1(), 1, Integer::sum);
          held.add(ready.remove());
        }
        if (held.stream().anyMatch(it -> it.body().latin1().equals(UNREADABLE))) {
          throw new UnreadableMessageException("q", "bad header", null);
        }
        nanos += held.isEmpty() ? timeout.toNanos() : 0;
        before.accept("delivered");
        return List.copyOf(held);
      }

      @Override
      public void acknowledgeThrough(Message last) {
        before.accept("acknowledge");
        held.clear();
      }

      @Override
      public void cancel() {
        before.accept("cancel");
        cancelled = true;
      }

      @Override
      public boolean isDrained() {
        return cancelled;
      }

      @Override
      public void resume(int next) {
        before.accept("resume");
        windows.add(next);
        cancelled = false;
      }

      @Override
      public void finish() {
        before.accept("finish");
      }

      @Override
      public void close() {
        ownConsumers--;
        requeue();
      }
    };
  }

  @Override
  public void close() {}
}
