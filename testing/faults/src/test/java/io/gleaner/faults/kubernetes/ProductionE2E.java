package io.gleaner.faults.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs Jobs from the components job and nightly, and the examples, in one installation.
 *
 * <p>It impersonates a user who has only the role admin in one namespace. The test of the bucket
 * example needs a statically linked rclone in {@code GLEANER_TEST_RCLONE}, which the stage installs
 * with micromamba.
 */
@Tag("kubernetes")
@Timeout(1_200)
class ProductionE2E {
  private static final List<Installation> installed = new ArrayList<>();

  // Only root could delete the servers' volumes.
  @TempDir(cleanup = CleanupMode.NEVER)
  private static Path shared;

  @TempDir private Path fetched;

  @BeforeAll
  static void install() throws IOException {
    ClusterNamespace.missing().ifPresent(why -> Promised.missing("kubernetes", why));
    installed.add(new Installation(shared));
    site().install();
  }

  @AfterAll
  static void leaveNothing() {
    installed.forEach(Installation::close);
  }

  @Test
  void resultsAndFilesEqualASerialRunsAfterEvictionsAndRestartsOfBothServers() throws IOException {
    List<String> items = new ArrayList<>(List.of("a b; echo c", "$(echo d) 'e' \"f\""));
    IntStream.range(0, 150).forEach(number -> items.add("item-" + number));
    String work = "printf %s {} | sha256sum | tee {output}";
    site()
        .apply(
            "job",
            "kept",
            site().workerImage(),
            items,
            "COMMAND=sleep 1; " + work,
            "PARALLELISM=2",
            "WORKER_OPTIONS=--output 'out/{}.txt'");

    awaitMoreResults("kept");
    cluster().evict(site().running("kept", "coordinator").get(0));
    cluster().evict(site().running("kept", "worker").get(0));
    for (String server : List.of("gleaner-redis-0", "gleaner-rabbitmq-0")) {
      awaitMoreResults("kept");
      cluster().kubectl("delete", "pod", server);
    }
    assertThat(cluster().hasCondition("kept-coordinator", "Complete")).isFalse();
    fetch("kept", 0);

    Map<String, String> serial = new TreeMap<>();
    for (String item : items) {
      serial.put(item, Programs.run(item, List.of("sha256sum")).orThrow());
      assertThat(Files.readString(fetched.resolve("out/" + item + ".txt")))
          .isEqualTo(serial.get(item));
    }
    assertThat(outputs()).isEqualTo(serial);
    assertThat(fetched.toFile().list()).containsExactlyInAnyOrder("out", "results.jsonl");
    assertThat(fetched.resolve("out").toFile().list()).hasSize(items.size());
  }

  @Test
  void removingAJobKeepsItsResultsAndAnotherCanBeRetriedAndUpdated() throws IOException {
    String one =
        site()
            .apply(
                "job",
                "one",
                "perl:latest",
                List.of("x"),
                "COMMAND=head -c 100M /dev/zero >/dev/shm/{} && perl -e 'print -s q(/dev/shm/x)'",
                "PARALLELISM=1");
    String two =
        site()
            .apply(
                "job",
                "two",
                site().workerImage(),
                List.of("name,code", "good,0", "bad,1"),
                "COMMAND=echo {name}; exit {code}",
                "PARALLELISM=1",
                "FILL_OPTIONS=--csv /job/ITEMS --max-attempts 1");
    fetch("one", 0);
    cluster().kubectl("delete", "-k", one);
    Files.delete(fetched.resolve("results.jsonl"));

    fetch("one", 0);
    assertThat(outputs()).containsExactly(Map.entry("x", String.valueOf(100 << 20)));
    fetch("two", 3);
    assertThat(outputs().values()).hasSize(2).contains("good\n");

    cluster().kubectl("delete", "-k", two);
    site().script("run-in-cluster", "", "gleaner", "retry", "two").orThrow();
    site()
        .apply(
            "job",
            "two",
            site().workerImage(),
            List.of("name,code", "good,0", "bad,1"),
            "COMMAND=echo {name} again; : {}",
            "PARALLELISM=1",
            "FILL_OPTIONS=--csv /job/ITEMS --max-attempts 1");
    // The results now come from different commands, so they are delivered with exit code 2.
    fetch("two", 2);
    assertThat(Files.readString(fetched.resolve("results.jsonl")))
        .contains("bad again")
        .doesNotContain("good again");

    cluster().kubectl("delete", "-k", two);
    site()
        .apply(
            "job",
            "two",
            site().workerImage(),
            List.of("name,code", "good,0", "bad,1", "new,0"),
            "COMMAND=echo {name} too",
            "PARALLELISM=1",
            "FILL_OPTIONS=--csv /job/ITEMS --max-attempts 1 --update");
    fetch("two", 2);
    assertThat(Files.readString(fetched.resolve("results.jsonl"))).contains("new too", "bad again");

    cluster().kubectl("delete", "-k", two);
    site()
        .apply(
            "job",
            "two",
            site().workerImage(),
            List.of("name,code", "good,0", "bad,1", "new,0"),
            "COMMAND=echo {name} anew",
            "PARALLELISM=1",
            "FILL_OPTIONS=--csv /job/ITEMS --max-attempts 1 --redo-all");
    fetch("two", 0);
    assertThat(Files.readAllLines(fetched.resolve("results.jsonl")))
        .hasSize(3)
        .allMatch(line -> line.contains(" anew"));
  }

