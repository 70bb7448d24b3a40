package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that a handler under {@code gleaner worker} finds what it finds in a plain JVM. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class JavaHostIT extends SeparateWorkers {
  private static final String LOGGING =
      """
      public Bytes handle(WorkContext context, Bytes item) {
        var log = org.slf4j.LoggerFactory.getLogger("com.shop");
        log.debug("too much");
        log.info("compiler {}", System.getProperty("java.vm.info"));
        log.error("no address", new IllegalStateException("trace"));
        if (context.attempt() == 1) throw new ArithmeticException("first try");
        return item;
      }
      public void close() {}
      """;

  private static final String CONFIGURATION =
      """
      <configuration>
        <appender name="file" class="ch.qos.logback.core.FileAppender">
          <file>own.log</file>
          <encoder class="%s"><pattern>%%logger says %%message%%n</pattern></encoder>
        </appender>
        <root level="DEBUG"><appender-ref ref="file"/></root>
      </configuration>
      """;

  private static final String FILL = "gleaner fill --job j --redo-all --retry-delay 10ms ::: a";
  private static final String OPTIONS = " --job j --handler Task --handler-classpath ";

  @Test
  void aHandlerIsCompiledWellAndItsLogAndFailuresAreShown() {
    compile(LOGGING);
    succeed(FILL);
    // This is how the images and other hosts start a worker.
    write("flags", "-XX:TieredStopAtLevel=1");
    String java = "java @flags -cp '%s/*' io.gleaner.worker.cli.WorkerMain".formatted(LIB);

    assertThat(exit(start(java + OPTIONS + "classes", "worker"))).isZero();
    assertThat(text("worker"))
        .contains("INFO com.shop: compiler mixed mode", "IllegalStateException: trace\n\tat ")
        .contains("[item 1 \"a\"] the handler threw java.lang.ArithmeticException: first try")
        .doesNotContain("emulated-client", "too much");
  }

  @Test
  void theLauncherAndTheWorkerChooseTheSameCompilerThresholds() {
    compile(
        """
        public Bytes handle(WorkContext context, Bytes item) {
          java.lang.management.ManagementFactory.getRuntimeMXBean().getInputArguments()
              .forEach(option -> System.err.println(option));
          return item;
        }
        public void close() {}
        """);
    String java =
        "java -XX:TieredStopAtLevel=1 -cp '%s/*' io.gleaner.worker.cli.WorkerMain".formatted(LIB);

    assertThat(thresholds("gleaner worker", "launcher"))
        .isNotEmpty()
        .isEqualTo(thresholds(java, "java"));
  }

  private List<String> thresholds(String worker, String log) {
    succeed(FILL);
    assertThat(exit(start(worker + OPTIONS + "classes", log))).isZero();
    return lines(log).stream().filter(line -> line.startsWith("-XX:Tier4")).toList();
  }

  @Test
  void aHandlersOwnConfigurationAndItsOwnLogbackApply() {
    compile(LOGGING);
    write(
        "classes/logback.xml",
        CONFIGURATION.formatted("ch.qos.logback.classic.encoder.PatternLayoutEncoder"));
    succeed(FILL);
    succeed("gleaner worker" + OPTIONS + "classes");
    assertThat(lines("own.log"))
        .contains("com.shop says too much")
        .allMatch(line -> !line.startsWith("io.") && !line.contains("emulated-client"));

    compile(
        LOGGING
            + """
            public static class Loud extends ch.qos.logback.classic.encoder.PatternLayoutEncoder {
              public void setPattern(String pattern) { super.setPattern("loud " + pattern); }
            }
            """);
    write("classes/logback.xml", CONFIGURATION.formatted("Task$Loud"));
    succeed("sh -c 'mkdir lib && cp %s/slf4j-api* %1$s/logback* lib'".formatted(LIB));
    succeed(FILL);
    succeed("gleaner worker" + OPTIONS + "'classes:lib/*'");
    assertThat(lines("own.log")).contains("loud com.shop says too much");
  }

  @Test
  void afterSigtermTheItemDrainsThenTheHandlerIsClosedAndThenItsHooksRun() {
    compile(
        """
        static class Late { static void say() { System.err.println("step hook"); } }
        public Task() { Runtime.getRuntime().addShutdownHook(new Thread(() -> Late.say())); }
        public Bytes handle(WorkContext context, Bytes item) throws Exception {
          System.err.println("step begin");
          while (!new java.io.File("go").exists()) Thread.sleep(20);
          System.err.println("step end");
          return item;
        }
        public void close() throws Exception {
          System.err.println("step close");
          Thread.currentThread().join();
        }
        """);
    succeed("gleaner fill --job j --no-seal ::: a");
    Process worker = start("gleaner worker --drain 1m --grace 1s" + OPTIONS + "classes", "worker");
    awaitLines("worker", "step begin", 1);

    worker.destroy();
    await(worker, 500);
    write("go", "");

    assertThat(exit(worker)).isEqualTo(75);
    assertThat(lines("worker"))
        .filteredOn(line -> line.startsWith("step"))
        .containsExactly("step begin", "step end", "step close", "step hook");
    assertThat(text("worker")).contains("close() has not returned");
  }
}
