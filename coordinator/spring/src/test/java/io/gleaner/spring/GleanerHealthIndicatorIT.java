package io.gleaner.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.gleaner.item.Bytes;
import io.gleaner.servers.Ports;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.ConfigurableApplicationContext;

class GleanerHealthIndicatorIT extends ServiceFixture {
  private static final String BEAN = "gleanerHealthIndicator";

  private ConfigurableApplicationContext startWithWorker() {
    properties.put("spring.jmx.enabled", true);
    properties.put("management.endpoint.health.probes.enabled", true);
    return start(context ->
        addWorker(
            context, "exports", it -> it.worker("export-*").handler((work, item) -> Bytes.EMPTY)));
  }

  private static Health health(ConfigurableApplicationContext service) {
    return Objects.requireNonNull(service.getBean(BEAN, HealthIndicator.class).health());
  }

  private static String details(ConfigurableApplicationContext service) throws IOException {
    return new ObjectMapper().writeValueAsString(health(service).getDetails());
  }

  private static Status status(ConfigurableApplicationContext service, String path) {
    return Objects.requireNonNull(service.getBean(HealthEndpoint.class).healthForPath(path))
        .getStatus();
  }

  @Test
  void theEntryShowsTheServersAndTheWorkers() throws IOException {
    ConfigurableApplicationContext service = startWithWorker();

    await(() -> details(service).contains("IDLE") && status(service, "gleaner").equals(Status.UP));

    assertThat(details(service))
        .isEqualToIgnoringWhitespace(
            """
            {"servers": [{"role": "broker", "address": "127.0.0.1:PORT", "problem": ""},
                         {"role": "ledger", "address": "127.0.0.1:PORT", "problem": ""}],
             "workers": {"exports": {"phase": "IDLE", "problem": "", "jobs": [], "standstills": {}}},
             "standstills": {}}\
            """
                .replace("PORT", String.valueOf(redis.port())));
  }

  @Test
  void aServiceStartsAndIsReadyWhileRabbitMqIsDown(CapturedOutput output) throws IOException {
    String address = "127.0.0.1:" + Ports.reserve();
    properties.put("gleaner.broker", "amqp://me:secret@" + address);
    properties.put("logging.level.io.gleaner", "debug");

    ConfigurableApplicationContext service = startWithWorker();

    assertThat(status(service, "gleaner")).isEqualTo(Status.DOWN);
    assertThat(status(service, "liveness")).isEqualTo(Status.UP);
    assertThat(status(service, "readiness")).isEqualTo(Status.UP);
    assertThat(details(service)).contains("DISCONNECTED", address).doesNotContain("secret");
    assertThat(
            service
                .getBean(MeterRegistry.class)
                .get("gleaner.service.disconnected")
                .gauge()
                .value())
        .isOne();
    await(() -> output.getAll().contains("The worker keeps trying."));
    assertThat(output.getAll()).doesNotContain("secret");
  }

  @Test
  void aReplicaWithoutWorkersSeesThatRedisHangsAndRecovers() throws IOException {
    properties.put("gleaner.workers.enabled", false);
    ConfigurableApplicationContext service = startWithWorker();
    await(() -> status(service, "gleaner").equals(Status.UP));

    redis.signal("STOP");
    try {
      assertThat(health(service).getStatus()).isEqualTo(Status.DOWN);
    } finally {
      redis.signal("CONT");
    }

    await(() -> status(service, "gleaner").equals(Status.UP));
  }

  @Test
  void aJobThatNoWorkerMatchesIsADetailAndLeavesTheEntryUp() throws IOException {
    ConfigurableApplicationContext service = startWithUnmatchedJob();

    await(() -> details(service).contains("NoWorker"));

    assertThat(details(service)).contains("\"standstills\":{\"export-17\":{\"cause\":\"NoWorker\"");
    await(() -> status(service, "gleaner").equals(Status.UP));
  }

  @Test
  void theEntryCanBeSwitchedOff() {
    properties.put("management.health.gleaner.enabled", false);

    assertThat(startWithWorker().containsBean(BEAN)).isFalse();
  }
}
