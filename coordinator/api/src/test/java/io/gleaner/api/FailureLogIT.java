package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.worker.handler.AttemptFailure;
import io.gleaner.worker.handler.PermanentFailure;
import io.gleaner.worker.handler.WorkContext;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Reads the log of a service. It has a JVM of its own, because the limit applies to a whole JVM.
 */
@Timeout(120)
class FailureLogIT {
  @TempDir private Path home;

  @Test
  void failuresAreLoggedWithTheirCausesAtALimitedRate() throws Exception {
    String log = runService();
    List<String> entries = log.lines().filter(it -> it.matches("(INFO|WARN|ERROR) .*")).toList();

    String threw = "the handler threw java.lang.IllegalStateException: cannot save";
    assertThat(entries)
        .filteredOn(it -> !it.startsWith("INFO") && it.contains("Job mixed"))
        .containsExactly(
            "WARN mixed/1/1 Job mixed, item 2 \"bad\": attempt 1 failed: " + threw,
            "WARN mixed/1/2 Job mixed, item 2 \"bad\": attempt 2 failed: " + threw,
            "ERROR mixed/1/ Job mixed, item 2 \"bad\" has failed and will not be attempted again: "
                + threw);
    assertThat(log.lines())
        .filteredOn(it -> it.equals("Caused by: java.io.IOException: duplicate key"))
        .hasSize(3);
    assertThat(entries).contains("INFO mixed/0/1 saving good");
    assertThat(entries)
        .filteredOn(it -> it.startsWith("WARN") && it.contains(" failed: "))
        .hasSize(20);
    assertThat(entries).filteredOn(it -> it.startsWith("ERROR")).hasSize(20);
    assertThat(entries)
        .filteredOn(it -> it.startsWith("INFO"))
        .noneMatch(it -> it.contains("outage!") || it.contains("cannot save"));
  }

  private String runService() throws IOException, InterruptedException {
    Path settings =
        Files.writeString(
            home.resolve("logback.xml"),
            """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%p %X{gleaner.job}/%X{gleaner.index}/%X{gleaner.attempt} %m%n</pattern></encoder>
              </appender>
              <root level="INFO"><appender-ref ref="out"/></root>
            </configuration>
            """);
    Path log = home.resolve("log");
    try (InstalledRedis redis = InstalledRedis.start()) {
      ProcessBuilder builder =
          new ProcessBuilder(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-XX:TieredStopAtLevel=1",
              "-cp",
              System.getProperty("java.class.path"),
              Service.class.getName(),
              home.toString(),
              settings.toString());
      builder.environment().put("REDIS", redis.uri().toString());
      Process service = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
      try {
        assertThat(service.waitFor()).as(() -> contentOf(log.toFile())).isZero();
      } finally {
        service.destroyForcibly();
      }
    }
    return Files.readString(log);
  }

  /** Runs one Job with each kind of outcome, and then three Jobs whose items all fail. */
  static final class Service {
    private static final CountDownLatch SLOW_STARTED = new CountDownLatch(1);
    private static final AtomicBoolean HAS_WAITED = new AtomicBoolean();

    private Service() {}

    public static void main(String[] args) throws InterruptedException, JoranException {
      LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
      logging.reset();
      JoranConfigurator configurator = new JoranConfigurator();
      configurator.setContext(logging);
      configurator.doConfigure(args[1]);

      URI redis = URI.create(System.getenv("REDIS"));
      Path home = Path.of(args[0]);
      try (Job job =
          Gleaner.job("mixed")
              .servers(redis, redis)
              .stateHome(home)
              .items(List.of("good", "bad", "wait", "slow"))
              .maxAttempts(2)
              .retryDelay(Duration.ZERO)
              .onExit("75=Wait:10ms")
              .parallelism(4)
              .handler(Service::handle)
              .start()) {
        SLOW_STARTED.await();
        job.cancelItems(3);
        assertThat(job.await().failed()).isEqualTo(2);
      }
      for (String name : List.of("outage-1", "outage-2", "outage-3")) {
        List<Integer> items = IntStream.range(0, 100).boxed().toList();
        Gleaner.job(name).servers(redis, redis).stateHome(home).items(items).fill().close();
        try (RunningWorker worker =
            Gleaner.worker(name)
                .servers(redis, redis)
                .handler((context, item) -> {
                  throw new PermanentFailure("outage!");
                })
                .start()) {
          assertThat(worker.await()).isEqualTo(RunningWorker.Outcome.FAILED);
        }
      }
    }

    private static Bytes handle(WorkContext context, Bytes item)
        throws AttemptFailure, InterruptedException {
      LoggerFactory.getLogger(Service.class).info("saving {}", item.text());
      if (item.text().equals("bad")) {
        throw new IllegalStateException("cannot save", new IOException("duplicate key"));
      }
      if (item.text().equals("wait") && !HAS_WAITED.getAndSet(true)) {
        throw new AttemptFailure(75, "too many requests");
      }
      if (item.text().equals("slow")) {
        SLOW_STARTED.countDown();
        new CountDownLatch(1).await();
      }
      return item;
    }
  }
}
