package io.gleaner.faults.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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

/** Runs Jobs in a namespace with a mesh's proxy in its pods, a team's labels and a LimitRange. */
@Tag("kubernetes")
@Timeout(1_200)
class PlatformE2E {
  private static final List<Installation> installed = new ArrayList<>();
  private static final String HELD = "COMMAND=until [ -e /tmp/go ]; do sleep 0.2; done; echo {}";

  @TempDir private Path folder;

  // Only root could delete the servers' volumes.
  @BeforeAll
  static void install(@TempDir(cleanup = CleanupMode.NEVER) Path shared) throws IOException {
    ClusterNamespace.missing().ifPresent(why -> Promised.missing("kubernetes", why));
    installed.add(new Installation(shared));
    site().addPlatformRules();
    site().install();
  }

  @AfterAll
  static void leaveNothing() {
    installed.forEach(Installation::close);
  }

  @Test
  void aCrashedWorkerBesideALiveProxyIsReplacedAndNoPodStays() throws IOException {
    String overlay =
        overlay(
            "crash",
            "a\n",
            "COMMAND=[ $GLEANER_ATTEMPT -gt 1 ] || kill -KILL $PPID; echo {}",
            "PARALLELISM=1");
    patchWorkers(
        overlay, "{op: add, path: /spec/template/spec/shareProcessNamespace, value: true}");

    assertThat(run("", overlay, 0)).contains("exited with 137 while the sidecar proxy");

    assertThat(Installation.outputs(folder)).containsExactly("a");
    eventually().until(() -> site().running("crash", "worker").isEmpty());
    eventually().until(() -> site().running("crash", "coordinator").isEmpty());
    site().script("fetch", "", "crash", folder.toString()).orThrow();
  }

  @Test
  void aContainerThatUsesTheResultsFinishesBeforeItsPodIsEnded() throws IOException {
    String overlay = overlay("upload", "a\n", "COMMAND=echo", "PARALLELISM=1");
    append(
        overlay,
        """
        - target: {kind: Job, labelSelector: app.kubernetes.io/component=coordinator}
          patch: |-
            - op: add
              path: /spec/template/spec/containers/-
              value:
                name: uploader
                image: %s
                command: [sh, -c, "until [ -e /tmp/go ]; do sleep 0.2; done; touch /results/upload/uploaded"]
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
                volumeMounts: [{name: results, mountPath: /results}]
        """
            .formatted(site().workerImage()));
    site().runJobUntil("uses the results", overlay, folder);

    String pod = site().running("upload", "coordinator").get(0);
    site().cluster().tried("", "exec", pod, "--container=uploader", "--", "touch", "/tmp/go");

    site().script("fetch", "", "upload", folder.toString()).orThrow();
    assertThat(folder.resolve("uploaded")).exists();
    eventually().until(() -> site().running("upload", "coordinator").isEmpty());
  }

  @Test
  void aChangedVariableIsReportedUntilItIsAccepted() throws IOException {
    assertThat(run("", withMode("dry"), 0)).doesNotContain("another command");
    assertThat(run("", withMode("real"), 2)).contains("the variables that the overlay sets");
    assertThat(run("--new-command", withMode("real"), 0)).doesNotContain("another command");
  }

  @Test
  void aListAboveTheSizeOfAConfigMapGoesOntoTheVolume() throws IOException {
    Path list = Files.writeString(folder.resolve("list"), ("x".repeat(60_000) + "\n").repeat(20));
    String overlay =
        site()
            .write(
                "job",
                "long",
                site().workerImage(),
                Map.of(),
                "COMMAND=echo {} | wc -c",
                "PARALLELISM=1");

    run("--items " + list, overlay, 0);

    assertThat(Installation.outputs(folder)).hasSize(20).containsOnly("60001");
  }

