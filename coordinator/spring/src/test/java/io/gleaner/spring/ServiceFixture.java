package io.gleaner.spring;

import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.ImpatientClients;
import io.gleaner.api.Job;
import io.gleaner.api.ServersUnavailableException;
import io.gleaner.api.WorkerBuilder;
import io.gleaner.ledger.redis.InstalledRedis;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Starts Spring Boot applications on a Redis of the test's own, which is also their broker. */
@Timeout(120)
@Isolated("Spring Boot sets up the logging of the whole JVM")
@ExtendWith(OutputCaptureExtension.class)
abstract class ServiceFixture {
  static final String JOB = "export-17";

  final InstalledRedis redis = InstalledRedis.start();

  /** The client of another replica. */
  final GleanerClient outside = Gleaner.connect(redis.uri(), redis.uri());

  /** What {@code application.properties} would hold. */
  final Map<String, Object> properties =
      new HashMap<>(
          Map.of(
              "gleaner.broker",
              redis.uri().toString(),
              "gleaner.ledger",
              redis.uri().toString(),
              "spring.data.redis.host",
              "127.0.0.1",
              "spring.data.redis.port",
              redis.port(),
              "spring.main.banner-mode",
              "off",
              "logging.level.root",
              "warn"));

  /** Replaces the environment variables of this process. */
  final Map<String, Object> variables = new HashMap<>();

  private final List<ConfigurableApplicationContext> contexts = new CopyOnWriteArrayList<>();

  @EnableAutoConfiguration
  static class Service {}

  /** Runs an application with the beans that the argument registers. */
  final ConfigurableApplicationContext start(Consumer<GenericApplicationContext> beans) {
    StandardEnvironment environment = new StandardEnvironment();
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    environment
        .getPropertySources()
        .replace(name, new SystemEnvironmentPropertySource(name, variables));
    SpringApplication application = new SpringApplication(Service.class);
    application.setWebApplicationType(WebApplicationType.NONE);
    application.setRegisterShutdownHook(false);
    application.setEnvironment(environment);
    application.setDefaultProperties(properties);
    application.addInitializers(context -> beans.accept((GenericApplicationContext) context));
    ConfigurableApplicationContext context = application.run();
    contexts.add(context);
    return context;
  }

  /** Runs an application without workers, which submits {@link #JOB} and soon misses a worker. */
  final ConfigurableApplicationContext startWithUnmatchedJob() {
    GleanerClient client = ImpatientClients.connect(redis.uri(), Duration.ofSeconds(2));
    ConfigurableApplicationContext service =
        start(context -> context.registerBean(GleanerClient.class, () -> client));
    Awaitility.await()
        .ignoreException(ServersUnavailableException.class)
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> client.job(JOB).items(List.of(1)).submit());
    return service;
  }

  static void addWorker(
      GenericApplicationContext context,
      String bean,
      Function<GleanerClient, WorkerBuilder> builder) {
    context.registerBean(
        bean, WorkerBuilder.class, () -> builder.apply(context.getBean(GleanerClient.class)));
  }

  /** Submits a Job whose items each get one attempt. */
  final Job submit(String name, int items) {
    return outside.job(name).items(IntStream.range(0, items).boxed()).maxAttempts(1).submit();
  }

  /** Returns whether this JVM has a worker. Its thread exists as soon as it has been started. */
  static boolean aWorkerRuns() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().startsWith("gleaner-worker-"));
  }

  static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofSeconds(60))
        .until(condition);
  }

  @AfterEach
  final void stopEverything() {
    try (redis) {
      try (outside) {
        contexts.forEach(ConfigurableApplicationContext::close);
      }
      await(() -> !aWorkerRuns());
    }
  }
}
