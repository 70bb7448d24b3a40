package io.gleaner.coordinator.cli.monitor;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;

/** Remembers whether a server answers, and says when an outage begins and when it ends. */
final class ServerHealth {
  private final String server;
  private final Notices notices;
  private volatile String error = "";

  ServerHealth(String server, Notices notices) {
    this.server = server;
    this.notices = notices;
  }

  /** Returns a sentence on why the last request has failed, or an empty text if it has not. */
  String error() {
    return error;
  }

  /** Works like {@link #check}, but throws a configuration error, such as a wrong password. */
  void checkAtStart(Runnable request) {
    try {
      request.run();
    } catch (GleanerException e) {
      if (e.kind() == ErrorKind.CONFIGURATION) {
        throw e;
      }
      failed(e);
    }
  }

  /** Makes a request to the server, and notes its outcome. */
  void check(Runnable request) {
    try {
      request.run();
      if (!error.isEmpty()) {
        error = "";
        notices.say(server + " answers again.");
      }
    } catch (GleanerException e) {
      failed(e);
    }
  }

  private void failed(GleanerException failure) {
    boolean isNew = error.isEmpty();
    error = RetryLoop.sentence(Monitor.reasonFor(failure));
    if (isNew) {
      notices.say("%s is not available, and the monitor keeps trying. %s".formatted(server, error));
    }
  }
}
