package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Remedy;
import io.gleaner.ledger.WorkerReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gathers what workers report about suspicious successes, into one notice for each kind. */
public final class SuccessNotices {

  private static final int MAX_NAMED = 5;

  private final JobSession session;

  /** The names of the items that only a rule has accepted, by their indexes. */
  private final SortedMap<Long, String> emptyItems = new TreeMap<>();

  private @Nullable String withTemporaryPath;

  SuccessNotices(JobSession session) {
    this.session = session;
  }

  /** Returns the notices for a reader of the results, who may not have seen the run's messages. */
  public static List<String> recall(JobSession session, FrontEnd frontEnd) {
    SuccessNotices all = new SuccessNotices(session);
    WorkerReport.parse(session.calls().streams(streams -> WorkerReport.read(streams, 0)))
        .forEach(all::add);
    return all.notices(frontEnd);
  }

  void add(WorkerReport report) {
    String[] fields = report.sentence().split(" ", 2);
    if (report.kind() == WorkerReport.Kind.ACCEPTED_WITH_MESSAGE
        && fields.length == 2
        && fields[0].matches("\\d{1,18}")) {
      emptyItems.put(Long.valueOf(fields[0]), fields[1]);
    } else if (report.kind() == WorkerReport.Kind.TEMPORARY_PATH) {
      withTemporaryPath = report.sentence();
    }
  }

  List<String> notices(FrontEnd frontEnd) {
    List<String> notices = new ArrayList<>();
    if (!emptyItems.isEmpty()) {
      notices.add(
          "%s succeeded only by --on-exit, with empty output and a message on standard error: %s. If those messages are errors, remove their cause and %s."
              .formatted(
                  (areAllKnown() ? "" : "at least ") + Texts.count(emptyItems.size(), "item"),
                  firstOf(emptyItems.values()),
                  redo(areAllKnown() ? emptyItems.keySet() : Set.of(), frontEnd)));
    }
    if (withTemporaryPath != null) {
      notices.add(
          "the result of %s has the temporary path that {output} stood for, which is gone now. Print the file's final name instead."
              .formatted(withTemporaryPath));
    }
    return notices;
  }

  /** The reports on the items of earlier lists have gone with those versions of the Job. */
  private boolean areAllKnown() {
    return !session.spec().hasLineage() && emptyItems.size() < WorkerReport.MAX_EMPTY_ITEMS;
  }

  /** Lists the first few of some items' names. */
  private static String firstOf(Collection<String> names) {
    return names.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
        + (names.size() > MAX_NAMED ? " and others" : "");
  }

  /** Says how to run some items again. Without their indexes, it says how to run all items. */
  private String redo(Set<Long> indexes, FrontEnd reader) {
    if (session.job().isGenerated()) {
      return "run those items again";
    }
    FrontEnd frontEnd = session.provenance().frontEndFor(reader);
    if (frontEnd == FrontEnd.RUN && !indexes.isEmpty() && !session.spec().isRenumbered()) {
      return "repeat the run with --refresh --new-command --redo "
          + indexes.stream()
              .map(index -> Long.toString(index + 1))
              .collect(Collectors.joining(","));
    }
    return frontEnd.word(Remedy.startAnew(session.job().value()));
  }
}
