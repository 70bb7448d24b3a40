package io.gleaner.api;

import io.gleaner.item.ItemNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the notices of a caller that has set no listener for them. */
final class NoticeLog {
  private static final Logger LOG = LoggerFactory.getLogger(Gleaner.class);

  private NoticeLog() {}

  /**
   * Logs a notice at level INFO.
   *
   * @param hosted whether the handler runs in this JVM. It logs its failed attempts itself, at a
   *     limited rate, so their notices get the level DEBUG.
   */
  static void log(String notice, boolean hosted) {
    if (hosted && ItemNames.PRINTED_LINE.matcher(notice).matches()) {
      LOG.debug(notice);
    } else {
      LOG.info(notice);
    }
  }
}
