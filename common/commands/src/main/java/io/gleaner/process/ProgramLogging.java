package io.gleaner.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LogbackServiceProvider;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.gleaner.item.TerminalText;
import java.nio.charset.StandardCharsets;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.Reporter;

/**
 * Sets up logging for all Gleaner programs: plain messages on standard error. It is configured in
 * code and registered with SLF4J by name, because searching for a provider and a configuration file
 * would open every jar at startup.
 */
public final class ProgramLogging extends LogbackServiceProvider {
  /**
   * The system property that sets the level of Gleaner's own loggers. The default level is WARN.
   */
  static final String LEVEL_PROPERTY = "gleaner.log";

  /**
   * Logback's system property for a configuration file. If the user sets it, that file replaces
   * Gleaner's logging setup.
   */
  static final String OTHER_CONFIGURATION = "logback.configurationFile";

  /** Called by SLF4J through reflection. */
  public ProgramLogging() {}

  /**
   * Selects this class as the SLF4J provider, unless the user has their own Logback configuration.
   * Call this before the first logger is created.
   */
  public static void install() {
    if (System.getProperty(OTHER_CONFIGURATION) == null) {
      System.setProperty(LoggerFactory.PROVIDER_PROPERTY_KEY, ProgramLogging.class.getName());
      System.setProperty(Reporter.SLF4J_INTERNAL_VERBOSITY_KEY, "WARN");
    }
  }

  @Override
  public void initialize() {
    LoggerContext logging = (LoggerContext) getLoggerFactory();
    logging.setMDCAdapter(getMDCAdapter());
    configure(logging);
    logging.start();
  }

  private static void configure(LoggerContext logging) {
    logging.getLogger("ROOT").setLevel(Level.ERROR);
    MessageAppender appender = new MessageAppender();
    appender.setContext(logging);
    appender.start();
    logging.getLogger("ROOT").addAppender(appender);
    logging
        .getLogger("io.gleaner")
        .setLevel(Level.toLevel(System.getProperty(LEVEL_PROPERTY), Level.WARN));
  }

  /**
   * Applies Gleaner's logging setup to programs that use these libraries without calling {@link
   * #install}. Logback discovers this class as a service; without it, Logback would print every
   * debug message.
   */
  public static final class Found extends ContextAwareBase implements Configurator {
    /** Called by Logback's service loader. */
    public Found() {}

    @Override
    public ExecutionStatus configure(LoggerContext logging) {
      if (System.getProperty(OTHER_CONFIGURATION) != null) {
        return ExecutionStatus.INVOKE_NEXT_IF_ANY;
      }
      ProgramLogging.configure(logging);
      return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
  }

  /**
   * Writes each log message to standard error with the prefix "gleaner: " and without a stack
   * trace.
   */
  static final class MessageAppender extends AppenderBase<ILoggingEvent> {
    @Override
    protected void append(ILoggingEvent event) {
      String line =
          "gleaner: "
              + TerminalText.clean(String.valueOf(event.getFormattedMessage()))
              + System.lineSeparator();
      System.err.writeBytes(line.getBytes(StandardCharsets.UTF_8));
    }
  }
}
