package io.gleaner.api;

import io.gleaner.item.ItemNames;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the notices of a caller that has set no listener for them. */
final class NoticeLog {
  private static final Logger LOG = LoggerFactory.getLogger(Gleaner.class);

  /** A client's worker begins each notice with the name of the Job. */
  private static final Pattern JOB_PREFIX = Pattern.compile("^Job [-a-z0-9]+: ");

  private NoticeLog() {}

  /**
   * Logs a notice at level INFO.
   *
   * @param hosted whether the handler runs in this JVM. It logs its failed attempts itself, at a
   *     limited rate, so their notices get the level DEBUG.
   */
  static void log(String notice, boolean hosted) {
    if (hosted
        && ItemNames.PRINTED_LINE.matcher(JOB_PREFIX.matcher(notice).replaceFirst("")).matches()) {
      LOG.debug(notice);
    } else {
      LOG.info(notice);
    }
  }
}
