package io.gleaner.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JsonConversion;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs with the mapper of Spring Boot, which has Jackson 2 in 3.5 and Jackson 3 since 4.0. */
class ServiceConversionIT extends ServiceFixture {
  record Price(long totalCents) {}

  record Order(Price price, ZonedDateTime dueAt) {
    public boolean isFree() {
      return price.totalCents() == 0;
    }
  }

  private String itemOf(ConfigurableApplicationContext service, Object value) {
    List<String> items = new CopyOnWriteArrayList<>();
    outside
        .worker(JOB)
        .handler((work, item) -> {
          items.add(item.text());
          return null;
        })
        .start();
    service.getBean(GleanerClient.class).job(JOB).jsonItems(List.of(value)).submit();
    await(() -> !items.isEmpty());
    return items.getFirst();
  }

  @Test
  void itemsAndParametersFollowTheServicesMapperButLoseNothing() {
    properties.put("spring.jackson.property-naming-strategy", "SNAKE_CASE");
    properties.put("spring.jackson.serialization.indent-output", true);
    properties.put("spring.jackson.default-property-inclusion", "non_default");
    properties.put("spring.jackson.time-zone", "Asia/Tokyo");
    ConfigurableApplicationContext service = start(_ -> {});
    GleanerClient client = service.getBean(GleanerClient.class);
    Order order =
        new Order(new Price(0), ZonedDateTime.parse("2027-01-01T00:30+01:00[Europe/Berlin]"));

    Job job = client.job("other").parameters(order).items(List.of(1)).submit();

    assertThat(itemOf(service, new Price(1999))).isEqualTo("{\"total_cents\":1999}");
    assertThat(job.parameters(Order.class)).isEqualTo(order);
    assertThatThrownBy(() -> job.parameters(Price.class))
        .hasMessageContaining("the member total_cents is missing");
  }

  @Test
  void aServiceThatPrefersJackson2GetsThatMapper() {
    boolean hasJackson3 = !String.valueOf(SpringBootVersion.getVersion()).startsWith("3.");
    properties.put(
        "spring.http.converters.preferred-json-mapper", hasJackson3 ? "jackson2" : "jackson");
    ObjectMapper own =
        new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE);

    var service = start(context -> context.registerBean(ObjectMapper.class, () -> own));

    assertThat(itemOf(service, new Price(1))).isEqualTo("{\"total-cents\":1}");
  }

  @Test
  void aConversionBeanReplacesTheMapper() {
    properties.put("spring.jackson.property-naming-strategy", "SNAKE_CASE");

    var service =
        start(context -> context.registerBean(JsonConversion.class, JsonConversion::standard));

    assertThat(itemOf(service, new Price(1))).isEqualTo("{\"totalCents\":1}");
  }
}
