package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.JobSummary;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;
import org.testcontainers.postgresql.PostgreSQLContainer;
import org.testcontainers.utility.DockerImageName;

/** Runs the service with its real workers. One Redis serves as both of Gleaner's servers. */
@SpringBootTest
@AutoConfigureMockMvc
@Testcontainers
@DirtiesContext // This stops the workers before their containers.
@Timeout(120)
class ShopTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String POSTGRES_IMAGE = System.getenv().getOrDefault("POSTGRES_IMAGE", "postgres:17");

  @Container
  static final PostgreSQLContainer POSTGRES =
      new PostgreSQLContainer(DockerImageName.parse(POSTGRES_IMAGE).asCompatibleSubstituteFor("postgres"));

  @Container static final GenericContainer<?> REDIS = new GenericContainer<>("redis:8").withExposedPorts(6379);

  @TempDir static Path rates;
  static HttpServer ratesServer;

  @BeforeAll
  static void serveRates() throws IOException {
    Files.writeString(rates.resolve("EUR.json"), "{\"EUR\": 1}");
    Files.writeString(rates.resolve("USD.json"), "{\"EUR\": 1.25}");
    ratesServer = SimpleFileServer.createFileServer(new InetSocketAddress("127.0.0.1", 0), rates, SimpleFileServer.OutputLevel.NONE);
    ratesServer.start();
  }

  @AfterAll
  static void stopRates() {
    ratesServer.stop(0);
  }

  @DynamicPropertySource
  static void servers(DynamicPropertyRegistry properties) {
    String redis = "redis://" + REDIS.getHost() + ":" + REDIS.getFirstMappedPort() + "?durability=none";
    properties.add("gleaner.broker", () -> redis);
    properties.add("gleaner.ledger", () -> redis);
    properties.add("spring.datasource.url", POSTGRES::getJdbcUrl);
    properties.add("spring.datasource.username", POSTGRES::getUsername);
    properties.add("spring.datasource.password", POSTGRES::getPassword);
    properties.add("spring.http.serviceclient.rates.base-url", () -> "http://127.0.0.1:" + ratesServer.getAddress().getPort());
  }

  @Autowired GleanerClient gleaner;
  @Autowired JdbcClient database;
  @Autowired MockMvcTester http;

  @Test
  void theBackfillGivesEveryCustomerALoginAndAnEvent() throws InterruptedException {
    assertThat(awaitEnd("logins")).isEqualTo(JobSummary.State.COMPLETE);

    assertThat(number("SELECT COUNT(*) FROM customers WHERE login IS NULL")).isZero();
    assertThat(number("SELECT COUNT(*) FROM audit_log WHERE event = 'login assigned'")).isEqualTo(2000);
  }

  @Test
  void theNightlyJobAddsUpYesterdaysOrders() throws InterruptedException {
    String name = await().atMost(PATIENCE).until(() -> gleaner.jobs("nightly-totals-*"), jobs -> !jobs.isEmpty()).get(0).name();

    assertThat(awaitEnd(name)).isEqualTo(JobSummary.State.COMPLETE);
    assertThat(number("SELECT MAX(cents) FROM daily_totals WHERE customer = 7")).isEqualTo(507);
  }

  @Test
  void anExportIsCreatedOnceAndEndsWithAFile() {
    assertThat(http.put().uri("/customers/17/exports/1?currency=USD")).hasStatus(201);
    assertThat(http.put().uri("/customers/17/exports/1?currency=USD")).hasStatus(200);
    assertThat(http.put().uri("/customers/17/exports/1?currency=EUR")).hasStatus(409);

    awaitFile("/customers/17/exports/1/file");
    assertThat(http.get().uri("/customers/17/exports/1/file")).bodyText().startsWith("order,day,USD,coupon").contains(",6.25,WELCOME");
  }

  @Test
  void aFailedExportNamesItsOrderAndCanBeRetried() throws Exception {
    assertThat(http.put().uri("/customers/13/exports/1")).hasStatus(201);

    assertThat(awaitEnd("export-13-1")).isEqualTo(JobSummary.State.FAILED);
    assertThat(http.get().uri("/customers/13/exports/1")).bodyText().contains("FAILED", "1305", "There is no rate for CHF.");
    assertThat(http.get().uri("/customers/13/exports/1/file")).hasStatus(404);

    Files.writeString(rates.resolve("EUR.json"), "{\"EUR\": 1, \"CHF\": 1.1}");
    assertThat(http.post().uri("/customers/13/exports/1/retry")).hasStatusOk();
    awaitFile("/customers/13/exports/1/file");
  }

  private JobSummary.State awaitEnd(String job) throws InterruptedException {
    await().atMost(PATIENCE).until(() -> gleaner.find(job).isPresent());
    return gleaner.find(job).orElseThrow().await().state();
  }

  /** The final step runs after the Job has ended, so a test waits for its effect. */
  private void awaitFile(String uri) {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(http.get().uri(uri)).hasStatusOk().bodyText().hasLineCount(21));
  }

  private long number(String query) {
    return database.sql(query).query(Long.class).single();
  }
}
