package io.gleaner.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import io.gleaner.api.RunningWorker;
import io.gleaner.api.WorkerState;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkHandler;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/**
 * The four ways in which a service goes wrong if it starts a worker or a Job itself. Each test
 * shows the damage without the starter, which also proves that the test can see it.
 */
class LostWorkIT extends ServiceFixture {
  private static final int ITEMS = 20;

  enum Recipe {
    RUNNING_WORKER_BEAN,
    STARTER
  }

  enum MigrationTime {
    CREATION_OF_A_BEAN,
    LAST_PHASE,
    REFRESHED_EVENT
  }

  private void addWorker(GenericApplicationContext context, Recipe recipe, WorkHandler handler) {
    if (recipe == Recipe.STARTER) {
      addWorker(context, "worker", gleaner -> gleaner.worker(JOB).handler(handler));
    } else {
      context.registerBean(
          "worker",
          RunningWorker.class,
          () ->
              Gleaner.worker(JOB)
                  .servers(redis.uri(), redis.uri())
                  .stay()
                  .handler(handler)
                  .start());
    }
  }

  /** Stands for a step of the start that takes longer than a worker needs for the Job. */
  private static void takeLong(Job job) {
    await(() -> !aWorkerRuns() || job.summary().endedAt().isPresent());
  }

  record Exported(String item) {}

  static final class Audit {
    final Set<String> heard = ConcurrentHashMap.newKeySet();

    @EventListener
    void on(Exported event) {
      heard.add(event.item());
    }
  }

  @ParameterizedTest
  @CsvSource({"RUNNING_WORKER_BEAN, 0", "STARTER, " + ITEMS})
  void everyEventOfAHandlerReachesItsListener(Recipe recipe, int heard) throws Exception {
    Job job = submit(JOB, ITEMS);
    Audit audit = new Audit();

    start(context -> {
      addWorker(
          context,
          recipe,
          (work, item) -> {
            context.publishEvent(new Exported(item.text()));
            return Bytes.EMPTY;
          });
      context.registerBean("slow", InitializingBean.class, () -> () -> takeLong(job));
      context.registerBean(Audit.class, () -> audit);
    });

    assertThat(job.await().state()).isEqualTo(JobSummary.State.COMPLETE);
    assertThat(audit.heard).hasSize(heard);
  }

  /** A bean in the default phase, which is also the last one. */
  static final class Connection implements SmartLifecycle {
    private final Runnable opening;
    private volatile boolean open;

    Connection(Runnable opening) {
      this.opening = opening;
    }

    @Override
    public void start() {
      opening.run();
      open = true;
    }

    @Override
    public void stop() {
      open = false;
    }

    @Override
    public boolean isRunning() {
      return open;
    }
  }

  record AfterRefresh(Runnable action) {
    @EventListener(ContextRefreshedEvent.class)
    void run() {
      action.run();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "RUNNING_WORKER_BEAN, CREATION_OF_A_BEAN, " + ITEMS,
    "STARTER, CREATION_OF_A_BEAN, 0",
    "STARTER, LAST_PHASE, 0",
    "STARTER, REFRESHED_EVENT, 0"
  })
  void noItemRunsBeforeTheMigration(Recipe recipe, MigrationTime time, int deadLetters)
      throws Exception {
    Job job = submit(JOB, ITEMS);
    AtomicBoolean migrated = new AtomicBoolean();
    Runnable migration =
        () -> {
          takeLong(job);
          migrated.set(true);
        };

    start(context -> {
      addWorker(
          context,
          recipe,
          (work, item) -> {
            assertThat(migrated).isTrue();
            return Bytes.EMPTY;
          });
      switch (time) {
        case CREATION_OF_A_BEAN ->
            context.registerBean("migration", InitializingBean.class, () -> migration::run);
        case LAST_PHASE -> context.registerBean(Connection.class, () -> new Connection(migration));
        case REFRESHED_EVENT ->
            context.registerBean(AfterRefresh.class, () -> new AfterRefresh(migration));
      }
    });

    assertThat(job.await().failed()).isEqualTo(deadLetters);
  }

