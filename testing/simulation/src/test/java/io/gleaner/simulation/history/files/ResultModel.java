package io.gleaner.simulation.history.files;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The rules of docs/reference/results.md for one table or one file of JSON Lines. What another Job
 * replaces stays until five later copies have been made, and equal results make no copy.
 */
final class ResultModel {
  private static final int KEPT_COPIES = 5;
  private static final Pattern RESULT = Pattern.compile("result_([A-Za-z0-9]+)_[0-9]+_");

  private final Path file;
  private final Map<String, Content> contents = new HashMap<>();

  /** What the last run was given, if it has completed and nobody has changed its file. */
  private String lastRun = "";

  /**
   * A result or an edit that has been in the file.
   *
   * @param owner the Job that may replace it without a copy, if that Job has a name
   * @param copies how many copies may have been made since it was last in the file
   */
  private record Content(String owner, int copies) {}

  ResultModel(Path file) {
    this.file = file;
  }

  boolean knows(String mark) {
    return contents.containsKey(mark);
  }

  /** Returns whether a path has the name that the latest copy of a table takes from any other. */
  boolean isLatestCopy(Path path) {
    return path.startsWith(file.resolveSibling("." + file.getFileName() + ".replaced"));
  }

  void edited(User.Change change) {
    Matcher result = RESULT.matcher(change.oldText());
    if (change.path().equals(file) && result.find()) {
      // A named Job writes its JSON Lines again to match its list.
      boolean isTable = file.toString().endsWith(".csv");
      int copies = successes(change.oldText()).isEmpty() ? KEPT_COPIES + 1 : 0;
      contents.put(change.mark(), new Content(isTable ? "" : result.group(1), copies));
      lastRun = "";
    }
  }

  /**
   * Notes a run that had this file as its destination.
   *
   * @param completeRun equal texts mean equal results; it is empty if those cannot be foreseen
   */
  void ran(String maker, boolean named, String completeRun, Snapshot before) {
    String old = before.text(file);
    if (named) {
      contents.replaceAll((mark, it) ->
          old.contains(mark) && it.owner().equals(maker)
              ? new Content(maker, KEPT_COPIES + 1)
              : it);
    }
    if (completeRun.isEmpty() || !completeRun.equals(lastRun)) {
      contents.replaceAll((mark, content) -> new Content(content.owner(), content.copies() + 1));
    }
    lastRun = completeRun;
  }

  /** Returns what a step has lost against the rules, and notes what the file holds now. */
  List<String> findLosses(Snapshot after) {
    List<String> losses = new ArrayList<>();
    contents.forEach((mark, content) -> {
      if (content.copies() <= KEPT_COPIES && !after.contains(mark)) {
        losses.add(
            "%s is lost from %s and its copies, after at most %d copies"
                .formatted(mark, file.getFileName(), content.copies()));
      }
    });
    String text = successes(after.text(file));
    contents.replaceAll((mark, it) -> text.contains(mark) ? new Content(it.owner(), 0) : it);
    RESULT
        .matcher(text)
        .results()
        .forEach(it -> contents.put(it.group(), new Content(it.group(1), 0)));
    return losses;
  }

  /** Returns the lines of successful items. A file that has none is not kept. */
  private static String successes(String text) {
    return text.lines().filter(line -> line.contains("done")).collect(Collectors.joining("\n"));
  }
}
