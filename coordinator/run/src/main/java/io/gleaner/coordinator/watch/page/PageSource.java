package io.gleaner.coordinator.watch.page;

import io.gleaner.coordinator.watch.statistics.JobOverview;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.ledger.JobSnapshot;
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

  /**
   * Returns a page of the failed items of a Job.
   *
   * @throws io.gleaner.failure.GleanerException if they cannot be read now
   */
  FailureIndex.Page failures(String at, FailureIndex.Choice choice, int from, int size);

  /** Works like the action {@code retry}, but only for some of the failed items. */
  String retry(String at, FailureIndex.Choice choice);

  sealed interface Sight {}

  /** Returns the word for a Job's state, which is that of {@code gleaner status} or Finishing. */
  static String statusOf(JobSnapshot job) {
    return job.view().draining() ? "Finishing" : Texts.status(job);
  }

  /**
   * The view of a Job with items.
   *
   * @param actions some of finish, suspend, resume, retry, scale, stop, cancel and delete
   * @param last whether this is the final snapshot
   * @param parameters the JSON of a submitted Job's parameters, or an empty text
   */
  record OfJob(
      JobOverview picture, String status, List<String> actions, boolean last, String parameters)
      implements Sight {
    /** Creates a view without parameters, whose status is that of the Job in the ledger. */
    public OfJob(JobOverview picture, List<String> actions, boolean last) {
      this(picture, statusOf(picture.job()), actions, last, "");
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
   * A list of applied objects.
   *
   * @param whenEmpty the sentence that is shown if there are no tables
   */
  record Listing(String title, List<Section> tables, String whenEmpty) implements Sight {}

  /**
   * One table of a {@link Listing}.
   *
   * @param columns the upper-case headings of the rows' cells
   */
  record Section(String heading, List<String> columns, List<Row> rows) {}

  /** An object in a {@link Listing}. {@code at} is its location for {@link #look}. */
  record Row(String name, String at, List<String> cells) {}

  /**
   * The list of all Jobs on the servers. Its location is empty, or a question mark and a part of a
   * name. A Job's location is its name.
   *
   * @param whenEmpty the sentence that is shown if there are no sections
   * @param problem sentences about an outage of the servers, or an empty text
   * @param now the time in milliseconds since the epoch, like those of the rows
   */
  record AllJobs(List<JobSection> sections, String whenEmpty, String problem, long now)
      implements Sight {}

  /** The first of the {@code count} Jobs that belong under a heading. */
  record JobSection(String heading, int count, List<JobRow> rows) {}

  /**
   * One of {@link AllJobs}.
   *
   * @param reason a sentence on why the Job has failed or stands still, or an empty text
   * @param total the number of items, or -1 if more may come
   * @param perSecond how many items end per second, or 0 if that is unknown
   * @param endedAt when the Job ended, or 0 if it is open or the time is unknown
   */
  record JobRow(
      String name,
      String status,
      String reason,
      boolean needsAttention,
      long done,
      long failed,
      long total,
      double perSecond,
      long createdAt,
      long endedAt) {}
}
