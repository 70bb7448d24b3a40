package io.gleaner.faults.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.story.StoryContract;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts, follows, repeats and replaces Jobs with k8s-manifests/run-job, in one installation under
 * a quota.
 *
 * <p>It impersonates a user who has only the role admin in one namespace.
 */
@Tag("kubernetes")
@Timeout(1_200)
class RunJobE2E {
  private static final List<Installation> installed = new ArrayList<>();

  @TempDir private Path folder;

  // Only root could delete the servers' volumes.
  @BeforeAll
  static void install(@TempDir(cleanup = CleanupMode.NEVER) Path shared) throws IOException {
    ClusterNamespace.missing().ifPresent(why -> Promised.missing("kubernetes", why));
    installed.add(new Installation(shared));
    site().limitCpu();
    site().install();
  }

  @AfterAll
  static void removingGleanerLeavesTheNamespaceAsItWas() {
    try {
      installed.forEach(Installation::remove);
    } finally {
      installed.forEach(Installation::close);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"job", "nightly"})
  void aRunningJobIsFollowedIfUnchangedAndStoppedOnlyWithReplace(String component)
      throws IOException {
    String job = "busy-" + component;
    String overlay = overlay(component, job, "a\nheld\n");
    site().cluster().apply(overlay);
    if (component.equals("nightly")) {
      site().startNight(job, "first");
    }
    String worker = awaitHeldItem(job);

    interruptAt("following job", overlay);
    assertThat(run("--redo-all", overlay, 2)).contains("is still running", "--replace");
    overlay(component, job, "a\nb\n");
    assertThat(run("", overlay, 2)).contains("its overlay has changed", "--replace");
    assertThat(site().running(job, "worker")).containsExactly(worker);

    run("--replace", overlay, 0);
    assertThat(Installation.outputs(fetched())).containsExactlyInAnyOrder("a", "b");
    assertThat(site().cluster().get("configmaps", "-l", "gleaner.io/job=" + job)).hasSize(1);
  }

  @Test
  void replaceStopsAJobThatLeavesNoRoomInTheQuota() throws IOException {
    String overlay = overlay("job", "crowded", "held\n");
    site().cluster().apply(overlay);
    awaitHeldItem("crowded");
    int pods = site().cluster().get("pods", "--field-selector=status.phase=Running").size();
    site().administrator().kubectl("create", "quota", "full", "--hard=pods=" + pods);
    try {
      run("--replace", overlay("job", "crowded", "a\n"), 0);
    } finally {
      site().administrator().kubectl("delete", "quota", "full");
    }

    assertThat(Installation.outputs(fetched())).containsExactly("a");
  }

  @Test
  void aRepeatedJobSurvivesTheEndOfTheScriptAndTheEvictionOfItsCoordinator() throws IOException {
    run("", overlay("job", "evicted", "a\n"), 0);
    String overlay = overlay("job", "evicted", "a\nheld\n");
    interruptAt("1 is new", overlay);
    String worker = awaitHeldItem("evicted");
    interruptAt("following job", overlay);

    String first = site().running("evicted", "coordinator").get(0);
    site().cluster().evict(first);
    eventually().until(() -> site().cluster().tried("", "get", "pod", first).code() != 0);
    interruptAt("done before", overlay);
    site().cluster().kubectl("exec", worker, "--", "touch", "/tmp/go");

    site().script("fetch", "", "evicted", fetched().toString()).orThrow();
    assertThat(Installation.outputs(fetched())).containsExactly("a", "held");
  }

  @Test
  void redoAllSetsTheOldResultsAsideHereAndOnTheVolume() throws IOException {
    run("", overlay("job", "anew", "a\nold\n"), 0);

    String messages = run("--redo-all", overlay("job", "anew", "a\nnew\n"), 0);

    assertThat(Installation.outputs(fetched())).containsExactlyInAnyOrder("a", "new");
    assertThat(fetched().toFile().list())
        .containsExactlyInAnyOrder("results.jsonl", "a.txt", "new.txt");
    String suffix = messages.replaceFirst("(?s).*anew(-before-[\\d-]+).*", "$1");
    Path copy = folder.resolve("copy");
    site().script("fetch", "", "anew" + suffix, copy.toString()).orThrow();
    for (Path old : List.of(Path.of(fetched() + suffix), copy)) {
      assertThat(Installation.outputs(old)).containsExactlyInAnyOrder("a", "old");
      assertThat(old.resolve("old.txt")).hasContent("old");
    }
  }

