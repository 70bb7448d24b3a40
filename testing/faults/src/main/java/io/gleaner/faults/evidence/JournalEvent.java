package io.gleaner.faults.evidence;

/**
 * One line of the journal. All processes of a run append to one file, so the lines are in the order
 * of the events.
 *
 * @param line the line's number, from 0
 * @param millis the machine's uptime
 * @param worker the worker or other process that the line is about, or {@code -}
 * @param index the item's index or the fault's number, or -1 if there is neither
 * @param attempt the attempt's number, or 0
 * @param token the fencing token, or 0
 * @param pid the process id, or 0
 * @param detail a word whose meaning depends on the kind, or {@code -}
 */
public record JournalEvent(
    int line,
    long millis,
    EventKind kind,
    String worker,
    int index,
    int attempt,
    long token,
    long pid,
    String detail) {
  /** The detail of a {@link EventKind#HEALED} event whose fault may have affected all processes. */
  public static final String SERVERS = "servers";

  /** The detail of a {@link EventKind#HEALED} event whose fault removed messages from the queue. */
  public static final String QUEUE = "queue";

  /** The detail of a worker that was {@link EventKind#KILLED} by the crash of its host. */
  public static final String WITH_HOST = "host";

  /** The target of a {@link EventKind#HEALED} event whose fault paused the run's machine. */
  public static final String MACHINE = "machine";

  /** The detail of a worker that was {@link EventKind#FROZEN} without its guard and handlers. */
  public static final String WORKER_ONLY = "worker";

  /** The prefix of the ids of coordinators. */
  public static final String COORDINATOR = "run";

  /** The prefix of the ids of {@code gleaner retry} processes. */
  public static final String RETRY = "retry";

  private static final int WORDS = 8;

  /**
   * Parses a line of the journal.
   *
   * @throws IllegalArgumentException if the line is malformed
   */
  public static JournalEvent parse(int number, String line) {
    String[] words = line.split(" ", -1);
    if (words.length != WORDS) {
      throw new IllegalArgumentException("line " + (number + 1) + " of the journal: " + line);
    }
    return new JournalEvent(
        number,
        Math.round(Double.parseDouble(words[0]) * 1000),
        EventKind.valueOf(words[1]),
        words[2],
        Integer.parseInt(words[3]),
        Integer.parseInt(words[4]),
        Long.parseLong(words[5]),
        Long.parseLong(words[6]),
        words[7]);
  }

  /** Formats the event as a line of the journal. */
  public String text() {
    return "%d.%03d %s %s %d %d %d %d %s"
        .formatted(millis / 1000, millis % 1000, kind, worker, index, attempt, token, pid, detail);
  }

  /** Returns a copy with the given detail. */
  public JournalEvent withDetail(String other) {
    return new JournalEvent(line, millis, kind, worker, index, attempt, token, pid, other);
  }

  /** Returns true if a handler or its child process wrote this line. */
  public boolean byHandler() {
    return switch (kind) {
      case START, TICK, LEFT, PAUSED, SAVED, SUICIDE, END, QUIT -> true;
      case BEGAN,
          EXIT,
          GONE,
          KILLED,
          ASKED,
          FROZEN,
          THAWED,
          CANCEL,
          CANCELLED,
          SCALE,
          FAULT,
          HEALED,
          OVER ->
          false;
    };
  }
}
