package io.gleaner.queue.amqp;

import java.util.UUID;

/**
 * The names of a Job's queues on the broker.
 *
 * @param items the queue of the Job's items
 * @param returned the queue for messages that the broker dead-letters, for example at a delivery
 *     limit
 * @param foreign the queue for messages that do not belong to the Job
 */
public record QueueNames(String items, String returned, String foreign) {
  /** Returns the queue names for the Job with this name. */
  public static QueueNames of(String job) {
    String items = "gleaner." + job;
    return new QueueNames(items, items + ".returned", items + ".foreign");
  }

  /** Returns a new name for a temporary queue, to which the same policies and permissions apply. */
  String newScratch() {
    return items + ".scratch-" + UUID.randomUUID();
  }
}
