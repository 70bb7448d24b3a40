package io.gleaner.worker.hosted;

import io.gleaner.failure.Notices;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Turns what a worker prints into notices. */
final class NoticeStream extends ByteArrayOutputStream {
  private final Notices notices;

  private NoticeStream(Notices notices) {
    this.notices = notices;
  }

  static PrintStream to(Notices notices) {
    return new PrintStream(new NoticeStream(notices), true, StandardCharsets.UTF_8);
  }

  @Override
  public synchronized void flush() {
    String text = toString(StandardCharsets.UTF_8);
    if (text.endsWith("\n")) {
      reset();
      notices.say(text.stripTrailing());
    }
  }
}
