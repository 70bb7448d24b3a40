package io.gleaner.ledger;

/**
 * What a Job remembers about reading its input, so that every later run cuts the same items from
 * it. The next Job of an {@code --update} inherits it.
 *
 * @param cleaned whether the input is cleaned automatically
 * @param slots the parallelism over which the input was divided, or 0 if that plays no part
 * @param updated whether the Job continues an earlier Job of the same name
 * @param lineage the uid of the first Job whose checkpoints this one may use, or empty for its own
 * @param kept how many done items of the list an update has left out of the Job
 * @param work the {@link Provenance#inheritance} from the earlier Job
 * @param redo whether {@code fill --redo-all} has made the Job
 * @param messages the part of a message log that is the Job's list, if it takes messages
 * @param zones whether the Java API writes the time zones in JSON items, which 0.6.0 left out
 * @param strict false for a Job that 0.7.0 or an earlier release has begun. Such a Job keeps blank
 *     lines as items, leaves the names of JSON fields unfilled, and refuses fewer mistakes.
 */
public record InputRule(
    boolean cleaned,
    int slots,
    boolean updated,
    String lineage,
    long kept,
    String work,
    boolean redo,
    MessageMark messages,
    boolean zones,
    boolean strict) {
  /** The rule of a Job that has none stored: every byte is kept. */
  public static final InputRule RAW = first(false, 0, /* strict= */ false);

  /** Returns the rule of a Job that this release begins. */
  public static InputRule forNewJob(boolean cleaned, int slots) {
    return first(cleaned, slots, /* strict= */ true);
  }

  private static InputRule first(boolean cleaned, int slots, boolean strict) {
    return new InputRule(cleaned, slots, false, "", 0, "", false, MessageMark.NONE, false, strict);
  }

  /** Returns the rule of a Job that reads its list as this one does, but inherits nothing. */
  public InputRule forNewLineage() {
    return first(cleaned, slots, strict);
  }

  /** Returns the rule for the Job that replaces this one in an update. */
  public InputRule forUpdate() {
    return new InputRule(cleaned, slots, true, lineage, kept, work, redo, messages, zones, strict);
  }

  /** Returns this rule for a Job that is a redo, or is none. */
  public InputRule withRedo(boolean isRedo) {
    return new InputRule(
        cleaned, slots, updated, lineage, kept, work, isRedo, messages, zones, strict);
  }

  /** Returns this rule for a Job whose list is a part of a message log. */
  public InputRule withMessages(MessageMark mark) {
    return new InputRule(cleaned, slots, updated, lineage, kept, work, redo, mark, zones, strict);
  }

  /** Returns this rule for a Job whose JSON items have time zones. */
  public InputRule withZones() {
    return new InputRule(
        cleaned, slots, updated, lineage, kept, work, redo, messages, true, strict);
  }
}
