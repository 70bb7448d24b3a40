package example;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/** The tests of this project have Jedis, beside the Lettuce that Gleaner brings. */
class RedisClientTest {
  @ParameterizedTest
  @CsvSource({
    "spring.data.redis.database=0, JedisConnectionFactory",
    "spring.data.redis.client-type=lettuce, LettuceConnectionFactory",
    "spring.data.redis.lettuce.shutdown-timeout=1s, LettuceConnectionFactory"
  })
  void theServiceKeepsItsClient(String property, String factory) {
    try (var service =
        SpringApplication.run(
            Service.class, "--" + property, "--gleaner.workers.enabled=false", "--spring.main.web-application-type=none")) {
      assertThat(service.getBean(RedisConnectionFactory.class).getClass().getSimpleName()).isEqualTo(factory);
    }
  }
}
