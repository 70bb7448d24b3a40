package io.gleaner.ledger;

/**
 * Names the part of a message log that is a Job's list.
 *
 * @param log the id in the log's first line, or an empty string if the Job takes no messages
 * @param round the last round whose messages belong to the list, counting from 1
 */
public record MessageMark(String log, int round) {
  /** The mark of a Job whose items do not come from a queue. */
  public static final MessageMark NONE = new MessageMark("", 0);

  public boolean isPresent() {
    return !log.isEmpty();
  }
}