  @ParameterizedTest
  @ValueSource(strings = {"job", "nightly"})
  void aChangedParallelismScalesTheRunningJob(String component) throws IOException {
    String job = "scaled-" + component;
    Map<String, String> list = Map.of("ITEMS", "a\nb\n");
    String image = site().workerImage();
    String overlay =
        site().write(component, job, image, list, HELD, "PARALLELISM=1", Installation.NEVER);
    site().runJobUntil("0 of 2 done", overlay, folder);
    String first = eventually().until(() -> workers(job), pods -> pods.size() == 1).get(0);

    site().write(component, job, image, list, HELD, "PARALLELISM=2", Installation.NEVER);
    site().runJobUntil("is now 2 instead of 1", overlay, folder);

    assertThat(eventually().until(() -> workers(job), pods -> pods.size() == 2)).contains(first);
    workers(job).forEach(PlatformE2E::release);
    run("", overlay, 0);
    assertThat(Installation.outputs(folder)).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void anotherInstallationOnTheSameServersLeavesAnUnfinishedJobAlone() throws IOException {
    String overlay = overlay("twice", "a\n", HELD, "PARALLELISM=1");
    site().runJobUntil("0 of 1 done", overlay, folder);
    assertThat(authority("worker")).hasSizeGreaterThan(64).isEqualTo(authority("coordinator"));
    try (Installation other = new Installation(Files.createDirectory(folder.resolve("other")))) {
      other.installOnServersOf(site());
      String same =
          other.write(
              "job",
              "twice",
              other.workerImage(),
              Map.of("ITEMS", "a\n"),
              "COMMAND=echo other",
              "PARALLELISM=1");

      Programs.Ended refused = other.runJob("--redo-all", same, folder.resolve("none"));

      assertThat(refused.errors()).contains(site().cluster().namespace(), "another JOB");
      assertThat(refused.code()).isEqualTo(2);
      other.cluster().apply(same);
      other.cluster().kubectl("wait", "jobs", "--all", "--for=condition=Failed", "--timeout=3m");
    }
    release(eventually().until(() -> workers("twice"), pods -> !pods.isEmpty()).get(0));
    run("", overlay, 0);
    assertThat(Installation.outputs(folder)).containsExactly("a");
  }

  @Test
  void fetchEndsAWaitForAPodThatItsLabelsStrand() throws IOException {
    String overlay = overlay("stranded", "a\n", "COMMAND=echo", "PARALLELISM=0");
    append(
        overlay,
        """
        - target: {kind: Job}
          patch: '- {op: add, path: /spec/template/metadata/labels/app.kubernetes.io~1part-of, value: billing}'
        """);
    eventually()
        .until(() ->
            site()
                .cluster()
                .get(
                    "pods",
                    "-l",
                    "app.kubernetes.io/component in (coordinator,reader)",
                    "--field-selector=status.phase=Running")
                .isEmpty());
    site().cluster().apply(overlay);

    Programs.Ended ended = site().script("fetch", "", "stranded", folder.toString());

    site().cluster().kubectl("delete", "jobs", "-l", "gleaner.io/job=stranded");
    assertThat(ended.errors()).contains("app.kubernetes.io/part-of=billing");
    assertThat(ended.code()).isEqualTo(2);
  }

  @Test
  void theRecipesGiveTheCommandItsKeyAndRunNewCodeOnEveryItem() throws IOException {
    Page page = Page.read("guides/kubernetes.md");
    Path overlay = Files.createDirectory(folder.resolve("lookups"));
    Files.writeString(
        overlay.resolve("kustomization.yaml"),
        site().inThisNamespace(page.block("# lookups/kustomization")));
    Files.writeString(overlay.resolve("ids.txt"), "7\n");
    Files.writeString(folder.resolve("api-key.txt"), "sesame\n");
    paste(
        """
        git init -q upstream && cp -R %s upstream && git -C upstream add . &&
          git -C upstream -c user.name=a -c user.email=a@example.org commit -qm Release
        """
                .formatted(Overlay.MANIFESTS.toRealPath())
            + page.block("create secret generic service")
                .replace("-n gleaner", "-n " + site().cluster().namespace()));

    for (String version : List.of("first", "second")) {
      Files.writeString(overlay.resolve("lookup.sh"), "echo %s $1 $API_KEY.".formatted(version));
      paste(
          "rm -rf gleaner results; GLEANER_REPOSITORY=upstream GLEANER_COMMIT=HEAD\n"
              + page.block("git clone"));

      assertThat(Installation.outputs(folder.resolve("results")))
          .containsExactly(version + " 7 sesame.");
    }
  }

  private void paste(String lines) {
    List<String> shell = List.of("bash", "-ec", "cd \"$0\"\n" + lines, folder.toString());
    Programs.run("", site().cluster().asUser(shell)).orThrow();
  }

  private static String withMode(String mode) throws IOException {
    String overlay = overlay("mode", "a\n", "COMMAND=echo {} $MODE", "PARALLELISM=1");
    patchWorkers(
        overlay,
        "{op: add, path: /spec/template/spec/containers/1/env/-, value: {name: MODE, value: %s}}"
            .formatted(mode));
    return overlay;
  }

  private static String overlay(String job, String items, String... values) throws IOException {
    return site().write("job", job, site().workerImage(), Map.of("ITEMS", items), values);
  }

  private static void patchWorkers(String overlay, String operation) throws IOException {
    append(
        overlay,
        """
        - target: {kind: Job, labelSelector: app.kubernetes.io/component=worker}
          patch: '- %s'
        """
            .formatted(operation));
  }

  private static void append(String overlay, String patches) throws IOException {
    Files.writeString(Path.of(overlay, "kustomization.yaml"), patches, StandardOpenOption.APPEND);
  }

  /** Returns the running pods of a Job's workers, or of those of its nights. */
  private static List<String> workers(String job) {
    return site()
        .cluster()
        .get(
            "pods",
            "-l",
            "app.kubernetes.io/component=worker",
            "--field-selector=status.phase=Running")
        .stream()
        .map(pod -> pod.at("/metadata/name").asText())
        .filter(name -> name.startsWith(job + "-"))
        .toList();
  }

  /** Returns the variable by which a pod of the Job "twice" recognizes its cluster. */
  private static String authority(String component) {
    String pod =
        eventually().until(() -> site().running("twice", component), it -> !it.isEmpty()).get(0);
    String search = "grep -hsz ^GLEANER_OVERLAY_AUTHORITY= /proc/[0-9]*/environ | head -zn 1";
    return eventually()
        .until(
            () -> site().cluster().kubectl("exec", pod, "-c", component, "--", "sh", "-c", search),
            found -> !found.isEmpty());
  }

  private static void release(String pod) {
    site().cluster().kubectl("exec", pod, "--container=worker", "--", "touch", "/tmp/go");
  }

  /** Runs the script, asserts its exit code, and returns its messages. */
  private String run(String options, String overlay, int code) {
    Programs.Ended ended = site().runJob(options, overlay, folder);
    assertThat(ended.code()).as(ended.errors()).isEqualTo(code);
    return ended.errors();
  }

  private static Installation site() {
    return installed.get(0);
  }

  private static ConditionFactory eventually() {
    return Awaitility.await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofSeconds(1));
  }

  @Nested
  class JobStory extends RunJobE2E.OverlayStory {
    JobStory() {
      super(site(), "job", "");
    }
  }

  @Nested
  class NightlyStory extends RunJobE2E.OverlayStory {
    NightlyStory() {
      super(site(), "nightly", "--refresh");
    }
  }
}
