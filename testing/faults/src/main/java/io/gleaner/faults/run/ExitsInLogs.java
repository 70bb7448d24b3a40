package io.gleaner.faults.run;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.JournalEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the exit codes of launched workers. Only their coordinator sees those, and it appends them
 * to the workers' logs unless it is killed first.
 */
final class ExitsInLogs {
  private static final Pattern END = Pattern.compile("ended with exit code (\\d+) at ");

  private ExitsInLogs() {}

  /** Returns the journal with the exit codes from the logs filled in. */
  static List<JournalEvent> added(List<JournalEvent> journal, Path logs) {
    return journal.stream()
        .map(event ->
            event.kind() == EventKind.GONE
                ? event.withDetail(code(logs.resolve(event.worker() + ".log")))
                : event)
        .toList();
  }

  private static String code(Path log) {
    try {
      // Read the log as Latin-1, because a handler may have written any bytes to it.
      Matcher end = END.matcher(Files.readString(log, StandardCharsets.ISO_8859_1));
      return end.find() ? end.group(1) : "-";
    } catch (IOException noLog) {
      return "-";
    }
  }
}
