package io.gleaner.faults.run;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.JournalEvent;
import io.gleaner.faults.process.ProcFs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Appends the harness's events to the journal, which the handlers also write. This class is
 * thread-safe.
 */
final class Journal {
  private final Path file;

  Journal(Path file) {
    this.file = file;
  }

  Path file() {
    return file;
  }

  void note(EventKind kind, String worker, String detail) {
    note(kind, worker, -1, detail);
  }

  void note(EventKind kind, String worker, int index, String detail) {
    append(kind, worker, index, 0, detail);
  }

  void ended(String worker, long pid, int code) {
    append(EventKind.EXIT, worker, -1, pid, Integer.toString(code));
  }

  private void append(EventKind kind, String worker, int index, long pid, String detail) {
    long now = ProcFs.uptimeMillis();
    JournalEvent event =
        new JournalEvent(0, now, kind, worker, index, 0, 0, pid, detail.replace(' ', '_'));
    try {
      Files.writeString(
          file, event.text() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the journal", e);
    }
  }
}
