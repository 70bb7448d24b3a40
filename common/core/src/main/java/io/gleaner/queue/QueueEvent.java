package io.gleaner.queue;

import io.gleaner.failure.GleanerException;

/**
 * An event that an {@link ItemConsumer} reports to its listener. Events arrive one at a time on the
 * adapter's threads, and the listener must not block. A lane delivers nothing more after its loss
 * has been reported.
 */
public sealed interface QueueEvent {
  /**
   * The connection is open, and lanes can be opened. The lanes of any earlier connection are gone.
   */
  record Up() implements QueueEvent {}

  /**
   * The ledger itself keeps the items until they have ended, so an acknowledgement needs no
   * barrier.
   */
  record KeptByLedger() implements QueueEvent {}

  /**
   * There is no connection, and all lanes are gone. This is reported once until the next {@link
   * Up}, while the adapter keeps reconnecting.
   */
  record Down(String why) implements QueueEvent {}

  /**
   * The broker refuses access for a reason that the user must fix, such as a wrong password or a
   * missing permission. This is reported at once if the operation has never worked, and otherwise
   * after several consecutive refusals. It is reported once until the next {@link Up}, while the
   * adapter keeps retrying.
   */
  record Refused(GleanerException why) implements QueueEvent {}

  /**
   * The broker has delivered an item. Messages that are not valid items are set aside by the
   * adapter and never reported this way.
   */
  record Delivered(Delivery delivery) implements QueueEvent {}

  /**
   * A lane is gone, because its channel closed, the broker cancelled it, or the adapter ended it
   * while the queue was full. Its deliveries have been requeued, or the adapter holds them until it
   * has unpacked them.
   */
  record LaneLost(int lane, String why) implements QueueEvent {}

  /**
   * The adapter has started to set aside or unpack a message. The message's lane holds it until
   * {@link Settled} is reported.
   */
  record SettingAside(DeliveryId delivery) implements QueueEvent {}

  /**
   * A message has been set aside, and {@code why} is a sentence with the reason; or it has been
   * unpacked, and {@code why} is empty.
   */
  record Settled(DeliveryId delivery, String why) implements QueueEvent {}
}
