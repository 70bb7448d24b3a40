package io.gleaner.queue;

/** Makes, inspects and removes the queues of a Job. */
public interface QueueAdmin extends AutoCloseable {
  /** Reaches the server now, or throws; else that is done when it is needed. */
  default void connect() {}

  /**
   * Declares the Job's queue with its companions (returned and foreign messages); a configuration
   * error when a queue of that name exists with other properties.
   *
   * @return true if the queue was not there before: whatever was published earlier is gone
   */
  boolean create();

  /** Proves that a message survives two returns, or throws; waits while publishers are blocked. */
  default void proveReturns() {}

  /** Counts what is ready; an error is permanent if there is no queue, else transient. */
  Depth depth();

  /**
   * Deletes the queue if it stays silent while a new one works: RabbitMQ 3.10, when killed soon
   * after it made one, may never serve it. Until that is sure it throws a transient error.
   */
  default void deleteIfStuck() {}

  /** Deletes the Job's queue and its companions with all in them; none there is no error. */
  void delete();

  @Override
  void close();

  /** Ready messages: the Job's, those that the broker gave up on, and those of others. */
  record Depth(long items, long returned, long foreign) {}
}
