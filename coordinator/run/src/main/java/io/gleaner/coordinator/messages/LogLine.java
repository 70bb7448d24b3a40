package io.gleaner.coordinator.messages;

import io.gleaner.item.Bytes;
import java.util.BitSet;

/** One line of a message log. An id is an empty string if the message had none. */
sealed interface LogLine {
  /** The first line, which names the log and its Job. */
  record Header(String log, String job) implements LogLine {}

  /**
   * The beginning of a round.
   *
   * @param unfinished how many of the earlier messages had not succeeded, or -1 if it is unknown
   */
  record Round(String queue, long unfinished) implements LogLine {}

  /**
   * All messages that Jobs leave out, by their indexes among the log's items.
   *
   * @param job the uid of the last Job that ignores this line
   * @param items those that a user has given up
   * @param superseded those whose place a later, equal message has taken
   */
  record GivenUp(String job, BitSet items, BitSet superseded) implements LogLine {}

  /**
   * A message that is an item.
   *
   * @param repeat whether it was redelivered, and equals a logged message
   */
  record Item(Bytes body, String id, LoggedDetails details, boolean repeat) implements LogLine {
    long fingerprint() {
      return SeenMessages.fingerprint(id, body, details);
    }
  }

  /** A message that was left out, because the log has one with the same id and body. */
  record Duplicate(String id) implements LogLine {}

  /** A message whose body is too large for an item, and is in a file beside the log. */
  record Oversized(String file, String id, LoggedDetails details, long fingerprint)
      implements LogLine {}

  /**
   * A message with the end header.
   *
   * @param stale whether it is the redelivered end message of an earlier round
   */
  record EndMessage(Bytes body, String id, LoggedDetails details, boolean stale)
      implements LogLine {}

  /**
   * The end of a round.
   *
   * @param waiting the number of messages that still waited, or -1 if it is unknown
   * @param consumers the number of consumers that the broker still counted, if that is known
   */
  record End(EndReason reason, long waiting, int consumers) implements LogLine {}

  /** A step in the life of a consumer. */
  enum Consumer implements LogLine {
    /** A consumer is about to start. */
    CONSUMING,
    /** It is about to be cancelled, after which the broker does not count it any more. */
    STOPPING,
    /** It goes on with another window, and the broker has all its acknowledgements. */
    RESIZED,
    /** Its connection holds no more messages. */
    STOPPED
  }
}
