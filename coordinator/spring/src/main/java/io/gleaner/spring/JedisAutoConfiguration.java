package io.gleaner.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.PropertySource;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Keeps Spring Data Redis on Jedis in a service that has it. Spring Boot prefers Lettuce, which
 * Gleaner brings. A service that names its client, or has settings for Lettuce, is left alone.
 */
@AutoConfiguration(
    beforeName = {
      "org.springframework.boot.autoconfigure.data.redis.RedisAutoConfiguration",
      "org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration"
    })
@ConditionalOnClass(name = "redis.clients.jedis.Jedis")
@ConditionalOnProperty(
    name = "spring.data.redis.client-type",
    havingValue = "jedis",
    matchIfMissing = true)
@Conditional(JedisAutoConfiguration.WithoutLettuceSettings.class)
@PropertySource("classpath:io/gleaner/spring/jedis.properties")
final class JedisAutoConfiguration {
  static final class WithoutLettuceSettings implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return !Binder.get(context.getEnvironment())
          .bind("spring.data.redis.lettuce", Bindable.mapOf(String.class, Object.class))
          .isBound();
    }
  }
}
