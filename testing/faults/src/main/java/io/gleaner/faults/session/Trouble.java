package io.gleaner.faults.session;

import java.util.Locale;

/**
 * A disturbance of one run.
 *
 * @param moment when the trouble occurs
 * @param amount a delay in milliseconds or a number of finished items, depending on the moment
 */
public record Trouble(Kind kind, Moment moment, int amount) {
  /** Stands for an undisturbed run. */
  static final Trouble NONE = new Trouble(Kind.NONE, Moment.STARTING, 0);

  /** The kinds of trouble, each with its name for reports. */
  public enum Kind {
    NONE("none"),
    CTRL_C("Ctrl-C"),
    /** A second Ctrl-C follows soon after the first. */
    CTRL_C_TWICE("Ctrl-C twice"),
    /** The user presses Ctrl-Z, and types {@code fg} some seconds later. */
    CTRL_Z("Ctrl-Z, then fg"),
    /** The user closes the terminal window. */
    CLOSED_TERMINAL("terminal closed"),
    TERMINATED("SIGTERM of the coordinator"),
    KILLED_WORKER("kill -9 of a worker"),
    KILLED("kill -9 of the coordinator"),
    /** The reader of the output exits early. */
    CLOSED_PIPE("| head"),
    /** The state folder's disk is full for a while. */
    FULL_DISK("disk full and freed");

    private final String words;

    Kind(String words) {
      this.words = words;
    }

    /** Returns the kind's name for reports. */
    public String words() {
      return words;
    }
  }

  /** When a trouble occurs. */
  public enum Moment {
    /**
     * The trouble occurs {@code amount} milliseconds after the line was typed, possibly while Java
     * starts.
     */
    STARTING,
    /** The trouble occurs when {@code amount} items are done. */
    WORKING,
    /** The trouble occurs {@code amount} milliseconds after the last item is done. */
    ENDING
  }

  /** Returns the trouble's kind and moment for reports. */
  public String words() {
    return kind == Kind.CLOSED_PIPE
        ? kind.words()
        : kind.words() + " " + moment.name().toLowerCase(Locale.ROOT);
  }
}