  @ParameterizedTest
  @CsvSource({"RUNNING_WORKER_BEAN, 'redis executor connection'", "STARTER, ''"})
  void aRunningItemMeetsNoStoppedBean(Recipe recipe, String expected) throws Exception {
    List<String> stopped = new CopyOnWriteArrayList<>();
    AtomicBoolean running = new AtomicBoolean();
    ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
    // It then refuses tasks before the first phase stops.
    executor.setStrictEarlyShutdown(true);
    ConfigurableApplicationContext service =
        start(context -> {
          context.registerBean(Connection.class, () -> new Connection(() -> {}));
          context.registerBean(ThreadPoolTaskExecutor.class, () -> executor);
          addWorker(
              context,
              recipe,
              (work, item) -> {
                useBeansDuringTheShutdown(context, running, stopped);
                return Bytes.EMPTY;
              });
        });
    Job job = submit(JOB, 1);
    await(running::get);

    service.close();

    assertThat(job.summary().succeeded()).isOne();
    assertThat(String.join(" ", stopped)).isEqualTo(expected);
  }

  private static void useBeansDuringTheShutdown(
      GenericApplicationContext context, AtomicBoolean running, List<String> stopped) {
    StringRedisTemplate cache = context.getBean(StringRedisTemplate.class);
    // The factory is that of Jedis if the tests run in a service that has it.
    SmartLifecycle factory = (SmartLifecycle) context.getBean(RedisConnectionFactory.class);
    ThreadPoolTaskExecutor executor = context.getBean(ThreadPoolTaskExecutor.class);
    Connection connection = context.getBean(Connection.class);
    List<WorkerLifecycle.Started> workers = context.getBean(WorkerLifecycle.class).workers();
    running.set(true);
    await(() ->
        !factory.isRunning()
            || workers.stream()
                .anyMatch(it -> it.worker().state().phase() == WorkerState.Phase.STOPPED));
    noteUnless("redis", () -> cache.opsForValue().get("absent") == null, stopped);
    noteUnless("executor", () -> executor.submitCompletable(() -> true).join(), stopped);
    noteUnless("connection", connection::isRunning, stopped);
  }

  private static void noteUnless(String bean, BooleanSupplier works, List<String> stopped) {
    try {
      if (!works.getAsBoolean()) {
        stopped.add(bean);
      }
    } catch (RuntimeException e) {
      stopped.add(bean);
    }
  }

  @Test
  void aRunnerThatAwaitsItsJobKeepsTheServiceUnready(@TempDir Path home) {
    List<ReadinessState> seen = new CopyOnWriteArrayList<>();

    start(context -> {
      WorkHandler handler =
          (work, item) -> {
            seen.add(readiness(context));
            return Bytes.EMPTY;
          };
      ApplicationRunner runner =
          arguments -> {
            try (Job job =
                Gleaner.job(JOB)
                    .servers(redis.uri(), redis.uri())
                    .stateHome(home)
                    .items(List.of(1, 2))
                    .handler(handler)
                    .discardResults()
                    .start()) {
              job.await();
            }
          };
      context.registerBean(ApplicationRunner.class, () -> runner);
    });

    assertThat(seen).hasSize(2).containsOnly(ReadinessState.REFUSING_TRAFFIC);
  }

  @EnableScheduling
  record Backfill(GleanerClient gleaner) {
    @Scheduled(fixedDelay = 60_000)
    void submit() {
      gleaner.job(JOB).items(List.of(1, 2)).submit();
    }
  }

  @Test
  void theServiceIsReadyWhileItsBackfillRuns() throws Exception {
    AtomicBoolean mayFinish = new AtomicBoolean();
    ConfigurableApplicationContext service =
        start(context -> {
          context.registerBean(Backfill.class);
          addWorker(
              context,
              Recipe.STARTER,
              (work, item) -> {
                await(mayFinish::get);
                return Bytes.EMPTY;
              });
        });
    await(() -> outside.find(JOB).filter(job -> job.summary().running() > 0).isPresent());

    assertThat(readiness(service)).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
    mayFinish.set(true);
    assertThat(outside.find(JOB).orElseThrow().await().succeeded()).isEqualTo(2);
  }

  private static ReadinessState readiness(ConfigurableApplicationContext context) {
    return context.getBean(ApplicationAvailability.class).getReadinessState();
  }
}
