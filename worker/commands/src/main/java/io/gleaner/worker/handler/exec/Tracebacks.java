package io.gleaner.worker.handler.exec;

import io.gleaner.item.Bytes;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Puts each traceback of the Python runner into its item's log, and shows only a worker's first
 * traceback of each kind. Thread-safe.
 */
final class Tracebacks {
  /** The most that a traceback adds to a reply; see MAX_TRACEBACK_BYTES in runner.py. */
  static final int MAX_BYTES = 1 << 20;

  /** Bounds the memory for code that generates its exception classes or its file names. */
  private static final int MAX_KINDS = 1_000;

  private final Set<String> shownKinds = new HashSet<>();
  private final AtomicBoolean hasLeftOut = new AtomicBoolean();

  /**
   * The traceback in a reply.
   *
   * @param kind is equal for errors that are alike, and empty if the text is only for the log
   */
  record Traceback(String kind, String text) {
    static final Traceback NONE = new Traceback("", "");
  }

  /** Adds a traceback to the standard error of its attempt. */
  void write(Traceback traceback, ItemStderr errors) {
    if (traceback.text().isEmpty()) {
      return;
    }
    byte[] text = Bytes.utf8(traceback.text()).array();
    if (traceback.kind().isEmpty()) {
      errors.keep(text, text.length);
    } else if (isFirst(traceback.kind())) {
      errors.accept(text, text.length);
    } else {
      errors.keep(text, text.length);
      if (!hasLeftOut.getAndSet(true)) {
        errors.warn("Repeated tracebacks are not shown. The items' logs have all of them.");
      }
    }
  }

  private synchronized boolean isFirst(String kind) {
    return shownKinds.size() < MAX_KINDS && shownKinds.add(kind);
  }
}
