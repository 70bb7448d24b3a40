package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.LeftFilesReport;
import io.gleaner.ledger.WorkerReport;
import io.gleaner.shell.ShellScript;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Tells the user about files that items leave in places that are thrown away: once for each kind of
 * place when the first is found, and with a count at the end. Not thread-safe.
 */
public final class LeftFileNotices {
  private final Notices notices;
  private final FrontEnd frontEnd;
  private final Set<String> named = new HashSet<>();

  /** The latest report of each worker about each place. */
  private final Map<Source, LeftFilesReport> latest = new LinkedHashMap<>();

  private record Source(String worker, String place, String keptIn) {}

  LeftFileNotices(FrontEnd frontEnd, Notices notices) {
    this.frontEnd = frontEnd;
    this.notices = notices;
  }

  /** Repeats the counts for a reader of the results, who may not have seen the run's messages. */
  public static void recall(JobSession session, FrontEnd frontEnd, Notices notices) {
    LeftFileNotices all = new LeftFileNotices(frontEnd, notices);
    for (WorkerReport report :
        WorkerReport.parse(session.calls().streams(streams -> WorkerReport.read(streams, 0)))) {
      LeftFilesReport.of(report)
          .ifPresent(left ->
              all.latest.put(new Source(report.worker(), left.place(), left.keptIn()), left));
    }
    all.summarize(worker -> List.of());
    all.latest.values().stream()
        .filter(it -> it.count() != 0)
        .map(it ->
            it.kept() > 0
                ? "%s has kept them in %s. %s"
                    .formatted(it.host(), it.keptIn(), it.fix().advice(frontEnd))
                : it.fix().advice(frontEnd))
        .distinct()
        .forEach(notices::say);
  }

  void add(String worker, LeftFilesReport report) {
    latest.put(new Source(worker, report.place(), report.keptIn()), report);
    if (named.add(report.place())) {
      notices.say(report.notice(frontEnd));
    }
  }

  /** Returns whether a worker has reported a file, and not yet its count. */
  boolean awaitsCount() {
    return !latest.values().stream().allMatch(LeftFileNotices::isCounted);
  }

  private static boolean isCounted(LeftFilesReport report) {
    return report.count() != LeftFilesReport.NOT_COUNTED;
  }

  /**
   * Says how many files were left, and how to fetch those that hosts keep.
   *
   * @param logins returns the command that logs in to a worker's host, or nothing if there is none
   */
  void summarize(Function<String, List<String>> logins) {
    Map<String, List<LeftFilesReport>> byPlace = new LinkedHashMap<>();
    Map<String, Long> keptByLine = new LinkedHashMap<>();
    latest.forEach((source, report) -> {
      byPlace.computeIfAbsent(report.place(), place -> new ArrayList<>()).add(report);
      List<String> login = report.kept() > 0 ? logins.apply(source.worker()) : List.of();
      if (!login.isEmpty()) {
        keptByLine.merge(fetchLine(login, report.keptIn()), report.kept(), Long::sum);
      }
    });
    for (List<LeftFilesReport> reports : byPlace.values()) {
      // A worker that was lost has reported one file, and no count.
      long total = reports.stream().mapToLong(it -> isCounted(it) ? it.count() : 1).sum();
      boolean isExact = reports.stream().allMatch(LeftFileNotices::isCounted);
      if (total > 0) {
        notices.say((isExact ? "" : "at least ") + reports.get(0).summary(total));
      }
    }
    if (latest.values().stream().anyMatch(it -> !it.keptIn().isEmpty() && it.kept() < it.count())) {
      notices.say("not all of them were kept, because a host keeps at most 1 GiB.");
    }
    keptByLine.forEach((line, count) ->
        notices.say(
            "%s can be fetched, until another Job leaves files on that host: %s"
                .formatted(Texts.count(count, "file"), line)));
  }

  /** Returns a shell command that fetches the files into a folder named after their host. */
  private static String fetchLine(List<String> login, String folder) {
    List<String> words = new ArrayList<>(login);
    words.add("cd " + ShellScript.quote(folder) + " && tar -cf - -- *");
    String here = ShellScript.quote("from-" + folder.substring(folder.lastIndexOf('/') + 1));
    return "mkdir -p %1$s && %2$s | tar -C %1$s -xf -"
        .formatted(here, words.stream().map(ShellScript::quote).collect(Collectors.joining(" ")));
  }
}
