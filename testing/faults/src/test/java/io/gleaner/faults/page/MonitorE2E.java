package io.gleaner.faults.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.Fsync;
import io.gleaner.faults.servers.NativeBackend;
import io.gleaner.faults.servers.Ports;
import io.gleaner.item.Bytes;
import io.gleaner.servers.Promised;
import io.gleaner.worker.handler.WorkContext;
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
import java.util.Optional;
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
 * real Prometheus. The manual's screenshots are among those in {@code target/pictures}.
 *
 * <p>Its tests are skipped without Chromium, nginx or Prometheus, which the stage {@code runs}
 * installs.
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

  /** Copies the dead letters of the 700 orders until there are 100,000. */
  private static final String COPY_FAILURES =
      """
      local dead = 'gleaner:{orders}:dead'
      for i = 700, 99999 do
        redis.call('HSET', dead, i, redis.call('HGET', dead, i % 700))
      end
      redis.call('HSET', 'gleaner:{orders}:job', 'total', 100000)\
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
    fillAndWork("invoices", FAILS_AT_LAST, 3, "--queue-type=classic");
    try (GleanerClient client = connect()) {
      client.job("export-4711").items(items(40)).maxAttempts(1).submit();
    }
    work("export-4711", FAILS_AT_LAST, 3);
    Running monitor = monitor();
    try (Browser browser = browser()) {
      browser.open(monitor.page);
      browser.await("/Open the link/.test(document.body?.innerText)");
      browser.open(monitor.page + "#key=" + KEY);
      browser.await("/Need attention \\(2\\)/.test($('objects').textContent)");
      assertThat(browser.errors()).allMatch(error -> error.contains("401"));

      for (String job : List.of("invoices", "export-4711")) {
        findReadAndRetry(browser, job);
      }
      work("invoices", "true", 0);
      work("export-4711", "true", 0);
      browser.await("/Ended \\(2\\)/.test($('objects').textContent)");
      assertThat(browser.errors()).isEmpty();

      browser.evaluate("location.hash = 'invoices'");
      browser.await("!$('picture').hidden && shown.job === 'invoices'");
      assertThat(gleaner("delete", "invoices").waitFor()).isZero();
      browser.awaitText("It has been deleted");
      assertThat(browser.text()).doesNotContain("items done");

      browser.open(monitor.page + "#key=wrong");
      browser.awaitText("This key is wrong");
      browser.open(monitor.page + "#export-4711");
      browser.awaitText("All 40 items done");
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

  private static void findReadAndRetry(Browser browser, String job) {
    browser.type("filter", job.substring(0, 4));
    browser.await("$('objects').querySelectorAll('a').length === 1");
    browser.click("#objects a", job);
    browser.awaitText("39 of 40 items done");
    assertThat(browser.text())
        .contains("Failed", "<b>no price for 40</b>")
        .doesNotContain("Over time", "Who worked on what");
    browser.click("#groups summary", "");
    browser.click(".failed-item summary", "#40");
    browser.click("#groups button", "Open its log");
    browser.await("$('log-text').textContent.includes('<b>no price for 40</b>')");
    browser.evaluate("history.back()");
    browser.await("!$('objects').hidden && !$('log').open");
    browser.click("#objects a", job);
    browser.awaitText("What failed");
    assertThat(browser.evaluate("document.querySelector('details[open]')").isNull()).isTrue();
    browser.click("#do-retry", "");
    browser.awaitText("1 item put back");
    browser.awaitText("Its workers have left");
    browser.click("#home", "All Jobs");
    browser.await(
        "!$('objects').hidden && $('filter').value === '%s'".formatted(job.substring(0, 4)));
    browser.type("filter", "");
    browser.await("$('objects').querySelectorAll('a').length === 2");
  }

  @Test
  void sevenHundredFailuresAreGroupedPagedSearchedAndRetried() throws Exception {
    failOrders();
    Running monitor = monitor();
    try (Browser browser = browser()) {
      browser.open(monitor.page + "#key=" + KEY);
      browser.awaitText("0 of 700 done (0 %)");
      browser.click("#objects a", "orders");
      browser.await("shown?.failures.counted === 700");
      assertThat(browser.evaluate("document.title").asText()).startsWith("0 % orders");
      assertThat(browser.text()).contains("\"requestedBy\" : \"Ada <ada@example.com>\"");
      assertThat(browser.evaluate("$('groups').innerText").asText().lines())
          .containsExactly(
              "350 ×", "java.io.IOException: Connection refused",
              "350 ×", "java.io.IOException: HTTP 503 for {}");

      browser.click(".cause > summary", "HTTP 503");
      for (int from = 1; from < 326; from += 25) {
        browser.awaitText("%s–%s of 350".formatted(from, from + 24));
        browser.click("#groups nav button", "Next");
      }
      browser.awaitText("HTTP 503 for order-700");

      browser.type("failure-search", "order-650");
      browser.awaitText("1 item found");
      browser.click(".failed-item summary", "HTTP 503 for order-650");
      assertThat(browser.text())
          .contains("at " + getClass().getName())
          .doesNotContain("io.gleaner.worker", "io.gleaner.api");
      browser.type("failure-search", "");

      browser.click(".cause button", "Retry these 350");
      browser.awaitText("350 items put back");
      browser.await("shown.failed === 350 && shown.failures.causes.length === 1");
      assertThat(browser.text()).contains("Connection refused").doesNotContain("HTTP 503");

      browser.click("#do-cancel", "");
      browser.awaitText("Cancel orders?");
      browser.click("#yes", "Cancel the Job");
      browser.awaitText("The Job was cancelled");
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void bothPagesStayStillWhileItemsFailAndFitAPhone() throws Exception {
    failOrders();
    for (String job : List.of("thumbnails", "checksums")) {
      fillAndWork(job, "true", 0);
    }
    assertThat(gleaner("fill", "--job=migrate-users", "--items=list").waitFor()).isZero();
    Files.write(folder.resolve("long"), items(2_000));
    assertThat(gleaner("fill", "--job=reindex", "--items=long", "--max-attempts=1").waitFor())
        .isZero();
    String failsOften = "sleep 0.2; [ $(($0 % 4)) != 0 ] || { echo no index for $0 >&2; exit 1; }";
    gleaner("worker", "--job=reindex", "--", "sh", "-c", failsOften);
    Running monitor = monitor();
    try (Browser browser = browser()) {
      browser.open(monitor.page + "#key=" + KEY);
      browser.awaitText("no worker is running");
      browser.await("/failed/.test($('row-reindex')?.textContent)");
      assertStaysStill(browser, "#row-reindex a", "#row-reindex .counts");
      assertFitsAndTakePictures(browser, "monitor", 620);

      browser.appear(390, 300, false);
      browser.evaluate("scrollTo(0, 250)");
      browser.click("#objects a", "migrate-users");
      browser.awaitText("0 of 40 items done");
      assertThat(browser.text())
          .contains("No worker is running for job")
          .doesNotContain("Who worked");
      browser.click("#home", "");
      browser.await("!$('objects').hidden && scrollY === 250");

      browser.click("#objects a", "reindex");
      browser.click(".cause > summary", "no index for");
      browser.click(".failed-item summary", "");
      assertStaysStill(browser, ".failed-item pre", ".cause b");
      assertFitsAndTakePictures(browser, "monitor-running", 900);

      browser.open(monitor.page + "#orders");
      browser.click(".cause > summary", "HTTP 503");
      browser.click(".failed-item summary", "order-4");
      assertFitsAndTakePictures(browser, "monitor-job", 900);
      assertThat(browser.errors()).isEmpty();
    }
  }

  /** Selects and focuses one element, and waits for ten changes of another. */
  private static void assertStaysStill(Browser browser, String read, String changing) {
    browser.evaluate(
        "window.element0 = document.querySelector('%s'); element0.focus(); getSelection().selectAllChildren(element0)"
            .formatted(read));
    String selected = browser.evaluate("getSelection().toString()").asText();
    String text = "document.querySelector('%s').textContent".formatted(changing);
    for (int i = 0; i < 10; i++) {
      browser.await(text + " !== " + browser.evaluate(text));
    }
    assertThat(browser.evaluate("getSelection().toString()").asText())
        .isNotBlank()
        .isEqualTo(selected);
    assertThat(browser.evaluate("document.activeElement === element0").asBoolean()).isTrue();
    browser.evaluate("element0.blur(); getSelection().empty()");
  }

  private static void assertFitsAndTakePictures(Browser browser, String name, int height)
      throws IOException {
    Path pictures = Files.createDirectories(Path.of("target/pictures"));
    for (boolean dark : List.of(true, false)) {
      browser.appear(390, 844, dark);
      browser.evaluate("scrollTo(0, 0)");
      browser.await(
          "[...document.querySelectorAll('body, .card, .jobs li')].every(it => it.scrollWidth <= it.clientWidth)");
      browser.picture(pictures.resolve(name + (dark ? "-narrow-dark.png" : "-narrow.png")));
      browser.appear(1100, height, dark);
      browser.picture(pictures.resolve(name + (dark ? "-dark.png" : ".png")));
    }
  }

  @Test
  void outagesOfRabbitMqAndOfTheNetworkAreExplainedAndOutlasted() throws Exception {
    fillAndWork("payments", FAILS_AT_LAST, 3);
    failOrders();
    Running monitor = monitor();
    try (Browser browser = browser()) {
      browser.open(monitor.page + "#key=" + KEY);
      browser.awaitText("payments");
      servers.broker().kill();
      try {
        browser.await("/broker/.test($('notice').textContent)");
        // A short submitted list has no queue, so it can be retried all the same.
        browser.click("#objects a", "orders");
        browser.click("#do-retry", "");
        browser.awaitText("700 items put back");
        browser.click("#home", "");
        browser.click("#objects a", "payments");
        browser.click(".cause > summary", "no price for 40");
        browser.click(".cause button", "Retry this item");
        browser.await("/broker/.test($('outcome').textContent)");
        assertThat(browser.text()).contains("Failed", "no price for 40");
      } finally {
        servers.broker().start();
      }
      browser.setOffline(true);
      browser.click(".cause button", "Retry this item");
      browser.awaitText("cannot be reached. The action may not have been carried out");
      browser.awaitText("No answer since");
      browser.setOffline(false);
      browser.await("$('notice').textContent === ''");
      browser.click(".cause button", "Retry this item");
      browser.await("shown.status === 'Waiting'");
    }
    work("payments", "true", 0);
  }

  @Test
  void aHundredThousandFailuresShowTheirFirstGroupsAtOnceAndAreReadOnce() throws Exception {
    failOrders();
    redis("EVAL", COPY_FAILURES, "0");
    Running monitor = monitor();
    try (Browser browser = browser()) {
      browser.open(monitor.page + "#key=" + KEY);
      browser.awaitText("100,000 failed");
      long readsBefore = hashReads();
      long begin = System.nanoTime();
      browser.click("#objects a", "orders");
      browser.awaitText("HTTP 503 for {}");
      Duration first = Duration.ofNanos(System.nanoTime() - begin);
      assertThat(browser.text()).containsPattern("Counted [\\d,]+ of 100,000 so far");
      await()
          .atMost(Duration.ofMinutes(3))
          .until(() -> browser.evaluate("shown.failures.counted").asInt() == 100_000);
      System.out.printf(
          "The first groups took %s ms, and all %s ms.%n",
          first.toMillis(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
      for (int i = 0; i < 3; i++) {
        browser.await("shown.now > " + browser.evaluate("shown.now"));
      }
      assertThat(browser.text()).contains("50,000 ×").doesNotContain("Counted");
      assertThat(hashReads() - readsBefore).isBetween(100_000L, 101_000L);
    }
  }

  private long hashReads() throws Exception {
    return Long.parseLong(
        redis("INFO", "commandstats").replaceFirst("(?s).*cmdstat_hget:calls=(\\d+).*", "$1"));
  }

  @Test
  void aReadOnlyMonitorWorksBehindTheGuidesProxy() throws Exception {
    Path nginx = program("nginx");
    fillAndWork("refunds", FAILS_AT_LAST, 3);
    Running monitor = monitor("--read-only");
    String address = "127.0.0.1:" + Ports.reserve();
    String makeSecrets =
        """
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout ops.key -out ops.crt
        echo "ada:$(echo lovelace | openssl passwd -6 -stdin)" >gleaner-users
        echo "proxy_set_header Authorization \\"Bearer $(cat key)\\";" >gleaner-key
        """;
    assertThat(start(new ProcessBuilder("sh", "-ec", makeSecrets), "nginx.log").waitFor()).isZero();
    Files.writeString(
        folder.resolve("nginx.conf"),
        """
        daemon off; master_process off; pid nginx.pid; events {}
        http {
          access_log off; client_body_temp_path t; proxy_temp_path t;
          fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
          %s
        }
        """
            .formatted(
                Files.readString(Path.of("../../docs/examples/monitor-nginx.conf"))
                    .replace("listen 443", "listen " + address)
                    .replace("http://127.0.0.1:4577/", monitor.page)
                    .replace("/etc/nginx", folder.toString())));
    start(
        new ProcessBuilder(
            nginx.toString(), "-e", "stderr", "-p", folder + "/", "-c", "nginx.conf"),
        "nginx.log");
    await().until(() -> get("http://" + address, "").statusCode() == 400);

    try (Browser browser = browser()) {
      browser.trustAnyCertificate();
      browser.open("https://ada:lovelace@" + address + "/gleaner/");
      browser.awaitText("refunds");
      browser.open("https://" + address + "/gleaner");
      browser.click("#objects a", "refunds");
      browser.click(".cause > summary", "no price for 40");
      browser.click(".failed-item summary", "#40");
      assertThat(browser.text()).contains("Open its log").doesNotContain("Retry");
      String withoutLogin =
          "fetch('api/look', {credentials: 'omit'}).then(answer => answer.status)";
      assertThat(browser.evaluate(withoutLogin).asInt()).isEqualTo(401);
      browser.evaluate("act({action: 'retry'})");
      assertThat(browser.text()).contains("This monitor is read-only", "Failed");
    }
  }

  /** Submits 700 orders, which fail for two reasons. */
  private void failOrders() throws InterruptedException {
    try (GleanerClient client = connect()) {
      List<String> orders = items(700).stream().map(number -> "order-" + number).toList();
      Map<String, String> parameters = Map.of("requestedBy", "Ada <ada@example.com>");
      Job job = client.job("orders").items(orders).parameters(parameters).maxAttempts(1).submit();
      try (var _ = client.worker("orders").concurrency(8).handler(MonitorE2E::export).start()) {
        job.await();
      }
    }
  }

  private static Bytes export(WorkContext context, Bytes order) throws IOException {
    boolean isOdd = order.text().matches(".*[13579]");
    throw new IOException(isOdd ? "Connection refused" : "HTTP 503 for " + order.text());
  }

  private Browser browser() throws IOException, InterruptedException {
    if (Browser.program().isEmpty()) {
      Promised.missing("browser", "there is no Chromium on the PATH");
    }
    Browser browser = Browser.start(Files.createDirectory(folder.resolve("profile")));
    browser.appear(1100, 665, false);
    return browser;
  }

  private static Path program(String name) {
    Optional<Path> found =
        Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":", -1))
            .map(place -> Path.of(place, name))
            .filter(Files::isExecutable)
            .findFirst();
    if (found.isEmpty()) {
      Promised.missing(name, "there is no " + name + " on the PATH");
    }
    return found.orElseThrow();
  }

  @Test
  void prometheusAlertsOnceOnAJobThatFailsAtItsLastItem() throws Exception {
    Path prometheus = program("prometheus");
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
            prometheus.toString(),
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
    assertThat(get(monitor.page + "api/look", KEY).body())
        .contains("\"count\":10000,", "\"count\":100,");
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

  private Running monitor(String... options) throws Exception {
    String page = "127.0.0.1:" + Ports.reserve();
    String metrics = "127.0.0.1:" + Ports.reserve();
    ProcessBuilder builder =
        command("monitor", "--ui-key-file=key", "--ui-address=" + page, "--metrics=" + metrics);
    builder.command().addAll(List.of(options));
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
