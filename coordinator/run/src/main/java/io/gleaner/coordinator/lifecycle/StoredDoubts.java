package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.WorkerReport;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The attempts that 0.7.0 has counted as successes although a program in their pipe had failed, and
 * that the user has not accepted. That release recorded them in the workers' reports and in the
 * Job's stamps.
 */
final class StoredDoubts {
  static final String ERROR =
      "a program before the end of its pipe has failed, which Gleaner 0.7.0 counted as a success";

  private static final Pattern REPORT = Pattern.compile("(\\d{1,9}) (\\d{1,18})");

  private final Set<Attempt> attempts = new HashSet<>();

  /** Identifies an attempt by its item's index in the log of results. */
  private record Attempt(long index, long startedAt) {}

  StoredDoubts(LedgerSpec spec, JobFiles files, List<WorkerReport> reports) {
    if (JobParameters.inputRule(spec.parameters()).strict()) {
      return;
    }
    ItemNumbering numbering = files.earlier().numbering();
    for (WorkerReport report : reports) {
      Matcher fields = REPORT.matcher(report.sentence());
      if (report.kind() == WorkerReport.Kind.FAILED_PIPE && fields.matches()) {
        long index = numbering.toLog(Long.parseLong(fields.group(1)));
        attempts.add(new Attempt(index, Long.parseLong(fields.group(2))));
      }
    }
    // A fill or a reader may have no access to a state folder.
    if (Files.isRegularFile(files.stamps().file())) {
      addStamps(files.stamps());
    }
  }

  private void addStamps(StampJournal stamps) {
    Set<Attempt> accepted = new HashSet<>();
    stamps.read((index, subject, value) -> {
      if (subject == StampJournal.FAILED_PIPE) {
        attempts.add(new Attempt(index, value));
      } else if (subject == StampJournal.ACCEPTED_PIPE) {
        accepted.add(new Attempt(index, value));
      }
    });
    attempts.removeAll(accepted);
  }

  boolean isEmpty() {
    return attempts.isEmpty();
  }

  /** Returns whether such an attempt has made a result of the log. */
  boolean concern(ItemResult result) {
    return attempts.contains(new Attempt(result.index(), result.startedAt()));
  }
}
