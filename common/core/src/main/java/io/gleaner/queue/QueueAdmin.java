package io.gleaner.queue;

/** Creates, inspects and deletes the queues of a Job. */
public interface QueueAdmin extends AutoCloseable {
  /**
   * Connects to the server now, and throws if that fails. Without this call, the connection is made
   * on first use.
   */
  default void connect() {}

  /**
   * Declares the Job's item queue and its companion queues for returned and foreign messages. On a
   * broker, a submitted Job gets the latter only from a worker that needs it. Throws a
   * configuration error if a queue with the same name but different properties exists.
   *
   * @return true if the item queue did not exist, which means that any items published earlier are
   *     gone. A broker is not asked this for a submitted Job, whose items nobody could publish
   *     again, and the result is then false.
   */
  boolean create();

  /**
   * Verifies that the broker keeps a message that is requeued twice, and throws if it does not.
   * Waits while the broker blocks publishers.
   */
  default void verifyRedelivery() {}

  /**
   * Counts the messages that are ready for delivery. Throws a permanent error if the queue does not
   * exist, and a transient one if it cannot be queried.
   */
  Depth depth();

  /**
   * Returns whether the item queue is absent for certain. One node of a cluster may not know a
   * queue that exists, so this throws a transient error unless the majority can be reached.
   */
  default boolean confirmAbsence() {
    return true;
  }

  /** Moves the dead-lettered messages back to the item queue, and returns how many it has moved. */
  default long putBackReturned() {
    return 0;
  }

  /**
   * Deletes the item queue if it stays unresponsive although a newly created queue works. RabbitMQ
   * 3.10 can leave a queue in that state forever if it is killed soon after creating it. Throws a
   * transient error until the queue has been unresponsive long enough to be sure.
   */
  default void deleteIfStuck() {}

  /**
   * Deletes the Job's item queue and its companion queues, with all their messages. Missing queues
   * are ignored. On a broker, to which other programs can publish, the queue of foreign messages is
   * kept and reported unless it is empty and unused.
   */
  void delete();

  @Override
  void close();

  /**
   * The numbers of messages that are ready for delivery.
   *
   * @param items messages in the Job's item queue
   * @param returned messages that the broker dead-lettered, for example at a delivery limit
   * @param foreign messages that were set aside because they do not belong to this Job. A broker
   *     does not count them for a submitted Job.
   */
  record Depth(long items, long returned, long foreign) {}
}
