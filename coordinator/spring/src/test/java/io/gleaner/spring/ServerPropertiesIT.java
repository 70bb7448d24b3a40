package io.gleaner.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.ServerState;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.env.EnvironmentEndpoint;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.ConfigurableApplicationContext;

class ServerPropertiesIT extends ServiceFixture {
  @TempDir private Path folder;

  private GleanerClient client() {
    return start(context -> {}).getBean(GleanerClient.class);
  }

  private static boolean works(GleanerClient client) {
    return client.checkServers().stream().map(ServerState::problem).allMatch(String::isEmpty);
  }

  private void removeAddresses() {
    properties.keySet().removeIf(key -> key.startsWith("gleaner."));
  }

  private String uriWith(String password) {
    return "redis://:%s@127.0.0.1:%s".formatted(password, redis.port());
  }

  @Test
  void theVariablesOfTheCommandLineWork() {
    removeAddresses();
    variables.put("GLEANER_BROKER", redis.uri().toString());
    variables.put("GLEANER_LEDGER", redis.uri().toString());

    GleanerClient client = client();

    await(() -> works(client));
  }

  @Test
  void aFileOfTheEnvironmentOverridesAPropertyAndItsPasswordCanChange() throws IOException {
    redis.tell("CONFIG SET requirepass first");
    Path file = Files.writeString(folder.resolve("uri"), uriWith("first") + "\n");
    variables.put("GLEANER_BROKER", "");
    variables.put("GLEANER_BROKER_FILE", file.toString());
    variables.put("GLEANER_LEDGER_FILE", file.toString());
    GleanerClient client = client();
    await(() -> works(client));

    Files.writeString(file, uriWith("second"));
    redis.tell("AUTH first\r\nCONFIG SET requirepass second\r\nCLIENT KILL TYPE normal");
    await(() -> redis.tell("AUTH second").equals("+OK"));

    // A list of this length needs the broker too.
    assertThat(client.job(JOB).items(IntStream.range(0, 1_001).boxed()).submit().created())
        .isTrue();
  }

  @Test
  void aClientOfTheServiceWinsAndNeedsNoProperties() {
    removeAddresses();

    ConfigurableApplicationContext service =
        start(context -> context.registerBean(GleanerClient.class, () -> outside));

    assertThat(service.getBean(GleanerClient.class)).isSameAs(outside);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          gleaner.broker      | ''                           | gleaner.broker is not set.
          gleaner.broker      | http://me:secret@127.0.0.1   | gleaner.broker has the wrong scheme
          gleaner.ledger      | redis://:secret@${NO_HOST}   | gleaner.ledger contains a placeholder ${...} that has no value.
          gleaner.ledger      | redis://:${secret}@127.0.0.1 | gleaner.ledger contains a placeholder
          gleaner.ledger      | redis://:a secret@127.0.0.1  | gleaner.ledger is not a URI
          gleaner.ledger      | redis://:secret@127.0.0.1?a=b | Description:
          gleaner.ledger-file | no-such-file                 | no-such-file (gleaner.ledger-file) does not exist.
          """)
  void aMissingOrInvalidAddressFailsTheStartWithAReport(
      String property, String value, String report, CapturedOutput output) {
    properties.put("gleaner.broker", "amqp://127.0.0.1:" + redis.port());
    properties.remove(property.replace("-file", ""));
    properties.put(property, value);

    assertThatThrownBy(this::client).isInstanceOf(RuntimeException.class);

    assertThat(output.getAll())
        .contains("APPLICATION FAILED TO START", report, "gleaner.ledger=redis://")
        .doesNotContain("secret", "\tat ");
  }

  @Test
  void actuatorHidesThePasswordsEvenIfItShowsValues() throws IOException {
    properties.put("spring.jmx.enabled", true);
    properties.put("management.endpoints.jmx.exposure.include", "env");
    properties.put("management.endpoint.env.show-values", "always");
    properties.put("gleaner.ledger", uriWith("overridden-secret"));
    variables.put("GLEANER_BROKER", uriWith("secret"));
    variables.put("GLEANER_LEDGER", uriWith("secret"));
    variables.put("JAVA_OPTS", "-Dgleaner.ledger=" + uriWith("secret"));
    variables.put("GREETING", "hello");

    EnvironmentEndpoint endpoint = start(context -> {}).getBean(EnvironmentEndpoint.class);

    ObjectMapper json = new ObjectMapper();
    assertThat(
            json.writeValueAsString(
                endpoint.environment("(?i)gleaner.(broker|ledger)|JAVA_OPTS|GREETING")))
        .contains("GLEANER_LEDGER", "gleaner.ledger", "JAVA_OPTS", "hello")
        .doesNotContain("secret");
    assertThat(json.writeValueAsString(endpoint.environmentEntry("gleaner.ledger")))
        .doesNotContain("secret");
  }

  @Test
  void everyPropertyHasMetadataForAnIde() throws IOException {
    List<String> described = new ArrayList<>();
    for (URL file :
        Collections.list(
            getClass()
                .getClassLoader()
                .getResources("META-INF/spring-configuration-metadata.json"))) {
      try (var content = file.openStream()) {
        for (JsonNode property :
            new ObjectMapper()
                .readTree(new String(content.readAllBytes(), UTF_8))
                .path("properties")) {
          if (property.has("description") && property.has("type")) {
            described.add(property.path("name").asText());
          }
        }
      }
    }

    assertThat(described)
        .contains(
            "gleaner.broker",
            "gleaner.broker-file",
            "gleaner.ledger",
            "gleaner.ledger-file",
            "gleaner.workers.enabled");
  }
}
