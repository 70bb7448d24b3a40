package io.gleaner.coordinator.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.gleaner.endpoint.Authority;
import io.gleaner.endpoint.TlsFiles;
import io.gleaner.failure.Finding;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * Reads the policies of a RabbitMQ from its management plugin, since AMQP does not expose them. The
 * user needs the tag policymaker or administrator.
 */
public final class QueuePolicies {
  private static final long WEEK_MILLIS = Duration.ofDays(7).toMillis();

  /** The settings that remove items from a queue once their limit is reached. */
  private static final List<Removal> REMOVALS =
      List.of(
          new Removal(
              "message-ttl", WEEK_MILLIS, "an item waits in the queue for that many milliseconds"),
          new Removal("expires", WEEK_MILLIS, "a Job has no worker for that many milliseconds"),
          new Removal("delivery-limit", 1_000_000, "an item is redelivered that often"));

  /**
   * The settings that remove items from a queue, unless its overflow behavior is reject-publish.
   */
  private static final List<String> LENGTH_LIMITS = List.of("max-length", "max-length-bytes");

  /** The values of {@code apply-to} that do not cover Gleaner's quorum queues. */
  private static final Set<String> OTHERS = Set.of("exchanges", "classic_queues", "streams");

  private static final int TIMEOUT_MILLIS = 5_000;

  private final URI broker;
  private final Authority authority;
  private final String virtualHost;
  private final URI management;

  /**
   * Creates a client without connecting. If {@code management} is null, the plugin's default port
   * is used.
   */
  public QueuePolicies(URI broker, @Nullable URI management) {
    this.broker = broker;
    Authority given = Authority.parse(broker.getRawAuthority(), 5672).orElseThrow();
    // A URI without a user means guest, as it does for AMQP connections.
    this.authority = given.user() == null ? new Authority("guest", "guest", given.hosts()) : given;
    String path = broker.getRawPath().replaceFirst("^/", "");
    this.virtualHost = path.isEmpty() ? "%2F" : path;
    Authority.Host usual =
        new Authority.Host(authority.hosts().get(0).name(), isTls() ? 15_671 : 15_672);
    this.management =
        management != null ? management : URI.create((isTls() ? "https://" : "http://") + usual);
  }

  private boolean isTls() {
    return Objects.equals(broker.getScheme(), "amqps");
  }

  /**
   * What policies do to a Job's queue.
   *
   * @param problems the settings that take items out of it
   * @param limits sentences about limits under which a run is safe
   */
  public record Effects(List<Finding> problems, List<String> limits) {}

  /** Asks the plugin which policies apply to a queue. Throws if it does not answer. */
  public Effects effectsOn(String queue) throws IOException {
    return effects(
        queue, ask("policies"), ask("operator-policies"), Authority.decoded(virtualHost));
  }

  private JsonNode ask(String what) throws IOException {
    URI place = management.resolve("/api/" + what + "/" + virtualHost);
    HttpURLConnection connection = (HttpURLConnection) place.toURL().openConnection();
    TlsFiles files = TlsFiles.parse("The broker", broker.getRawQuery(), isTls());
    if (connection instanceof HttpsURLConnection secure && !files.isEmpty()) {
      secure.setSSLSocketFactory(files.context("The broker").getSocketFactory());
    }
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setRequestProperty("Authorization", authority.basic());
    if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
      throw new IOException("it answered " + connection.getResponseCode());
    }
    try (InputStream answer = connection.getInputStream()) {
      return new JsonMapper().readTree(answer);
    }
  }

  /** A queue has at most one policy and one operator policy, whose settings are combined. */
  static Effects effects(
      String queue, JsonNode policies, JsonNode operatorPolicies, String virtualHost) {
    JsonNode policy = applying(queue, policies);
    JsonNode operatorPolicy = applying(queue, operatorPolicies);
    String overflow =
        setting(operatorPolicy, "overflow").asText(setting(policy, "overflow").asText(""));
    Effects effects = new Effects(new ArrayList<>(), new ArrayList<>());
    addEffects(effects, policy, "policy -p '%s'".formatted(virtualHost), overflow);
    addEffects(effects, operatorPolicy, "operator_policy -p '%s'".formatted(virtualHost), overflow);
    return effects;
  }

  private static void addEffects(Effects effects, JsonNode policy, String kind, String overflow) {
    String removal = "rabbitmqctl clear_%s '%s'".formatted(kind, policy.path("name").asText());
    for (Removal limit : REMOVALS) {
      for (String given : given(policy, List.of(limit.setting))) {
        if (setting(policy, limit.setting).asLong() >= limit.safeFrom) {
          effects.limits().add("%s: that matters only if %s.".formatted(given, limit.reachedIf));
        } else {
          effects.problems().add(new Finding(given + ", which takes items out of them", removal));
        }
      }
    }
    for (String given : given(policy, LENGTH_LIMITS)) {
      if (overflow.equals("reject-publish")) {
        effects
            .limits()
            .add(given + " with reject-publish: jobs complete, but filling waits for workers.");
      } else if (overflow.isEmpty()) {
        // Gleaner declares its quorum queues with reject-publish, unless a policy overrides that.
        effects
            .limits()
            .add(
                given
                    + ": jobs complete, but filling waits for workers. Do not use --queue-type classic, whose queues would drop items.");
      } else {
        String effect = " with overflow %s, which takes items out of them".formatted(overflow);
        String remedy = removal + ", or give the queues' policy \"overflow\": \"reject-publish\"";
        effects.problems().add(new Finding(given + effect, remedy));
      }
    }
  }

  /** A setting that removes items, with the value from which a run is not expected to reach it. */
  private record Removal(String setting, long safeFrom, String reachedIf) {}

  /** Describes those of the settings that the policy has. A negative value means no limit. */
  private static List<String> given(JsonNode policy, List<String> settings) {
    return settings.stream()
        .filter(name -> setting(policy, name).asLong(-1) >= 0)
        .map(name ->
            "a policy gives our queues a %s of %s".formatted(name, setting(policy, name).asText()))
        .toList();
  }

  private static JsonNode setting(JsonNode policy, String name) {
    return policy.path("definition").path(name);
  }

  /** Returns the policy that applies to a queue: the matching one with the highest priority. */
  private static JsonNode applying(String queue, JsonNode policies) {
    return policies
        .valueStream()
        .filter(policy -> !OTHERS.contains(policy.path("apply-to").asText()))
        .filter(policy -> Pattern.compile(policy.path("pattern").asText()).matcher(queue).find())
        .max(Comparator.comparingInt(policy -> policy.path("priority").asInt()))
        .orElse(MissingNode.getInstance());
  }
}