  @Test
  void theSameLineWorksOnceAMistakeIsCorrectedAndLeavesNoWorker() throws IOException {
    String refused =
        site()
            .write(
                "job",
                "typo",
                site().workerImage(),
                Map.of("ITEMS", "a\n"),
                "COMMAND=echo",
                "PARALLELISM=-1");
    assertThat(run("", refused, 2)).contains("parallelism", "has refused the overlay");
    String mistyped =
        site()
            .write(
                "job",
                "typo",
                site().workerImage(),
                Map.of("ITEMS", "a\n"),
                "COMMAND=echo",
                "PARALLELISM=1",
                "WORKER_OPTIONS=--no-such-option");
    assertThat(run("", mistyped, 3)).contains("--no-such-option");

    String overlay = overlay("job", "typo", "a\n");
    run("", overlay, 0);
    run("", overlay, 0);

    assertThat(Installation.outputs(fetched())).containsExactly("a");
    eventually().until(() -> site().running("typo", "worker").isEmpty());
  }

  @Test
  void anOverlayMustHaveOneJobThatIsNotAlreadyScheduled() throws IOException {
    assertThat(run("", Overlay.MANIFESTS + "/parts/reader", 2)).contains("describes no Job");

    site().cluster().apply(overlay("nightly", "taken", "a\n"));
    String taken = overlay("job", "taken", "a\n");
    assertThat(run("", taken, 2)).contains("is a nightly Job");

    Files.writeString(
        folder.resolve("kustomization.yaml"),
        "resources: [%s, %s]"
            .formatted(
                folder.relativize(Path.of(taken)),
                folder.relativize(Path.of(overlay("job", "other", "a\n")))));
    assertThat(run("", folder.toString(), 2)).contains("has several Jobs");
  }

  /** Writes an overlay whose item "held" runs until its pod has the file /tmp/go. */
  private static String overlay(String component, String job, String items) throws IOException {
    return site()
        .write(
            component,
            job,
            site().workerImage(),
            Map.of("ITEMS", items),
            "COMMAND=while [ {} = held ] && [ ! -e /tmp/go ]; do touch /tmp/held; sleep 0.2; done; echo {} | tee {output}",
            "PARALLELISM=1",
            Installation.NEVER,
            "FILL_OPTIONS=" + (component.equals("nightly") ? "--refresh" : ""),
            "WORKER_OPTIONS=--output {}.txt --drain 1s");
  }

  /** Returns the pod that runs the item "held". */
  private static String awaitHeldItem(String job) {
    return eventually()
        .until(
            () ->
                site().running(job, "worker").stream()
                    .filter(pod ->
                        site().cluster().tried("", "exec", pod, "--", "ls", "/tmp/held").code()
                            == 0)
                    .toList(),
            pods -> !pods.isEmpty())
        .get(0);
  }

  /** Runs the script, asserts its exit code, and returns its messages. */
  private String run(String options, String overlay, int code) {
    Programs.Ended ended = site().runJob(options, overlay, fetched());
    assertThat(ended.code()).as(ended.errors()).isEqualTo(code);
    return ended.errors();
  }

  /** Runs the script until it has printed these words. */
  private void interruptAt(String words, String overlay) throws IOException {
    site().runJobUntil(words, overlay, fetched());
  }

  private Path fetched() {
    return folder.resolve("my results");
  }

  private static Installation site() {
    return installed.get(0);
  }

  private static ConditionFactory eventually() {
    return Awaitility.await().atMost(Duration.ofMinutes(5)).pollInterval(Duration.ofSeconds(1));
  }

  @Nested
  class JobStory extends OverlayStory {
    JobStory() {
      super(site(), "job", "");
    }
  }

  @Nested
  class NightlyStory extends OverlayStory {
    NightlyStory() {
      super(site(), "nightly", "--refresh");
    }
  }

  abstract static class OverlayStory extends StoryContract {
    private final Installation site;
    private final String component;
    private final String fillOption;

    OverlayStory(Installation site, String component, String fillOption) {
      this.site = site;
      this.component = component;
      this.fillOption = fillOption;
    }

    @Override
    protected Outcome start(Choice choice) throws IOException {
      String overlay =
          site.write(
              component,
              "story-" + component,
              site.workerImage(),
              Map.of(
                  "ITEMS", Files.readString(project().resolve("table.csv")),
                  "main.sh", Files.readString(project().resolve("main.sh")),
                  "helper.sh", Files.readString(project().resolve("helper.sh"))),
              "COMMAND=" + command("/job"),
              "PARALLELISM=1",
              Installation.NEVER,
              "FILL_OPTIONS=--csv /job/ITEMS --max-attempts 1 " + fillOption,
              "WORKER_OPTIONS=--output " + OUTPUT);
      Path fetched = project().resolve("fetched");
      Programs.Ended ended = site.runJob(choice.option(), overlay, fetched);
      String printed = String.join("\n", Installation.outputs(fetched));
      // The image is named by a tag, so a night without workers rightly says that it is unchecked.
      String messages = ended.errors().replaceFirst(".*cannot tell whether the image .*", "");
      return new Outcome(ended.code(), printed, messages, fetched);
    }

    @Override
    protected boolean hasSeparateWorkers() {
      return component.equals("job");
    }
  }
}
