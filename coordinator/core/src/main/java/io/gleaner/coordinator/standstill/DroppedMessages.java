package io.gleaner.coordinator.standstill;

import io.gleaner.coordinator.wording.Texts;

/** Explains messages that the broker has taken out of a Job's queue by itself. */
public final class DroppedMessages {
  private DroppedMessages() {}

  /** Returns two sentences with a leading space, or an empty text if the count is 0. */
  public static String advice(long count) {
    return count == 0
        ? ""
        : " The broker has taken %s out of the queue itself. Remove the broker policy that sets message-ttl, max-length or delivery-limit on this queue."
            .formatted(Texts.count(count, "message"));
  }
}
