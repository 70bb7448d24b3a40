package io.gleaner.faults.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.examples.SpringExample;
import io.gleaner.servers.Containers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the Spring Boot example's own tests, and its three replicas under compose.
 *
 * <p>Both need the image {@code postgres:17}, or another one in {@code POSTGRES_IMAGE}.
 */
@Tag("compose")
@Timeout(1200)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SpringExampleComposeE2E {
  private static final List<Integer> REPLICAS = List.of(1, 2, 3);
  private static final int CUSTOMERS = 2000;
  private static final String GOOD_EXPORT = "/customers/17/exports/1";
  private static final String BAD_EXPORT = "/customers/13/exports/1";

  /** Makes each item of the backfill take three seconds, until the test empties the table. */
  private static final String BRAKE =
      """
      CREATE TABLE brake AS SELECT 3 AS seconds;
      CREATE FUNCTION brake() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(seconds) FROM brake; RETURN NEW; END';
      CREATE TRIGGER brake BEFORE UPDATE ON customers FOR EACH ROW EXECUTE FUNCTION brake();
      """;

  private final String name = "gleaner-e2e-" + UUID.randomUUID().toString().substring(0, 8);
  private final HttpClient http = HttpClient.newHttpClient();
  private SpringExample example;

  @BeforeAll
  void prepare(@TempDir Path folder) throws Exception {
    Containers.composeRequired();
    example = SpringExample.prepare(folder);
  }

  @Test
  void theTestsThatUsersCopyPass() throws Exception {
    assertThat(example.maven("clean", "test"))
        .contains("Tests run: 6, Failures: 0, Errors: 0, Skipped: 0");
  }

  @Test
  void threeReplicasOutlastARollingRestartAndAKill() throws Exception {
    Path brake = example.project().resolve("src/main/resources/db/migration/V3__brake.sql");
    Files.writeString(brake, BRAKE);
    example.maven("-DskipTests", "package");
    Files.delete(brake);
    try {
      compose("up", "--build", "--wait", "--wait-timeout", "400");

      restartEachReplica();
      assertThat(logs()).as("a graceful restart").doesNotContain(" ERROR ", "io.gleaner.failures");
      killAReplica();
      assertThat(number("SELECT COUNT(*) FROM customers WHERE login IS NULL")).isPositive();
      sql("DELETE FROM brake");

      await(() -> logs().contains("Job logins is complete: 2000 succeeded, 0 failed."));
      assertThat(number("SELECT COUNT(*) FROM audit_log")).isEqualTo(CUSTOMERS);
      assertThat(number("SELECT COUNT(DISTINCT customer) FROM audit_log")).isEqualTo(CUSTOMERS);
      await(() -> number("SELECT COUNT(*) FROM daily_totals") >= 100);
      checkExports();
      assertThat(
              Pattern.compile("Created the Job (\\S+)\\.")
                  .matcher(logs())
                  .results()
                  .map(it -> it.group(1)))
          .doesNotHaveDuplicates()
          .contains("logins")
          .anyMatch(job -> job.startsWith("nightly-totals-"));
    } finally {
      compose("down", "--volumes", "--rmi", "local", "--timeout", "5");
    }
  }

  private void restartEachReplica() throws Exception {
    for (int replica : REPLICAS) {
      awaitRunningItem(replica);
      docker("stop", container(replica));
      assertThat(docker("inspect", "--format", "{{.State.ExitCode}}", container(replica)))
          .isEqualTo("143");
      start(replica);
    }
  }

  private void killAReplica() throws Exception {
    awaitRunningItem(2);
    docker("kill", container(2));
    start(2);
  }

  private void awaitRunningItem(int replica) throws Exception {
    String address =
        docker(
            "inspect",
            "--format",
            "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}",
            container(replica));
    await(() ->
        number(
                "SELECT COUNT(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND client_addr = '"
                    + address
                    + "'")
            > 0);
  }

  private void start(int replica) throws Exception {
    docker("start", container(replica));
    await(() -> request("GET", replica, "/actuator/health/readiness").statusCode() == 200);
  }

  private void checkExports() throws Exception {
    for (String export : List.of(GOOD_EXPORT, BAD_EXPORT)) {
      assertThat(REPLICAS.parallelStream().map(replica -> put(replica, export)))
          .containsExactlyInAnyOrder(201, 200, 200);
    }
    await(() -> request("GET", 1, GOOD_EXPORT + "/file").body().lines().count() == 21);
    await(() -> logs().contains("Job export-13-1 has failed"));
    await(() -> sumOfReplicas("gleaner_service_jobs_failed_total") == 1);
    assertThat(sumOfReplicas("gleaner_service_items_failed_total")).isOne();
    assertThat(logs()).contains("There is no rate for CHF.");
    for (int replica : REPLICAS) {
      assertThat(request("GET", replica, BAD_EXPORT).body())
          .contains("\"state\":\"FAILED\"", "1305", "There is no rate for CHF.");
    }
  }

  private int put(int replica, String path) {
    try {
      return request("PUT", replica, path).statusCode();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private double sumOfReplicas(String metric) throws Exception {
    double sum = 0;
    String series = metric + "{pattern=\"export-*\"} ";
    for (int replica : REPLICAS) {
      String line =
          request("GET", replica, "/actuator/prometheus")
              .body()
              .lines()
              .filter(it -> it.startsWith(series))
              .findAny()
              .orElseThrow();
      sum += Double.parseDouble(line.substring(series.length()));
    }
    return sum;
  }

  private HttpResponse<String> request(String method, int replica, String path)
      throws IOException, InterruptedException {
    URI uri = URI.create("http://" + docker("port", container(replica), "8080") + path);
    return http.send(
        HttpRequest.newBuilder(uri)
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(Duration.ofMinutes(1))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private long number(String query) throws Exception {
    return Long.parseLong(sql(query));
  }

  private String sql(String statement) throws Exception {
    return docker("exec", name + "-postgres-1", "psql", "-U", "shop", "-Atc", statement);
  }

  private String logs() throws Exception {
    return compose("logs", "--no-color", "shop");
  }

  private String container(int replica) {
    return name + "-shop-" + replica;
  }

  private String compose(String... arguments) throws IOException, InterruptedException {
    return docker(
        Stream.concat(Stream.of("compose", "-p", name), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private String docker(String... arguments) throws IOException, InterruptedException {
    return SpringExample.run(
            example.project(), Stream.concat(Stream.of("docker"), Stream.of(arguments)).toList())
        .strip();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .ignoreExceptionsInstanceOf(IOException.class)
        .pollInterval(Duration.ofMillis(500))
        .atMost(Duration.ofMinutes(3))
        .until(condition);
  }
}