  @Test
  void aMistakeInTheValuesAndAnUnknownJobAreExplained() throws IOException {
    String overlay =
        site()
            .apply(
                "job",
                "typo",
                site().workerImage(),
                List.of("x"),
                "COMMAND=echo",
                "PARALLELISM=0",
                "FILL_OPTIONS=--no-such-option");

    assertThat(fetch("typo", 2)).contains("--no-such-option");
    assertThat(fetch("nothing", 2)).contains("has no job nothing");
    cluster().kubectl("delete", "-k", overlay);
  }

  @Test
  void aJobThatIsDeletedBeforeItStartsDoesNotPassWithTheResultsOfAnEarlierOne() throws Exception {
    site()
        .script(
            "run-in-cluster",
            "",
            "sh",
            "-c",
            "mkdir -p stale/.state && echo 0 >stale/.state/exit-code")
        .orThrow();
    cluster().kubectl("create", "job", "stale-coordinator", "--image=none");
    cluster()
        .kubectl(
            "label",
            "job",
            "stale-coordinator",
            "gleaner.io/job=stale",
            "app.kubernetes.io/component=coordinator");
    // The namespace refuses this Job's pods, and the script's kubectl deletes the Job once the
    // script has found it.
    Path kubectl =
        Files.writeString(
            Files.createDirectory(fetched.resolve("bin")).resolve("kubectl"),
            """
            #!/bin/sh
            PATH=${PATH#*:}
            [ "$2 $3" != "get job" ] || kubectl "$1" delete job stale-coordinator >&2
            exec kubectl "$@"
            """);
    assertThat(kubectl.toFile().setExecutable(true)).isTrue();

    Programs.Ended ended =
        Programs.run(
            "",
            List.of(
                "env",
                "KUBECONFIG=" + cluster().kubeconfig(),
                "PATH=" + kubectl.getParent() + ":" + System.getenv("PATH"),
                Overlay.MANIFESTS + "/fetch",
                "-n",
                cluster().namespace(),
                "stale",
                fetched.toString()));

    assertThat(ended.errors()).contains("was deleted before it had ended");
    assertThat(ended.code()).isEqualTo(1);
  }

  @Test
  void oldNightsLeaveTheServersAndTheirResultsStay() throws IOException {
    site()
        .apply(
            "nightly",
            "often",
            site().workerImage(),
            List.of("x"),
            "COMMAND=echo {} | tee {output}",
            "PARALLELISM=1",
            Installation.NEVER,
            "WORKER_OPTIONS=--output {}.txt");
    List<String> nights = new ArrayList<>();
    for (int night = 0; night < 4; night++) {
      site().startNight("often", "n" + night);
      String uid =
          cluster().kubectl("get", "job", "often-n" + night, "-o", "jsonpath={.metadata.uid}");
      nights.add("manual-" + uid.substring(0, 8));
      eventually().until(() -> cluster().hasCondition("often-n" + (nights.size() - 1), "Complete"));
    }

    assertThat(site().script("run-in-cluster", "", "gleaner", "status", "--servers").orThrow())
        .doesNotContain(nights.get(0))
        .contains(nights.subList(1, 4));
    fetch("often/" + nights.get(0), 0);
    assertThat(outputs()).containsExactly(Map.entry("x", "x\n"));
    assertThat(fetched.resolve("x.txt")).hasContent("x");
  }

