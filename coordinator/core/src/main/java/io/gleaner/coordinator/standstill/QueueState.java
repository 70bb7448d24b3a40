package io.gleaner.coordinator.standstill;

import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.failure.GleanerException;
import io.gleaner.queue.QueueAdmin;
import java.util.function.Supplier;

/** What a look at a Job's queue has shown. */
public sealed interface QueueState {
  /** Counts the messages on a connection of its own, which it closes again. It does not throw. */
  static QueueState read(Supplier<QueueAccess> connect) {
    try (QueueAccess queue = connect.get()) {
      return new Counted(queue.admin().depth());
    } catch (GleanerException e) {
      String error = String.valueOf(e.getMessage());
      return switch (e.kind()) {
        case TRANSIENT -> new Unreachable(error);
        case PERMANENT -> new Deleted(error);
        default -> new Unknown(error);
      };
    }
  }

  /** Returns why counting the messages has failed, or an empty text. */
  default String error() {
    return "";
  }

  /** Returns true if the queue is known to have nothing to deliver. */
  default boolean isEmpty() {
    return this instanceof Deleted || (this instanceof Counted it && it.depth().items() == 0);
  }

  /** Returns how many messages the broker itself is known to have taken out of the queue. */
  default long returned() {
    return this instanceof Counted it ? it.depth().returned() : 0;
  }

  /** The queue was not looked at. */
  record NotRead() implements QueueState {}

  /** The broker has counted the messages. */
  record Counted(QueueAdmin.Depth depth) implements QueueState {}

  /** The broker has no such queue. */
  record Deleted(String error) implements QueueState {}

  /** The broker or the queue does not answer. */
  record Unreachable(String error) implements QueueState {}

  /** Nothing is known, for example because this process may not read the queue. */
  record Unknown(String error) implements QueueState {}
}
