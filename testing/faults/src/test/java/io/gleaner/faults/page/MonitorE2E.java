package io.gleaner.faults.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.JobSummary;
import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.Fsync;
import io.gleaner.faults.servers.NativeBackend;
import io.gleaner.faults.servers.Ports;
import io.gleaner.servers.Promised;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.groups.Tuple;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code gleaner monitor} on a RabbitMQ and a Redis of its own, with a real browser and a
 * real Prometheus. The manual's screenshot is {@code target/pictures/monitor.png}.
 *
 * <p>Its tests are skipped without Chromium or Prometheus, which the stage {@code runs} installs.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MonitorE2E {
  private static final Path PROGRAM = Path.of(System.getProperty("gleaner.program", "gleaner"));
  private static final String KEY = "0123456789abcdef+/=";
  private static final String FAILS_AT_LAST =
      "[ $0 != 40 ] || { echo \"<b>no price for $0</b>\" >&2; exit 1; }";

  /** Copies all keys of the Job ARGV[1] to ARGV[2] further Jobs. */
  private static final String COPY_JOB =
      """
      for _, key in ipairs(redis.call('KEYS', 'gleaner:{' .. ARGV[1] .. '}:*')) do
        for i = 1, tonumber(ARGV[2]) do
          redis.call('COPY', key, (key:gsub('}', '-' .. i .. '}')))
        end
      end\
      """;

  private final List<Process> started = new ArrayList<>();
  private final HttpClient http = HttpClient.newHttpClient();
  private Backend servers;
  private Path folder;

  private record Running(Process process, String page, String metrics) {}

  @BeforeAll
  void startServers() {
    NativeBackend.missing().ifPresent(why -> Promised.missing("servers", why));
    servers = NativeBackend.create(Fsync.ALWAYS);
    servers.start();
  }

  @AfterAll
  void stopServers() {
    if (servers != null) {
      servers.close();
    }
  }

  @BeforeEach
  void beginEmpty(@TempDir Path own) throws Exception {
    folder = own;
    Files.writeString(folder.resolve("key"), KEY + "\n");
    Files.write(folder.resolve("list"), items(40));
    redis("FLUSHALL");
  }

  @AfterEach
  void stopProcesses() throws InterruptedException {
    for (Process process : started) {
      process.destroyForcibly().waitFor();
    }
    started.clear();
  }

  @Test
  void aFilledAndASubmittedJobAreFoundReadAndRetriedInABrowser() throws Exception {
    if (Browser.program().isEmpty()) {
      Promised.missing("browser", "there is no Chromium on the PATH");
    }
    fillAndWork("invoices", FAILS_AT_LAST, 3, "--queue-type=classic");
    try (GleanerClient client = connect()) {
      var _ = client.job("export-4711").items(items(40)).maxAttempts(1).submit();
    }
    work("export-4711", FAILS_AT_LAST, 3);
    Running monitor = monitor();
    try (Browser browser = Browser.start(Files.createDirectory(folder.resolve("profile")))) {
      browser.appear(1100, 665, false);
      browser.open(monitor.page);
      browser.await("/Open the link/.test(document.body?.innerText)");
      browser.open(monitor.page + "#key=" + KEY);
      browser.await("/Need attention \\(2\\)/.test($('objects').textContent)");
      assertThat(browser.errors()).allMatch(error -> error.contains("401"));
      takeScreenshot(browser);

      for (String job : List.of("invoices", "export-4711")) {
        findReadAndRetry(browser, job);
      }
      work("invoices", "true", 0);
      work("export-4711", "true", 0);
      browser.await("/Ended \\(4\\)/.test($('objects').textContent)");
      browser.appear(390, 800, true);
      assertThat(browser.evaluate("document.body.scrollWidth").asInt()).isLessThanOrEqualTo(390);
      assertThat(browser.errors()).isEmpty();

      browser.evaluate("location.hash = 'invoices'");
      browser.await("!$('picture').hidden && shown.job === 'invoices'");
      browser.evaluate("location.hash = 'unknown'");
      browser.await("/There is no job unknown/.test($('notice').textContent)");
      assertThat(browser.text()).doesNotContain("invoices", "items done");
    }
    try (GleanerClient client = connect()) {
      assertThat(client.find("export-4711").orElseThrow().summary().state())
          .isEqualTo(JobSummary.State.COMPLETE);
    }
    for (String path :
        List.of("api/look", "api/look?at=invoices", "api/log?at=invoices&item=40", "api/act")) {
      assertThat(get(monitor.page + path, "wrong").statusCode()).isEqualTo(401);
    }
    monitor.process.destroy();
    assertThat(monitor.process.waitFor()).isZero();
    assertThat(folder.resolve("monitor-state")).doesNotExist();
    assertThat(folder.resolve("monitor.log")).content().doesNotContain(KEY, servers.secret());
  }

  /** Adds Jobs in other states for the picture, and stops their worker again. */
  private void takeScreenshot(Browser browser) throws Exception {
    fillAndWork("thumbnails", "true", 0);
    fillAndWork("checksums", "true", 0);
    Files.write(folder.resolve("long"), items(2_000));
    assertThat(gleaner("fill", "--job=reindex", "--items=long").waitFor()).isZero();
    Process worker = gleaner("worker", "--job=reindex", "--", "sh", "-c", "sleep 0.1");
    assertThat(gleaner("fill", "--job=migrate-users", "--items=list").waitFor()).isZero();
    browser.await(
        "/NoWorker/.test($('objects').textContent) && /\\d\\/s/.test($('objects').textContent)");
    browser.picture(Files.createDirectories(Path.of("target/pictures")).resolve("monitor.png"));
    worker.destroy();
    worker.waitFor();
  }

  private static void findReadAndRetry(Browser browser, String job) throws IOException {
    browser.evaluate(
        "$('filter').value = '%s'; $('filter').dispatchEvent(new Event('input'))"
            .formatted(job.substring(0, 4)));
    browser.await("$('objects').querySelectorAll('a').length === 1");
    browser.evaluate("$('objects').querySelector('a').click()");
    browser.await("!$('picture').hidden && shown.job === '%s'".formatted(job));
    browser.evaluate("document.querySelector('#groups summary').click()");
    assertThat(browser.text())
        .contains("Failed", "39 of 40 items done", "<b>no price for 40</b>")
        .doesNotContain("No item has ended yet");
    browser.picture(Path.of("target/pictures/monitor-job.png"));
    browser.evaluate("void openLog(39)");
    browser.await("$('log-text').textContent.includes('<b>no price for 40</b>')");
    browser.evaluate("$('log').close(); $('do-retry').click()");
    browser.await("/1 item put back/.test($('notice').textContent) && shown.status === 'Waiting'");
    browser.evaluate("$('home').click()");
    browser.await("$('objects').querySelectorAll('a').length === 6");
  }

  @Test
  void prometheusAlertsOnceOnAJobThatFailsAtItsLastItem() throws Exception {
    if (Stream.of(System.getenv("PATH").split(":", -1))
        .noneMatch(place -> Files.isExecutable(Path.of(place, "prometheus")))) {
      Promised.missing("prometheus", "there is no prometheus on the PATH");
    }
    List<Running> monitors = List.of(monitor(), monitor());
    Files.writeString(
        folder.resolve("prometheus.yaml"),
        """
        global: {scrape_interval: 1s, evaluation_interval: 1s}
        rule_files: ["%s"]
        scrape_configs: [{job_name: gleaner, static_configs: [{targets: ["%s", "%s"]}]}]
        """
            .formatted(
                Path.of("../../docs/examples/alerts.yaml").toRealPath(),
                URI.create(monitors.get(0).metrics).getAuthority(),
                URI.create(monitors.get(1).metrics).getAuthority()));
    String address = "127.0.0.1:" + Ports.reserve();
    start(
        new ProcessBuilder(
            "prometheus",
            "--config.file=prometheus.yaml",
            "--storage.tsdb.path=data",
            "--web.listen-address=" + address),
        "prometheus.log");

    fillAndWork("orders", FAILS_AT_LAST, 3);
    await().until(() -> query(address, "gleaner_job_items_failed==1").size() == 2);
    await()
        .untilAsserted(() ->
            assertThat(query(address, "ALERTS"))
                .extracting(
                    it -> it.at("/metric/alertname").asText(),
                    it -> it.at("/metric/alertstate").asText())
                .containsExactly(Tuple.tuple("GleanerJobFailed", "firing")));

    assertThat(gleaner("retry", "orders").waitFor()).isZero();
    work("orders", "true", 0);
    await().until(() -> query(address, "ALERTS").isEmpty());

    servers.broker().kill();
    try {
      await().until(() -> query(address, "ALERTS").toString().contains("GleanerServerUnreachable"));
      assertThat(get(monitors.get(0).page + "api/look", KEY).body())
          .contains("The broker", "orders");
    } finally {
      servers.broker().start();
    }
    await().until(() -> query(address, "ALERTS").isEmpty());
  }

  @Test
  void tenThousandJobsAreServedWithinASecondAndCostRedisLittle() throws Exception {
    fillAndWork("ended", "true", 0);
    assertThat(gleaner("fill", "--job=open", "--items=list").waitFor()).isZero();
    redis("EVAL", COPY_JOB, "0", "ended", "9999");
    redis("EVAL", COPY_JOB, "0", "open", "99");
    Running monitor = monitor();
    double cpuBefore = redisCpuSeconds();
    long begin = System.nanoTime();
    Map<String, Long> slowest = new TreeMap<>();

    // The measurement spans several scans.
    Awaitility.await()
        .during(Duration.ofSeconds(45))
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> {
          slowest.merge("list", millisFor(monitor.page + "api/look", "ended-"), Math::max);
          slowest.merge("scrape", millisFor(monitor.metrics, "\"open-99\""), Math::max);
          return true;
        });

    double share = (redisCpuSeconds() - cpuBefore) / ((System.nanoTime() - begin) / 1e9);
    System.out.printf(
        "Redis used %.1f %% of a core; slowest answers in ms: %s%n", 100 * share, slowest);
    assertThat(get(monitor.page + "api/look", KEY).body()).contains("Ended (10,000)", "(100)");
    assertThat(slowest.values()).allMatch(millis -> millis < 1_000);
    assertThat(share).isLessThan(0.05);
  }

  private long millisFor(String address, String expected) throws Exception {
    long begin = System.nanoTime();
    assertThat(get(address, KEY).body().contains(expected)).as(address).isTrue();
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
  }

  private double redisCpuSeconds() throws Exception {
    return redis("INFO", "cpu")
        .lines()
        .filter(line -> line.matches("used_cpu_(sys|user):.*"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(':') + 1)))
        .sum();
  }

  private Running monitor() throws Exception {
    String page = "127.0.0.1:" + Ports.reserve();
    String metrics = "127.0.0.1:" + Ports.reserve();
    ProcessBuilder builder =
        command("monitor", "--ui-key-file=key", "--ui-address=" + page, "--metrics=" + metrics);
    builder.environment().put("XDG_STATE_HOME", folder.resolve("monitor-state").toString());
    Running monitor =
        new Running(
            start(builder, "monitor.log"),
            "http://" + page + "/",
            "http://" + metrics + "/metrics");
    await().until(() -> get(monitor.page, "").statusCode() == 200);
    return monitor;
  }

  private void fillAndWork(String job, String script, int code, String... options)
      throws Exception {
    List<String> words =
        new ArrayList<>(List.of("fill", "--job=" + job, "--items=list", "--max-attempts=1"));
    words.addAll(List.of(options));
    assertThat(gleaner(words.toArray(String[]::new)).waitFor()).isZero();
    work(job, script, code);
  }

  private void work(String job, String script, int code) throws Exception {
    assertThat(gleaner("worker", "--job=" + job, "--", "sh", "-c", script).waitFor())
        .isEqualTo(code);
  }

  private Process gleaner(String... arguments) throws IOException {
    return start(command(arguments), "commands.log");
  }

  private ProcessBuilder command(String... arguments) {
    ProcessBuilder builder = new ProcessBuilder(PROGRAM.toAbsolutePath().toString());
    builder.command().addAll(List.of(arguments));
    builder.environment().keySet().removeIf(variable -> variable.startsWith("GLEANER_"));
    builder.environment().put("XDG_STATE_HOME", folder.resolve("state").toString());
    builder.environment().put("GLEANER_BROKER", broker());
    builder.environment().put("GLEANER_LEDGER", ledger());
    return builder;
  }

  private Process start(ProcessBuilder builder, String log) throws IOException {
    Process process =
        builder
            .directory(folder.toFile())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve(log).toFile()))
            .start();
    started.add(process);
    return process;
  }

  private String redis(String... words) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder("redis-cli", "-e", "-p", Integer.toString(servers.ledger().port()));
    builder.command().addAll(List.of(words));
    builder.environment().put("REDISCLI_AUTH", servers.secret());
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private JsonNode query(String prometheus, String expression) throws Exception {
    String address =
        "http://%s/api/v1/query?query=%s"
            .formatted(prometheus, URLEncoder.encode(expression, UTF_8));
    return new JsonMapper().readTree(get(address, "").body()).at("/data/result");
  }

  private HttpResponse<String> get(String address, String key)
      throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(URI.create(address))
            .header("Authorization", "Bearer " + key)
            .timeout(Duration.ofSeconds(30))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private GleanerClient connect() {
    return Gleaner.connect(URI.create(broker()), URI.create(ledger()));
  }

  private String broker() {
    return servers.brokerUri("127.0.0.1:" + servers.broker().port());
  }

  private String ledger() {
    return servers.ledgerUri("127.0.0.1:" + servers.ledger().port());
  }

  private static ConditionFactory await() {
    return Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(IOException.class);
  }

  private static List<String> items(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(Integer::toString).toList();
  }
}
