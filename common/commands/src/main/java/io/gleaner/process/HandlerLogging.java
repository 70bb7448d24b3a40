package io.gleaner.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.status.Status;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Extends {@link ProgramLogging} to the loggers of a Java handler that shares its Logback. */
public final class HandlerLogging {
  private static final String GLEANER = "io.gleaner";
  private static final List<String> LIBRARIES =
      List.of("io.lettuce", "io.netty", "reactor", "com.rabbitmq");

  private HandlerLogging() {}

  /**
   * Configures all loggers but those of Gleaner and its libraries, in place of an earlier handler's
   * configuration.
   *
   * @param file the handler's logback.xml, or null to print INFO and above on standard error
   */
  public static synchronized void configure(@Nullable URL file) {
    LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
    Map<String, Level> levels =
        logging.getLoggerList().stream()
            .filter(it -> it.getName().startsWith(GLEANER) && it.getLevel() != null)
            .collect(Collectors.toMap(Logger::getName, Logger::getLevel));
    logging.reset();
    logging.getStatusManager().clear();
    levels.forEach((name, level) -> logging.getLogger(name).setLevel(level));
    keepApart(logging, GLEANER);
    for (String library : LIBRARIES) {
      keepApart(logging, library);
      logging.getLogger(library).setLevel(Level.ERROR);
    }
    if (file == null || !apply(logging, file)) {
      Logger root = logging.getLogger("ROOT");
      root.setLevel(Level.INFO);
      root.addAppender(started(new LineAppender(), logging));
    }
  }

  private static void keepApart(LoggerContext logging, String name) {
    logging.getLogger(name).setAdditive(false);
    logging.getLogger(name).addAppender(started(new ProgramLogging.MessageAppender(), logging));
  }

  private static Appender<ILoggingEvent> started(
      Appender<ILoggingEvent> appender, LoggerContext logging) {
    appender.setContext(logging);
    appender.start();
    return appender;
  }

  /** Returns false, after a warning, if the file has an error. */
  private static boolean apply(LoggerContext logging, URL file) {
    List<String> errors;
    try {
      JoranConfigurator configurator = new JoranConfigurator();
      configurator.setContext(logging);
      configurator.doConfigure(file);
      errors =
          logging.getStatusManager().getCopyOfStatusList().stream()
              .filter(status -> status.getLevel() == Status.ERROR)
              .map(Status::getMessage)
              .toList();
    } catch (JoranException e) {
      errors = List.of(String.valueOf(e.getMessage()));
    } catch (LinkageError e) {
      errors = List.of("this Java lacks the module java.xml");
    }
    if (!errors.isEmpty()) {
      logging
          .getLogger(GLEANER)
          .warn(
              "{} cannot be applied, so the handler's log goes to standard error: {}",
              file,
              errors.get(0));
    }
    return errors.isEmpty();
  }

  /** Writes each message to standard error with its level, its logger and its stack trace. */
  private static final class LineAppender extends AppenderBase<ILoggingEvent> {
    @Override
    protected void append(ILoggingEvent event) {
      IThrowableProxy thrown = event.getThrowableProxy();
      String text =
          "%s %s: %s%n%s"
              .formatted(
                  event.getLevel(),
                  event.getLoggerName(),
                  event.getFormattedMessage(),
                  thrown == null ? "" : ThrowableProxyUtil.asString(thrown));
      System.err.writeBytes(text.getBytes(StandardCharsets.UTF_8));
    }
  }
}
