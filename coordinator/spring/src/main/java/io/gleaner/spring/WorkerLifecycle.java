package io.gleaner.spring;

import io.gleaner.api.JobException;
import io.gleaner.api.RunningWorker;
import io.gleaner.api.WorkerBuilder;
import io.gleaner.api.WorkerState;
import io.gleaner.coordinator.submitted.JobPattern;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.Ordered;

/**
 * Runs a worker for each {@link WorkerBuilder} bean, from after everything else has started until
 * before anything else stops.
 *
 * <p>The last phase of the life cycle is not enough for that. It is also the default phase of other
 * beans, and some executors refuse tasks as soon as the context announces that it closes. So the
 * workers start in the last listener of the refresh, and stop in the first listener of the close.
 * The methods of {@link SmartLifecycle} serve a context that is paused and started again, as those
 * of tests are.
 */
final class WorkerLifecycle implements SmartLifecycle, SmartInitializingSingleton {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerLifecycle.class);

  private final ConfigurableApplicationContext context;
  private final ClientBeans clients;
  private final boolean enabled;
  private final Duration shutdownTimeout;
  private final List<Started> started = new CopyOnWriteArrayList<>();

  /** The builders by the names of their beans, or null until the context has been refreshed. */
  private volatile @Nullable Map<String, WorkerBuilder> builders;

  private volatile boolean running;

  /** The worker of one bean. */
  record Started(String bean, String pattern, RunningWorker worker) {
    /** Returns nothing for a worker from {@code Gleaner.worker}, which has no state. */
    Optional<WorkerState> state() {
      try {
        return Optional.of(worker.state());
      } catch (UnsupportedOperationException e) {
        return Optional.empty();
      }
    }
  }

  WorkerLifecycle(ConfigurableApplicationContext context, ClientBeans clients) {
    Binder properties = Binder.get(context.getEnvironment());
    this.context = context;
    this.clients = clients;
    this.enabled = properties.bind("gleaner.workers.enabled", Boolean.class).orElse(true);
    this.shutdownTimeout =
        properties
            .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
            .orElse(Duration.ofSeconds(30));
  }

  /** Returns the workers that have been started, and have not finished closing. */
  List<Started> workers() {
    return List.copyOf(started);
  }

  /**
   * Creates the builders before any request or scheduled method can submit a Job. A builder's
   * {@code onEnd} marks the Jobs of its client, even on a replica that starts no worker.
   */
  @Override
  public void afterSingletonsInstantiated() {
    if (!clients.anyIsReplaced(context)) {
      context.getBeansOfType(WorkerBuilder.class);
    }
  }

  @Override
  public void start() {
    Map<String, WorkerBuilder> known = builders;
    if (known == null) {
      // Of listeners with the same order, the one that is added last is called last.
      listen(ContextRefreshedEvent.class, Ordered.LOWEST_PRECEDENCE, this::startForTheFirstTime);
      listen(ContextClosedEvent.class, Ordered.HIGHEST_PRECEDENCE, this::stop);
    } else {
      startWorkers(known);
    }
    running = true;
  }

  private void listen(Class<? extends ApplicationEvent> type, int order, Runnable action) {
    context.addApplicationListener(new OwnEventListener(context, type, order, action));
  }

  private void startForTheFirstTime() {
    for (String bean : context.getBeanNamesForType(RunningWorker.class, false, false)) {
      LOG.warn(
          "The bean '{}' is a RunningWorker, which takes items while Spring is still starting or already stopping. Leave out start(), and return the WorkerBuilder.",
          bean);
    }
    Map<String, WorkerBuilder> found =
        enabled ? context.getBeansOfType(WorkerBuilder.class) : Map.of();
    for (WorkerBuilder builder : found.values()) {
      builder.closeWithin(shutdownTimeout);
      context.getBeanProvider(WorkerObserver.class).forEach(it -> it.observe(builder, this));
    }
    builders = found;
    startWorkers(found);
  }

  private void startWorkers(Map<String, WorkerBuilder> all) {
    all.forEach((bean, builder) -> {
      try {
        started.add(new Started(bean, builder.pattern(), builder.start()));
      } catch (RuntimeException e) {
        String problem =
            "The worker of the bean '%s' cannot start: %s%s"
                .formatted(bean, e.getMessage(), beansThatOverlap(builder));
        // A context whose start fails publishes no event that it closes.
        stop();
        throw new IllegalStateException(problem, e);
      }
    });
  }

  private String beansThatOverlap(WorkerBuilder builder) {
    JobPattern pattern = new JobPattern(builder.pattern());
    return started.stream()
        .filter(it -> pattern.overlaps(new JobPattern(it.pattern)))
        .map(it -> " The pattern %s belongs to the bean '%s'.".formatted(it.pattern, it.bean))
        .collect(Collectors.joining());
  }

  /** Drains all workers at the same time, and waits no longer than Spring's shutdown timeout. */
  @Override
  public void stop() {
    CompletableFuture<?>[] closing =
        started.stream().map(WorkerLifecycle::beginClosing).toArray(CompletableFuture[]::new);
    boolean inTime =
        CompletableFuture.allOf(closing)
            .thenApply(_ -> true)
            .completeOnTimeout(false, shutdownTimeout.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (!inTime) {
      LOG.warn(
          "Gleaner's workers have not closed within {} s, and the shutdown continues. Their unfinished items run again elsewhere.",
          shutdownTimeout.toSeconds());
    }
    started.clear();
    running = false;
  }

  private static CompletableFuture<?> beginClosing(Started each) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            each.worker.close();
          } catch (JobException e) {
            LOG.error("The worker of the bean '{}' has not closed cleanly.", each.bean, e);
          }
        },
        task -> new Thread(task, "gleaner-close-" + each.bean).start());
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  /** Ignores the events of child contexts, such as that of Actuator's own port. */
  private record OwnEventListener(
      Object context, Class<? extends ApplicationEvent> type, int order, Runnable action)
      implements SmartApplicationListener {
    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> eventType) {
      return type.isAssignableFrom(eventType);
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
      if (context.equals(event.getSource())) {
        action.run();
      }
    }

    @Override
    public int getOrder() {
      return order;
    }

    @Override
    public boolean supportsAsyncExecution() {
      return false;
    }
  }
}
