package io.gleaner.coordinator.watch.page;

import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.coordinator.watch.statistics.JobOverview;
import java.util.List;

/**
 * Supplies what a {@link PageServer} shows, and performs the actions of its buttons. Methods are
 * called by several threads, and may wait for servers.
 */
public interface PageSource {
  /**
   * Returns the current view.
   *
   * @param at the location of a {@link Row} that the user has opened, or empty for the start page
   * @throws io.gleaner.failure.GleanerException if the object is gone or cannot be read now
   */
  Sight look(String at);

  /**
   * Performs a button's action. {@code count} is the wanted number of workers for {@code scale}.
   *
   * @return a sentence about the outcome, or an empty string if the page will show it anyway
   * @throws io.gleaner.failure.GleanerException if the action is not possible
   */
  String act(String at, String action, int count);

  /**
   * Returns the last lines of an item's log, as plain text.
   *
   * @param item the item's number, from 1, or the negative index of an item that was done before an
   *     update
   * @throws io.gleaner.failure.GleanerException if the log cannot be read now
   */
  List<String> log(String at, long item);

  sealed interface Sight {}

  /**
   * The view of a Job with items. The actions are among finish, suspend, resume, retry, scale, stop
   * and delete. {@code last} marks the final snapshot.
   */
  record OfJob(JobOverview picture, String status, List<String> actions, boolean last)
      implements Sight {
    /** Creates a view whose status is that of the Job in the ledger. */
    public OfJob(JobOverview picture, List<String> actions, boolean last) {
      this(
          picture,
          picture.job().view().draining() ? "Finishing" : Texts.status(picture.job()),
          actions,
          last);
    }
  }

  /** Returns the actions among resume, finish and suspend that a Job in this state offers. */
  static List<String> suspensionActions(boolean suspended, boolean draining) {
    return draining
        ? List.of("resume", "suspend")
        : suspended ? List.of("resume") : List.of("finish", "suspend");
  }

  /** The view of an object that is shown only as text. The status is a single word. */
  record InWords(String name, String status, String text, List<String> actions) implements Sight {}

  /**
   * A list of Jobs or other objects.
   *
   * @param whenEmpty the sentence that is shown if there are no sections
   * @param hasFilter whether {@link #look} takes a question mark and a part of a name as a location
   * @param problem sentences about an outage of the servers, or an empty text
   */
  record Listing(
      String title, List<Section> sections, String whenEmpty, boolean hasFilter, String problem)
      implements Sight {}

  /**
   * One table of a list.
   *
   * @param columns the upper-case headings of the rows' cells
   * @param omitted how many further rows are left out
   */
  record Section(String heading, List<String> columns, List<Row> rows, int omitted) {}

  /** An object in a list. {@code at} is its location for {@link #look}. */
  record Row(String name, String at, List<String> cells) {}
}
