package io.gleaner.queue.amqp;

import java.util.List;

/** Lets the tests of other modules read the messages that a Job's workers have set aside. */
public final class ForeignMessages {
  private ForeignMessages() {}

  /** Removes the messages from the Job's queue of foreign messages, and returns their bodies. */
  public static List<String> take(String broker, String job) {
    AmqpBackend backend = new AmqpBackend(broker, job, QueueType.QUORUM);
    return backend.takeForeign().stream().map(message -> message.body().text()).toList();
  }
}
