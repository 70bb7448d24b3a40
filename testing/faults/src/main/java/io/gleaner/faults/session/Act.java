package io.gleaner.faults.session;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * One typed command line and its outcome. Times are the machine's uptime in milliseconds, and items
 * are identified by their numbers.
 *
 * @param trouble the trouble that was planned for the line
 * @param anew whether the line is the first of its Job
 * @param struck whether the trouble was actually injected
 * @param began when the shell started the command
 * @param code Gleaner's exit code, if the shell reported it
 * @param interrupts each Ctrl-C that was pressed while the command ran
 * @param resume the resume command that the run printed, if any
 * @param ended when the prompt returned or, for a closed terminal, when the last process ended; -1
 *     if the processes had to be killed
 * @param shown the results that appeared on the screen, including duplicates
 * @param unseen the items that were done but not yet shown when the terminal was closed
 * @param written the results in the output file afterwards
 * @param worked the number of items that succeeded during this command
 * @param done the items of the Job that had succeeded by its end
 */
public record Act(
    String line,
    Trouble trouble,
    boolean anew,
    boolean struck,
    long began,
    OptionalInt code,
    List<Interrupt> interrupts,
    Optional<Resume> resume,
    long ended,
    List<String> shown,
    Set<String> unseen,
    List<ResultLine> written,
    int worked,
    Set<String> done) {
  /** Returns true if the command did not end and had to be killed. */
  public boolean hung() {
    return ended < 0;
  }

  /** Returns true if Gleaner exited with this code. */
  public boolean exited(int wanted) {
    return code.isPresent() && code.getAsInt() == wanted;
  }

  /** Returns true if a trouble of this kind was injected. */
  public boolean hit(Trouble.Kind kind) {
    return struck && trouble.kind() == kind;
  }

  /**
   * One Ctrl-C.
   *
   * @param at when the key was pressed
   * @param answered when the screen acknowledged it, or else when the prompt returned
   * @param waited how long the processes waited for a CPU between the key and the end of the
   *     command
   */
  public record Interrupt(long at, long answered, long waited) {
    /** Returns the time from the key press to the acknowledgement. */
    public long answerMillis() {
      return answered - at;
    }
  }

  /**
   * A resume command that a run has printed.
   *
   * @param wantsInput whether the message says that the command needs the same input again
   */
  public record Resume(String command, boolean wantsInput) {}

  /**
   * One result in an output file.
   *
   * @param number the item's number
   * @param status "done", "failed", or "retried" if a later line of the item replaces this one
   */
  public record ResultLine(String number, String status) {}
}
