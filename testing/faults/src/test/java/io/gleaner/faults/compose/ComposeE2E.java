package io.gleaner.faults.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.control.StreamScript;
import io.gleaner.faults.servers.Ports;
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
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts the compose sample as a user would. The images are built from the distribution, unless
 * GLEANER_TEST_IMAGE_TAG names existing ones.
 */
@Tag("compose")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ComposeE2E {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final String GIVEN = System.getenv().getOrDefault("GLEANER_TEST_IMAGE_TAG", "");
  static final String TAG = GIVEN.isEmpty() ? "e2e" : GIVEN;
  private static final int ITEMS = 240;
  private static final Pattern LINK = Pattern.compile("(http://\\S+/)#key=(\\w+)");

  @TempDir Path folder;

  @BeforeAll
  static void images(@TempDir Path scratch) {
    Containers.composeRequired();
    if (!GIVEN.isEmpty()) {
      return;
    }
    String given = System.getenv().getOrDefault("GLEANER_TEST_DISTRIBUTION", "");
    Path distribution =
        given.isEmpty() ? ROOT.resolve("packaging/distribution/target/gleaner") : Path.of(given);
    ComposeProject.buildImages(distribution, TAG, scratch);
  }

  @Test
  void theJobCompletesThoughWorkersAndServersFail() throws IOException {
    try (ComposeProject project =
        new ComposeProject(folder, TAG).prepare(ITEMS, ", --lease, 6s", "sleep 0.3; echo \"$1\"")) {
      project.up();
      awaitResults(project, 20);
      project.docker("kill", project.container("worker", 1));
      project.docker("pause", project.container("worker", 2));
      project.docker("network", "disconnect", project.network(), project.container("worker", 3));
      int seen = project.results().size();
      // One worker continues alone, and takes over the others' items when their leases expire.
      awaitResults(project, seen + 30);
      project.docker("unpause", project.container("worker", 2));
      project.docker("network", "connect", project.network(), project.container("worker", 3));
      for (String server : List.of("rabbitmq", "redis")) {
        project.compose("restart", server);
        awaitResults(project, project.results().size() + 10);
        project.docker("kill", project.container(server, 1));
        project.docker("start", project.container(server, 1));
        awaitResults(project, project.results().size() + 10);
      }

      assertThat(project.outcome()).as(() -> project.logs("coordinator")).isZero();
      assertThat(project.results()).containsExactlyInAnyOrderElementsOf(everyItem());
      assertThat(project.exitCode(project.container("worker", 2))).isZero();
      assertThat(project.exitCode(project.container("worker", 3))).isZero();
      assertThat(project.exitCode(project.container("worker", 4))).isZero();
    }
  }

  @Test
  void theRecipeGivesTheCommandItsKeyAndARunPrintsNoLinkThatLeadsNowhere() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/guides/compose-and-images.md"));
    Files.writeString(folder.resolve("compose.key.yaml"), block(page, "# compose.key.yaml"));
    Files.writeString(folder.resolve("api-key.txt"), "sesame");
    Files.writeString(folder.resolve("ids.txt"), "7\n");
    Files.writeString(folder.resolve("lookup.sh"), "echo $1 $API_KEY");
    try (ComposeProject project = new ComposeProject(folder, TAG).prepareSample(0, "")) {
      String lines =
          block(page, "export COMPOSE_FILE=path/to/gleaner/compose/")
              .replace("path/to/gleaner", ROOT.toString());

      assertThat(project.set("PAGE_PORT", "").paste("cd \"$FOLDER\"\n" + lines))
          .contains("7 sesame")
          .doesNotContainPattern(LINK);
    }
  }

  private static String block(String page, String start) {
    int from = page.indexOf(start);
    return page.substring(from, page.indexOf("```", from));
  }

  @Test
  void theLinkThatIsPrintedLeadsFromThisMachineToThePage() throws Exception {
    try (ComposeProject project =
        new ComposeProject(folder, TAG).prepareSample(40, "sh -c 'sleep 1; echo \"$1\"' sh {}")) {
      project.up();
      awaitResults(project, 1);
      Matcher link = LINK.matcher(project.logs("coordinator"));
      assertThat(link.find()).as(() -> project.logs("coordinator")).isTrue();
      HttpRequest look =
          HttpRequest.newBuilder(URI.create(link.group(1) + "api/look"))
              .header("Authorization", "Bearer " + link.group(2))
              .build();
      HttpResponse<String> seen =
          HttpClient.newHttpClient().send(look, HttpResponse.BodyHandlers.ofString());
      assertThat(seen.body()).contains("\"job\":\"sample\"", "\"total\":40");
      assertThat(project.outcome()).as(() -> project.logs("coordinator")).isZero();
      assertThat(project.results()).containsExactlyInAnyOrderElementsOf(items(40));
    }
  }

  @Test
  void theMonitorStartsOnlyIfNamedAndShowsAJobWhoseCoordinatorHasExited() throws Exception {
    try (ComposeProject project =
        new ComposeProject(folder, TAG, "compose.tls.yaml").prepareSample(1, "false")) {
      project.set("PARALLELISM", "1").set("FILL_OPTIONS", "--max-attempts 1");
      project.set("MONITOR_PORT", String.valueOf(Ports.reserve())).set("METRICS_PORT", "0");
      assertThat(project.compose("config", "--services")).doesNotContain("monitor");
      assertThat(project.runJob()).endsWith("exit 3");

      project.compose("up", "-d", "monitor");
      Matcher link =
          Awaitility.await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> LINK.matcher(project.logs("monitor")), Matcher::find);
      HttpRequest look =
          HttpRequest.newBuilder(URI.create(link.group(1) + "api/look"))
              .header("Authorization", "Bearer " + link.group(2))
              .build();
      assertThat(HttpClient.newHttpClient().send(look, HttpResponse.BodyHandlers.ofString()).body())
          .contains("sample", "More items have failed than the Job tolerates", "\"problem\":\"\"");
    }
  }

  @Test
  void theAdviceLeadsFromAMistypedCommandToResultsThatAreNeverPassedOffAsNew() throws IOException {
    try (ComposeProject project = new ComposeProject(folder, TAG).prepareSample(1, "ecko")) {
      project.set("PARALLELISM", "1").set("FILL_OPTIONS", "--max-attempts 1");
      assertThat(project.runJob()).contains("there is no command ecko").endsWith("exit 2");

      String failed = project.set("COMMAND", "false").runJob();
      assertThat(failed)
          .doesNotContain("given up")
          .endsWith("repeat the line that started the Job.\nexit 3");

      project.set("FILL_OPTIONS", "--max-attempts 1 --update");
      assertThat(project.paste("docker compose up").lines().filter(line -> line.contains(" | ")))
          .last()
          .asString()
          .endsWith("again, repeat the line that started the Job.");
      assertThat(project.set("COMMAND", "echo first").runJob())
          .contains("first item-0")
          .doesNotContain("run again")
          .endsWith("exit 0");
      assertThat(project.set("COMMAND", "echo second").runJob())
          .contains("another command", "--redo-all in FILL_OPTIONS", "complete: 1 done")
          .endsWith("exit 2");

      project.prepareSample(2, "set -o pipefail; echo second {} | tr a-z A-Z && echo größer");
      assertThat(project.set("FILL_OPTIONS", "--max-attempts 1").runJob())
          .contains("add --update to FILL_OPTIONS")
          .doesNotContain("--refresh");
      assertThat(project.set("FILL_OPTIONS", "--update --on-end true;false").runJob())
          .contains("FILL_OPTIONS has an unquoted ';'")
          .endsWith("exit 2");
      assertThat(project.set("FILL_OPTIONS", "--update --new-command").runJob())
          .contains("SECOND ITEM-1\ngrößer")
          .doesNotContain("run again")
          .endsWith("exit 0");

      project.set("FILL_OPTIONS", "--redo-all");
      for (String night : List.of("monday", "tuesday")) {
        assertThat(project.set("COMMAND", "echo " + night).runJob())
            .contains("starts anew", night + " item-0", night + " item-1")
            .doesNotContain("another command")
            .endsWith("exit 0");
      }
    }
  }

  @Test
  void theResultOfAChangedFileIsNotPassedOffAsNew() throws IOException {
    Path input = Files.writeString(folder.resolve("item-0.txt"), "monday\n");
    try (ComposeProject project = new ComposeProject(folder, TAG).prepareSample(1, "cat {}.txt")) {
      project.set("PARALLELISM", "1").set("FILL_OPTIONS", "--update");
      assertThat(project.runJob()).contains("monday").endsWith("exit 0");
      assertThat(project.runJob()).doesNotContain("out of date").endsWith("exit 0");

      Files.writeString(input, "tuesday\n");
      assertThat(project.runJob()).contains("its file item-0.txt has changed").endsWith("exit 2");
      assertThat(project.set("FILL_OPTIONS", "--redo-all").runJob())
          .contains("tuesday")
          .endsWith("exit 0");
    }
  }

  @Test
  void aCommandInAnotherImageWritesOutputFilesAndSurvivesAnOutageOfRedis() throws IOException {
    Files.writeString(
        folder.resolve("script"),
        """
        echo started >>starts
        until [ -e finish ]; do sleep 1; printf . >>seconds; done
        perl -Mbigint -e 'print 2**70' >"$GLEANER_OUTPUT"
        """);
    try (ComposeProject project = new ComposeProject(folder, TAG).prepareSample(1, "sh script")) {
      project
          .set("PARALLELISM", "1")
          .set("COMMAND_IMAGE", "perl:latest")
          .set("RUN_AS", project.paste("echo $(id -u):$(id -g)").strip())
          .set("FILL_OPTIONS", "--lease 6s")
          .set("WORKER_OPTIONS", "--output out/{}.txt")
          .set("WORKER_MEMORY", "1G")
          .up();
      awaitSecondsOfWork(14);
      project.compose("pause", "redis");
      try {
        awaitSecondsOfWork(24);
      } finally {
        project.compose("unpause", "redis");
      }
      Files.createFile(folder.resolve("finish"));

      assertThat(project.outcome()).as(() -> project.logs("coordinator")).isZero();
      assertThat(folder.resolve("starts")).hasContent("started");
      assertThat(folder.resolve("out/item-0.txt")).hasContent("1180591620717411303424");
      assertThat(
              project.docker(
                  "inspect",
                  "--format={{.HostConfig.Memory}} {{.HostConfig.ShmSize}}",
                  project.container("worker", 1)))
          .contains((1 << 30) + " " + (1 << 30));
    }
  }

  @Test
  void itemsThatNeedTooMuchMemoryFailWithTheLimitAndTheOthersAreDone() throws IOException {
    Files.writeString(
        folder.resolve("script"), "case $1 in item-[123]) exec tail /dev/zero;; esac");
    try (ComposeProject project = new ComposeProject(folder, TAG).prepareSample(23, "sh script")) {
      project.set("PARALLELISM", "1").set("WORKER_MEMORY", "256M");

      assertThat(project.runJob())
          .contains("20 done, 3 failed", "memory limit 256")
          .endsWith("exit 3");
    }
  }

  @Test
  void anImageOfAnotherReleaseStartsNoWorker() throws IOException {
    Path version = Files.writeString(folder.resolve("version"), "gleaner 99.0.0\n");
    Path overlay =
        Files.writeString(
            folder.resolve("other.yaml"),
            "services: {prepare: {volumes: ['%s:/opt/gleaner/version:ro']}}".formatted(version));
    try (ComposeProject project =
        new ComposeProject(folder, TAG, overlay.toString()).prepareSample(1, "echo")) {
      assertThat(project.runJob()).doesNotContain("item-0").doesNotEndWith("exit 0");
      assertThat(project.logs("prepare")).contains("has gleaner 99.0.0", "docker compose build");
    }
  }

  @Test
  void aWorkerThatIsProcessOneLeavesNoZombies() throws IOException {
    Files.writeString(
        folder.resolve("script"),
        """
        exec 2> >(cat >&2)
        (setsid true &)
        while [ "$1" = item-99 ] && grep -qs ') Z 1 ' /proc/[0-9]*/stat; do sleep 1; done
        """);
    Path overlay =
        Files.writeString(folder.resolve("init.yaml"), "services: {worker: {init: false}}");
    try (ComposeProject project =
        new ComposeProject(folder, TAG, overlay.toString()).prepareSample(100, "bash script")) {
      project.set("PARALLELISM", "1").set("WORKER_OPTIONS", "--item-timeout 20s");

      assertThat(project.runJob()).contains("100 done").endsWith("exit 0");
    }
  }

  private void awaitSecondsOfWork(int seconds) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> folder.resolve("seconds").toFile().length() >= seconds);
  }

  @Test
  void theOutcomeOfAFailingJobIsThree() throws IOException {
    try (ComposeProject project =
        new ComposeProject(folder, TAG)
            .prepare(6, ", --max-attempts, \"1\"", "test \"$1\" != item-3 && echo \"$1\"")) {
      project.up();
      assertThat(project.outcome()).isEqualTo(3);
      assertThat(project.results()).hasSize(5);
      assertThat(project.logs("coordinator"))
          .contains("has failed (FailedItems): 5 done, 1 failed.");
    }
  }

  @Test
  void aStreamHandlerIsStartedOnceInEachWorker() throws IOException {
    try (ComposeProject project =
        new ComposeProject(folder, TAG).prepareStream(60, StreamScript.TEXT)) {
      project.up();
      assertThat(project.outcome()).as(() -> project.logs("coordinator")).isZero();
      assertThat(project.results())
          .extracting(line -> line.substring(0, line.indexOf(' ')))
          .containsExactlyInAnyOrderElementsOf(items(60));
      assertThat(project.results().stream().map(line -> line.substring(line.indexOf(' '))))
          .allMatch(line -> line.matches(" [0-9a-f]{12} \\d+"))
          .satisfies(programs -> assertThat(Set.copyOf(programs)).hasSizeBetween(1, 4));
      assertThat(project.exitCode(project.container("worker", 1))).isZero();
    }
  }

  @Test
  void overTlsNobodyWithoutACertificateIsLetIn() throws IOException {
    try (ComposeProject project =
        new ComposeProject(folder, TAG, "compose.tls.yaml").prepare(20, "", "echo \"$1\"")) {
      project.up();
      assertThat(project.outcome()).as(() -> project.logs("coordinator")).isZero();
      assertThat(project.results()).hasSize(20);
      String secrets = project.volume("gleaner-secrets") + ":/run/secrets:ro";
      String whole =
          project.docker(
              "run",
              "--rm",
              "--entrypoint",
              "cat",
              "-v",
              secrets,
              "gleaner-worker:" + TAG,
              "/run/secrets/broker-uri-tls");
      assertThat(whole).contains("&certfile=");
      Path uri = folder.resolve("uri");
      Files.writeString(uri, whole.substring(0, whole.indexOf("&certfile=")));
      String refused =
          project.docker(
              "run",
              "--rm",
              "--network",
              project.network(),
              "--entrypoint",
              "/bin/sh",
              "-v",
              secrets,
              "-v",
              uri + ":/uri:ro",
              "--user",
              "0",
              "-e",
              "GLEANER_BROKER_FILE=/uri",
              "-e",
              "GLEANER_LEDGER_FILE=/run/secrets/ledger-uri-tls",
              "gleaner-worker:" + TAG,
              "-c",
              "/opt/gleaner/java/bin/java @/opt/gleaner/java.flags -cp"
                  + " /opt/gleaner/lib/gleaner-worker.jar io.gleaner.worker.cli.WorkerMain"
                  + " --job e2e -- true; echo exit $?");
      assertThat(refused)
          .contains("rabbitmq:5671")
          .doesNotContain("exit 0")
          .doesNotContain("\tat ");
    }
  }

  @Test
  void bothImagesStartFromAnAotCache() throws IOException {
    try (ComposeProject project = new ComposeProject(folder, TAG)) {
      for (String program : List.of("worker", "coordinator")) {
        String image = "gleaner-" + program + ":" + TAG;
        assertThat(
                project.docker(
                    "run",
                    "--rm",
                    "--network=none",
                    "-e=_JAVA_OPTIONS=-Xlog:aot",
                    image,
                    "--version"))
            .contains("Using AOT-linked classes: true");
      }
    }
  }

  @Test
  void anAppliedJobRunsInTheCoordinatorsContainer() throws IOException {
    Path job = folder.resolve("job.yaml");
    Files.writeString(
        job,
        """
        apiVersion: batch/v1
        kind: Job
        metadata: {name: six}
        spec:
          template:
            spec:
              restartPolicy: Never
              containers: [{name: six, image: any, command: [factor, "6"]}]
        """);
    try (ComposeProject project = new ComposeProject(folder, TAG, "compose.coordinator.yaml")) {
      project.compose("up", "--detach", "control");
      project.compose(
          "run", "--rm", "-v", job + ":/job.yaml:ro", "control", "apply", "-f", "/job.yaml");
      project.compose(
          "run", "--rm", "control", "wait", "job/six", "--for=condition=complete", "--timeout=2m");
      assertThat(project.compose("run", "--rm", "control", "logs", "job/six")).contains("6: 2 3");
    }
  }

  private static void awaitResults(ComposeProject project, int count) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(500))
        .until(() -> project.results().size() >= count);
  }

  private static List<String> everyItem() {
    return items(ITEMS);
  }

  private static List<String> items(int count) {
    return IntStream.range(0, count).mapToObj(i -> "item-" + i).toList();
  }
}
