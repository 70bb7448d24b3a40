package io.gleaner.faults.replicas;

import static io.gleaner.faults.replicas.Replicas.PATIENCE;
import static io.gleaner.faults.replicas.Replicas.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.JobSummary;
import io.gleaner.faults.examples.SpringExample;
import io.gleaner.faults.process.Signal;
import io.gleaner.faults.replicas.Replicas.Replica;
import io.gleaner.servers.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds the Spring Boot example, and takes three of its replicas through an ordinary day.
 *
 * <p>It starts its own RabbitMQ, Redis and PostgreSQL, and needs Gradle for one test. After a
 * failure, the replicas' logs stay in the test's temporary folder.
 */
@Timeout(1200)
class ShopFaultIT {
  private static final Duration OUTAGE = Duration.ofMinutes(1);

  /** The customer whose export is too large for the ledger, and so gets a queue. */
  private static final int WHOLESALER = 101;

  private static SpringExample example;
  private static Path current;

  @BeforeAll
  @Timeout(1200)
  static void buildWithMaven(@TempDir Path folder) throws Exception {
    example = SpringExample.prepare(folder);
    assertThat(example.maven("-Dtest=ExportTest", "package"))
        .contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0");
    current = Files.move(example.jar(), folder.resolve("current.jar"));
  }

  @Test
  void gradleBuildsItWithTheSameSpringAsMaven() throws Exception {
    example.gradle("bootJar", "test", "--tests", "ExportTest");

    assertThat(springLibraries(example.jar()))
        .anyMatch(name -> name.contains("tomcat-embed-core"))
        .anyMatch(name -> name.contains("gleaner-spring-boot-starter"))
        .hasSameElementsAs(springLibraries(current));
  }

  @Test
  void itsExportsOutlastAnOutageAndARollingDeployment(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    Path previous = buildPreviousVersion(folder);
    int ratesPort = Ports.reserve();
    try (Servers servers = Servers.start(Servers.Redis.SINGLE);
        Postgres postgres = Postgres.start();
        Database database = new Database(postgres.url());
        GleanerClient client = servers.connect();
        HttpClient http = HttpClient.newHttpClient();
        Replicas replicas = Replicas.in(folder, variables(servers, postgres, ratesPort))) {
      Story story = new Story(replicas, database, client, http);

      HttpServer rates = serveRates(ratesPort);
      try {
        story.start(previous);
        story.exportWhileAllIsWell();
      } finally {
        rates.stop(0);
      }
      story.exportDuringTheOutage();
      rates = serveRates(ratesPort);
      try {
        story.exportWhatOnlyOneReplicaCanRead();
        story.finishTheDeployment();
        story.checkTheExports();
      } finally {
        rates.stop(0);
      }
    }
  }

  /** Builds the example without its nullable field, its second enum value and its onEnd. */
  private static Path buildPreviousVersion(Path folder) throws Exception {
    SpringExample previous = example.copyTo(folder.resolve("previous"));
    previous.edit("src/main/java/example/Export.java", ", String coupon)", ")");
    previous.edit("src/main/java/example/Export.java", "order.coupon()", "null");
    previous.edit("src/main/java/example/Export.java", "EUR, USD", "EUR");
    previous.edit("src/main/java/example/Shop.java", ".onEnd(files::finish)", "");
    previous.maven("-Dmaven.test.skip", "package");
    return previous.jar();
  }

  /** Gives the replicas the addresses that compose.yaml would, and no other setting. */
  private static Map<String, String> variables(Servers servers, Postgres postgres, int ratesPort) {
    Map<String, String> variables = new HashMap<>(servers.variables());
    variables.put("SPRING_DATASOURCE_URL", postgres.url());
    variables.put("SPRING_HTTP_SERVICECLIENT_RATES_BASEURL", "http://127.0.0.1:" + ratesPort);
    return variables;
  }

  private static HttpServer serveRates(int port) {
    HttpServer server =
        SimpleFileServer.createFileServer(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
            example.project().resolve("rates"),
            SimpleFileServer.OutputLevel.NONE);
    server.start();
    return server;
  }

