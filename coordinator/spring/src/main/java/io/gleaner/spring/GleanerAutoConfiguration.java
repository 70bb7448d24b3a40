package io.gleaner.spring;

import io.gleaner.api.GleanerClient;
import io.gleaner.api.JsonConversion;
import io.gleaner.api.WorkerBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Creates a {@link GleanerClient} from {@code gleaner.broker} and {@code gleaner.ledger}, and runs
 * a worker for each {@link WorkerBuilder} bean while the application is up.
 */
@AutoConfiguration
public final class GleanerAutoConfiguration {
  GleanerAutoConfiguration() {}

  @Bean
  @ConditionalOnMissingBean
  JsonConversion gleanerJsonConversion(ConfigurableApplicationContext context) {
    return new ServiceConversion(context);
  }

  @Bean
  @ConditionalOnMissingBean
  GleanerClient gleanerClient(Environment environment, JsonConversion conversion) {
    return new ServerProperties(environment).connect(conversion);
  }

  @Bean
  static ClientBeans gleanerClientBeans() {
    return new ClientBeans();
  }

  /** Leaves it to {@link WorkerLifecycle} to create the builders, which a mocked client cannot. */
  @Bean
  static BeanFactoryPostProcessor gleanerLazyBuilders() {
    return beans ->
        Stream.of(beans.getBeanNamesForType(WorkerBuilder.class, false, false))
            .filter(beans::containsBeanDefinition)
            .forEach(name -> beans.getBeanDefinition(name).setLazyInit(true));
  }

  @Bean
  WorkerLifecycle gleanerWorkerLifecycle(
      ConfigurableApplicationContext context, ClientBeans clients) {
    return new WorkerLifecycle(context, clients);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterRegistry.class)
  static class Meters {
    @Bean
    WorkerObserver gleanerMeters(ObjectProvider<MeterRegistry> registry) {
      return (builder, workers) ->
          registry.ifUnique(
              it -> builder.listener(new WorkerMeters(it, builder.pattern(), workers)));
    }

    @Bean
    SmartInitializingSingleton gleanerClientMeters(
        ObjectProvider<MeterRegistry> registry, ClientBeans clients) {
      return () -> registry.ifUnique(it -> WorkerMeters.addUnmatchedJobs(it, clients));
    }
  }

  /** Spring Boot 3.5 has its health classes in another package, and so gets no entry. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static class Health {
    @Bean
    @ConditionalOnEnabledHealthIndicator("gleaner")
    @ConditionalOnMissingBean(name = "gleanerHealthIndicator")
    HealthIndicator gleanerHealthIndicator(
        ObjectProvider<GleanerClient> clients, WorkerLifecycle workers) {
      return new GleanerHealthIndicator(clients.orderedStream().toList(), workers);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(SanitizingFunction.class)
  static class Secrets {
    /** Hides the URIs even if the service lets Actuator show the values of its properties. */
    @Bean
    SanitizingFunction gleanerSanitizingFunction(Environment environment) {
      ServerProperties servers = new ServerProperties(environment);
      return data ->
          servers.isSecret(data.getKey(), data.getValue()) ? data.withSanitizedValue() : data;
    }
  }
}
