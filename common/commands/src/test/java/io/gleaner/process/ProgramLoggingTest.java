package io.gleaner.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ServiceLoader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;

@Isolated("replaces System.err")
class ProgramLoggingTest {
  private final ProgramLogging provider = new ProgramLogging();
  private final LoggerContext logging = (LoggerContext) provider.getLoggerFactory();

  @AfterEach
  void forget() {
    System.clearProperty(ProgramLogging.LEVEL_PROPERTY);
    System.clearProperty(ProgramLogging.OTHER_CONFIGURATION);
    System.clearProperty("slf4j.provider");
    logging.stop();
  }

  @Test
  void warningsAreSentencesOnStandardErrorWithoutAStackTrace() {
    provider.initialize();
    assertThat(said("io.gleaner.worker.X"))
        .isEqualTo("gleaner: a warning of 1" + System.lineSeparator() + error());
  }

  @Test
  void librariesAreHeardOnlyWhenTheyFail() {
    provider.initialize();
    assertThat(said("org.apache.qpid.X")).isEqualTo(error());
  }

  @Test
  void whoeverIsVerboseHearsDebugLines() {
    provider.initialize();
    logging.getLogger("io.gleaner").setLevel(Level.DEBUG);
    assertThat(said("io.gleaner.X")).startsWith("gleaner: detail" + System.lineSeparator());
  }

  @Test
  void thePropertyNamesTheLevel() {
    System.setProperty(ProgramLogging.LEVEL_PROPERTY, "error");
    provider.initialize();
    assertThat(said("io.gleaner.X")).isEqualTo(error());
  }

  @Test
  void slf4jIsToldOfItUnlessSomebodyHasAConfigurationOfTheirOwn() {
    System.setProperty(ProgramLogging.OTHER_CONFIGURATION, "mine.xml");
    ProgramLogging.install();
    assertThat(System.getProperty("slf4j.provider")).isNull();

    System.clearProperty(ProgramLogging.OTHER_CONFIGURATION);
    ProgramLogging.install();
    assertThat(System.getProperty("slf4j.provider")).isEqualTo(ProgramLogging.class.getName());
  }

  @Test
  void onlyAProgramThatRegistersItIsConfiguredByIt() {
    assertThat(ServiceLoader.load(Configurator.class))
        .doesNotHaveAnyElementsOfTypes(ProgramLogging.Found.class);
    assertThat(new ProgramLogging.Found().configure(logging))
        .isEqualTo(Configurator.ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY);
    assertThat(said("io.lettuce.X")).isEqualTo(error());
  }

  @Test
  void aConfigurationOfSomebodysOwnIsLeftToLogback() {
    System.setProperty(ProgramLogging.OTHER_CONFIGURATION, "mine.xml");
    assertThat(new ProgramLogging.Found().configure(logging))
        .isEqualTo(Configurator.ExecutionStatus.INVOKE_NEXT_IF_ANY);
  }

  private static String error() {
    return "gleaner: an error" + System.lineSeparator();
  }

  private String said(String name) {
    PrintStream before = System.err;
    ByteArrayOutputStream heard = new ByteArrayOutputStream();
    System.setErr(new PrintStream(heard, true, StandardCharsets.UTF_8));
    try {
      Logger logger = logging.getLogger(name);
      logger.debug("detail");
      logger.warn("a warning of {}", 1, new IllegalStateException("trace"));
      logger.error("an error", new IllegalStateException("trace"));
    } finally {
      System.setErr(before);
    }
    return heard.toString(StandardCharsets.UTF_8);
  }
}
