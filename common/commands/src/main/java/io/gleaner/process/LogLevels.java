package io.gleaner.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.gleaner.ledger.Ledger;
import org.slf4j.LoggerFactory;

/** Sets the levels of loggers if Logback is the logging backend, which a library cannot assume. */
public final class LogLevels {
  private LogLevels() {}

  /** Sets a logger's level, given by a name such as {@code DEBUG}. Does nothing without Logback. */
  public static void set(String logger, String level) {
    if (LoggerFactory.getILoggerFactory().getClass().getName().startsWith("ch.qos.logback.")) {
      Logback.set(logger, level);
    }
  }

  /** A class of its own, so that it is loaded only where Logback is present. */
  private static final class Logback {
    static void set(String name, String level) {
      if (LoggerFactory.getLogger(name) instanceof Logger logger) {
        logger.setLevel(Level.toLevel(level));
      }
    }
  }

  /** Keeps the workers of a run from logging the outages that the run reports once for all. */
  public static void leaveOutagesToRun() {
    set(Ledger.class.getName(), "ERROR");
  }
}