  /** Lists Spring, Tomcat and Gleaner in a jar. Only Gradle packs Spring's empty starters. */
  private static List<String> springLibraries(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream()
          .map(ZipEntry::getName)
          .filter(name -> name.matches("BOOT-INF/lib/(spring-(?!boot-starter)|tomcat|gleaner).*"))
          .toList();
    }
  }

  private record Shop(Replica replica, int port) {}

  private record Export(int customer, int number, String currency) {
    String job() {
      return "export-" + customer + "-" + number;
    }

    String path() {
      return "/customers/" + customer + "/exports/" + number;
    }
  }

  private static final class Story {
    private final Replicas replicas;
    private final Database database;
    private final GleanerClient client;
    private final HttpClient http;

    /** The replicas, in the order in which the deployment replaces them. */
    private final List<Shop> shops = new ArrayList<>();

    private final List<Export> requested = new ArrayList<>();

    /** The exports that a new replica has seen before their end, without having submitted them. */
    private final List<Export> seen = new ArrayList<>();

    /** The exports that a new replica has submitted, whose items therefore have coupons. */
    private final List<Export> withCoupons = new ArrayList<>();

    Story(Replicas replicas, Database database, GleanerClient client, HttpClient http) {
      this.replicas = replicas;
      this.database = database;
      this.client = client;
      this.http = http;
    }

    void start(Path jar) throws IOException {
      for (int i = 0; i < 3; i++) {
        shops.add(launch(jar));
      }
      shops.forEach(this::awaitReady);
      database.run(
          """
          insert into orders (id, customer, day, cents, currency, coupon)
          select 100000 + n, ?, '2026-01-01', n, 'EUR', case when n % 2 = 0 then 'BULK' end
          from generate_series(1, 1200) as n\
          """,
          WHOLESALER);
    }

    void exportWhileAllIsWell() throws Exception {
      for (Shop shop : shops) {
        request(shop, 1, "EUR");
      }
      awaitAllJobs();
    }

    /** The deployment begins during the outage, so its first replica finds Jobs that wait. */
    void exportDuringTheOutage() throws Exception {
      Instant over = Instant.now().plus(OUTAGE);
      for (Shop shop : shops) {
        seen.add(request(shop, 2, "EUR"));
      }
      seen.add(request(shops.getLast(), WHOLESALER, "EUR"));
      replace(0);
      await().atMost(PATIENCE).until(() -> Instant.now().isAfter(over));

      for (Export export : seen) {
        JobSummary job = client.find(export.job()).orElseThrow().summary();
        assertThat(job.state()).isEqualTo(JobSummary.State.ACTIVE);
        assertThat(job.succeeded() + job.failed()).isZero();
      }
      for (Shop shop : shops) {
        assertThat(failedAttempts(shop)).as("attempts that the outage has cost").isZero();
      }
    }

    /** Goes on until old replicas have refused both the new field and the new enum value. */
    void exportWhatOnlyOneReplicaCanRead() throws Exception {
      awaitAllJobs();
      withCoupons.add(request(shops.getFirst(), WHOLESALER, "USD"));
      await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofSeconds(1))
          .pollInSameThread()
          .untilAsserted(() -> {
            withCoupons.add(request(shops.getFirst(), 3, "EUR"));
            withCoupons.add(request(shops.getFirst(), 4, "USD"));
            assertThat(shops.stream().skip(1).flatMap(shop -> shop.replica.lines("").stream()))
                .anyMatch(line -> line.matches(".*cannot be read as Order: .*coupon.*"))
                .anyMatch(line -> line.matches(".*cannot be read as Request: .*currency.*"));
          });
    }

    void finishTheDeployment() throws Exception {
      request(shops.get(2), 5, "EUR");
      replace(1);
      request(shops.get(2), 6, "EUR");
      withCoupons.add(request(shops.get(1), 7, "USD"));
      replace(2);
      withCoupons.add(request(shops.get(2), 8, "USD"));
    }

    void checkTheExports() throws Exception {
      awaitAllJobs();
      for (Export export : requested) {
        assertThat(database.count("export_lines where job = ?", export.job()))
            .isEqualTo(database.count("orders where customer = ?", export.customer));
      }
      for (Export export : seen) {
        assertThat(file(export)).as(export.job()).isEqualTo(expectedFile(export, "null"));
      }
      for (Export export : withCoupons) {
        assertThat(file(export)).as(export.job()).isEqualTo(expectedFile(export, "coupon"));
      }
    }

    /** Computes an export's file from the orders, with an SQL expression for its last column. */
    private String expectedFile(Export export, String coupon) {
      // All these orders are in euros. Like the example, the database rounds floats to even.
      List<String> lines =
          database.run(
              """
              select format(E'%%s,%%s,%%s,%%s\\n', id, day, (round((cents * ?)::float8) / 100)::numeric(12, 2), %s)
              from orders where customer = ? order by id\
              """
                  .formatted(coupon),
              export.currency.equals("USD") ? 1.25 : 1.0,
              export.customer);
      return "order,day," + export.currency + ",coupon\n" + String.join("", lines);
    }

    private String file(Export export) throws Exception {
      return send(shops.getFirst(), "GET", export.path() + "/file").body();
    }

    /** Waits for the exports, and also for the backfill and the nightly Job. */
    private void awaitAllJobs() {
      eventually(() -> assertThat(client.jobs("*")).allMatch(JobSummary::endHandled));
      assertThat(client.jobs("*"))
          .allMatch(job -> job.state() == JobSummary.State.COMPLETE)
          .extracting(JobSummary::name)
          .containsAll(requested.stream().map(Export::job).toList());
    }

    private Export request(Shop shop, int customer, String currency) throws Exception {
      Export export = new Export(customer, requested.size(), currency);
      HttpResponse<String> response = send(shop, "PUT", export.path() + "?currency=" + currency);
      assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
      requested.add(export);
      return export;
    }

    private double failedAttempts(Shop shop) throws Exception {
      String series = "gleaner_service_attempts_failed_total{pattern=\"export-*\"} ";
      return send(shop, "GET", "/actuator/prometheus")
          .body()
          .lines()
          .filter(line -> line.startsWith(series))
          .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
          .findAny()
          .orElseThrow();
    }

    private void replace(int index) throws Exception {
      shops.get(index).replica.end(Signal.TERM);
      shops.set(index, launch(current));
      awaitReady(shops.get(index));
    }

    private Shop launch(Path jar) throws IOException {
      int port = Ports.reserve();
      return new Shop(
          replicas.start(
              List.of(
                  "-jar", jar.toString(), "--server.address=127.0.0.1", "--server.port=" + port)),
          port);
    }

    private void awaitReady(Shop shop) {
      await()
          .atMost(PATIENCE.multipliedBy(2))
          .failFast("see " + shop.replica.log(), () -> !shop.replica.process().isAlive())
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> send(shop, "GET", "/actuator/health/readiness").statusCode() == 200);
    }

    private HttpResponse<String> send(Shop shop, String method, String path) throws Exception {
      return http.send(
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + shop.port + path))
              .method(method, HttpRequest.BodyPublishers.noBody())
              .timeout(PATIENCE)
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }
}