  @Test
  void aScheduledNightRunsInAnImageWithoutGleaner() throws IOException {
    site()
        .apply(
            "nightly",
            "perl",
            "perl:latest",
            List.of("70"),
            "COMMAND=head -c 100M /dev/zero >/dev/shm/x && perl -Mbigint -e 'print 2**shift' {}",
            "PARALLELISM=1",
            "SCHEDULE=* * * * *");
    eventually().until(() -> !cluster().get("jobs", "-l", "gleaner.io/job=perl").isEmpty());
    cluster().kubectl("patch", "cronjob", "perl-nightly", "-p", "{\"spec\":{\"suspend\":true}}");

    assertThat(fetch("perl", 0)).containsPattern("perl/\\d{8}-\\d{4}");
    assertThat(outputs()).containsExactly(Map.entry("70", "1180591620717411303424"));
  }

  @ParameterizedTest
  @CsvSource({
    "work-queue, squares, 1 4 9 16 25 36 49 64",
    "one-item-per-pod, doubles, 2 4 6 8 10 12 14 16"
  })
  void theExamplesOfAQueueRun(String file, String job, String results) throws IOException {
    String manifest =
        Files.readString(Path.of("../../docs/examples", file + ".yaml"))
            .replace("namespace: gleaner", "namespace: " + cluster().namespace())
            .replaceFirst("gleaner-worker:\\S+", site().workerImage());

    site()
        .script(
            "run-in-cluster",
            "1\n2\n3\n4\n5\n6\n7\n8\n",
            "gleaner",
            "fill",
            "--job",
            job,
            "--await-servers",
            "5m")
        .orThrow();
    cluster().tried(manifest, "apply", "-f", "-").orThrow();

    assertThat(
            site()
                .script("run-in-cluster", "", "gleaner", "results", job, "--follow", "--keep-order")
                .orThrow()
                .lines())
        .containsExactly(results.split(" ", -1));
    eventually().until(() -> cluster().hasCondition(job, "Complete"));
  }

  @Test
  void theBucketExampleProcessesOnlyWhatIsNewAndSurvivesItsLister() throws IOException {
    try (Bucket bucket = Bucket.start(site(), Files.createDirectory(shared.resolve("bucket")))) {
      bucket.put("same", "1");
      bucket.put("dir/a, b", "2");
      bucket.applyExample();
      site().startNight("bucket", "first");
      fetch("bucket", 0);
      assertThat(bucket.takeOutputs()).isEqualTo(Map.of("same.gz", "1", "dir/a, b.gz", "2"));

      bucket.put("dir/a, b", "3");
      bucket.put("new", "4");
      bucket.breakLister(true);
      site().startNight("bucket", "second");
      eventually()
          .until(() ->
              !cluster()
                  .get(
                      "pods",
                      "-l",
                      "job-name=bucket-second",
                      "--field-selector=status.phase=Failed")
                  .isEmpty());
      assertThat(bucket.takeOutputs()).isEmpty();
      bucket.breakLister(false);

      fetch("bucket", 0);
      assertThat(bucket.takeOutputs()).isEqualTo(Map.of("dir/a, b.gz", "3", "new.gz", "4"));
      assertThat(outputs()).hasSize(3);
    }
  }

  /** Fetches a Job, asserts the script's exit code, and returns its messages. */
  private String fetch(String job, int code) {
    Programs.Ended ended = site().script("fetch", "", job, fetched.toString());
    assertThat(ended.code()).as(ended.errors()).isEqualTo(code);
    return ended.errors();
  }

  /** Returns the fetched output of each item, which must have only one. */
  private Map<String, String> outputs() throws IOException {
    return Files.readAllLines(fetched.resolve("results.jsonl")).stream()
        .map(ClusterNamespace::json)
        .collect(
            Collectors.toMap(
                result ->
                    result.path("item").isTextual()
                        ? result.path("item").asText()
                        : result.path("item").toString(),
                result -> result.path("output").asText()));
  }

  private static void awaitMoreResults(String job) {
    long before = eventually().until(() -> collected(job), count -> count > 0);
    eventually().until(() -> collected(job) >= before + 3);
  }

  private static long collected(String job) {
    return site().running(job, "coordinator").stream()
        .mapToLong(pod ->
            cluster()
                .tried("", "exec", pod, "--", "cat", job + "/results.jsonl")
                .output()
                .lines()
                .count())
        .sum();
  }

  private static Installation site() {
    return installed.get(0);
  }

  private static ClusterNamespace cluster() {
    return site().cluster();
  }

  private static ConditionFactory eventually() {
    return Awaitility.await().atMost(Duration.ofMinutes(8)).pollInterval(Duration.ofSeconds(1));
  }
}
