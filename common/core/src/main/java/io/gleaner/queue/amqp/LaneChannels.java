package io.gleaner.queue.amqp;

import com.rabbitmq.client.Channel;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts the lanes on each channel of a connection. A lane gets a channel of its own while there
 * are few, because the broker closes a whole channel for one consumer's timeout. Further lanes
 * share those channels, so that thousands of deliveries can wait. Used on the adapter's thread.
 */
final class LaneChannels {
  static final int MAX_CHANNELS = 32;

  private final int limit;
  private final Map<Channel, Integer> lanes = new HashMap<>();

  /** Creates the count for a connection that allows this many channels for lanes. */
  LaneChannels(int allowed) {
    this.limit = Math.min(allowed, MAX_CHANNELS);
  }

  /** Returns the channel that a new lane must share, or null if it may have its own. */
  @Nullable Channel toShare() {
    lanes.keySet().removeIf(channel -> !channel.isOpen());
    return lanes.size() < limit
        ? null
        : Collections.min(lanes.entrySet(), Map.Entry.comparingByValue()).getKey();
  }

  void addLane(Channel channel) {
    lanes.merge(channel, 1, Integer::sum);
  }

  /** Forgets one lane of a channel, and returns true if the channel has no other. */
  boolean removeLane(Channel channel) {
    return lanes.computeIfPresent(channel, (key, count) -> count == 1 ? null : count - 1) == null;
  }
}
