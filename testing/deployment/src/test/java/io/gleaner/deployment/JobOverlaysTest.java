package io.gleaner.deployment;

import static io.gleaner.deployment.Manifests.together;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Renders the installations, and Jobs that are made from the components job and nightly. */
class JobOverlaysTest {
  private static final String INSTALLATION = "setup/with-servers";

  @TempDir private Path folder;
  private final KubernetesSchema schema = new KubernetesSchema();

  @BeforeEach
  void requireKustomize() {
    assumeTrue(Kustomize.installed().isPresent(), "neither kubectl nor kustomize is on the PATH");
  }

  /** Lists every folder with a kustomization that is not a component. */
  static List<String> overlays() throws IOException {
    List<String> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Kustomize.SOURCES)) {
      for (Path file : files.filter(it -> it.endsWith("kustomization.yaml")).toList()) {
        if (!Files.readString(file).contains("kind: Component")) {
          found.add("./" + Kustomize.SOURCES.relativize(file.resolveSibling(".")));
        }
      }
    }
    return found;
  }

  @ParameterizedTest
  @MethodSource("overlays")
  void everyOverlayRendersToFieldsThatTheApiServerKnows(String overlay) {
    assertThat(render(overlay).objects())
        .isNotEmpty()
        .allSatisfy(
            object -> assertThat(schema.problems(object)).as(Manifests.name(object)).isEmpty());
  }

  /** With a Namespace, {@code kubectl delete -k} would delete everything in that namespace. */
  @ParameterizedTest
  @MethodSource("overlays")
  void noOverlayRendersANamespace(String overlay) {
    assertThat(render(overlay).ofKind("Namespace")).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("overlays")
  void rightsFollowAnOverlayIntoAnotherNamespace(String overlay) throws IOException {
    Path source = folder.toRealPath().relativize(Kustomize.SOURCES.resolve(overlay).toRealPath());
    Files.writeString(
        folder.resolve("kustomization.yaml"),
        "namespace: other\nresources: [%s]\n".formatted(source));

    assertThat(render(folder.toString()).objects())
        .filteredOn(object -> object.has("subjects"))
        .allSatisfy(binding ->
            assertThat(binding.path("subjects").findValuesAsText("namespace"))
                .containsOnly("other"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"examples/factor", "examples/bucket"})
  void aJobAndItsInstallationKeepEveryRuleOfTheDesign(String example) {
    Manifests both = together(render(INSTALLATION), render(example));

    assertThat(Rule.all().stream().flatMap(rule -> rule.objections(both).stream())).isEmpty();
  }

  @Test
  void noObjectBelongsToTwoJobsOrToAJobAndTheInstallation() throws IOException {
    job("a", "job");
    job("b-2", "job");
    job("2024", "nightly");
    job("d", "nightly");
    Files.writeString(folder.resolve("kustomization.yaml"), "resources: [a, b-2, '2024', d]\n");
    Manifests jobs = render(folder.toString());

    assertThat(together(jobs, render(INSTALLATION)).objects())
        .extracting(Manifests::name)
        .doesNotHaveDuplicates();
    assertThat(jobs.objects())
        .allSatisfy(object -> {
          assertThat(schema.problems(object)).isEmpty();
          assertThat(object.at("/metadata/name").asText()).startsWith(jobOf(object) + "-");
        });
    assertThat(jobs.podTemplates())
        .hasSize(6)
        .allSatisfy(pod -> {
          String values = pod.node().findValue("configMap").path("name").asText();
          assertThat(jobs.named("ConfigMap", values).at("/data/JOB").asText())
              .isEqualTo(jobOf(pod.node()));
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"with-servers", "without-servers"})
  void anInstallationBelongsToNoJobAndItsReaderNeverRuns(String name) {
    Manifests installation = render("setup/" + name);

    assertThat(installation.objects()).extracting(JobOverlaysTest::jobOf).containsOnly("");
    assertThat(installation.named("CronJob", "gleaner-reader").at("/spec/suspend").asBoolean())
        .isTrue();
  }

  @Test
  void theGuideShowsTheWorkersOwnRules() throws IOException {
    String guide = Files.readString(Path.of("../../docs/guides/kubernetes.md"));
    String firstYaml = guide.split("```yaml", -1)[1].split("```", -1)[0];
    JsonNode shown = Manifests.parse(firstYaml).objects().get(0);

    JsonNode real = render("parts/worker").named("Job", "gleaner-worker").path("spec");

    assertThat(shown.path("spec").properties())
        .isNotEmpty()
        .allSatisfy(field -> assertThat(real.path(field.getKey())).isEqualTo(field.getValue()));
  }

  @ParameterizedTest
  @CsvSource({"broker, gleaner-rabbitmq", "ledger, gleaner-redis"})
  void onePartAddsOneServer(String part, String server) throws IOException {
    Files.writeString(
        folder.resolve("kustomization.yaml"),
        "resources: [%s/setup/without-servers, %1$s/parts/%s]\n"
            .formatted(folder.toRealPath().relativize(Kustomize.SOURCES.toRealPath()), part));

    Manifests installation = render(folder.toString());

    assertThat(installation.ofKind("StatefulSet"))
        .containsExactly(render(INSTALLATION).named("StatefulSet", server));
    Manifests withJob = together(installation, render("examples/factor"));
    assertThat(Rule.all().stream().flatMap(rule -> rule.objections(withJob).stream())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"job", "nightly"})
  void aJobsOwnOverlayCanNameItsNamespaceAndFluxLeavesItsValuesAlone(String component)
      throws IOException {
    String overlay = job("a", component);
    Files.writeString(
        Path.of(overlay, "kustomization.yaml"), "namespace: team\n", StandardOpenOption.APPEND);

    Manifests job = render(overlay);

    JsonNode values = job.ofKind("ConfigMap").findFirst().orElseThrow().path("metadata");
    assertThat(job.objects())
        .flatMap(object -> object.findValuesAsText("namespace"))
        .containsOnly("team");
    assertThat(job.podTemplates())
        .extracting(pod -> pod.node().findValue("configMap").path("name"))
        .containsOnly(values.path("name"));
    assertThat(values.at("/annotations/kustomize.toolkit.fluxcd.io~1substitute").asText())
        .isEqualTo("disabled");
  }

  @Test
  void theValuesAndTheImageReachTheObjects() throws IOException {
    JsonNode workers = render(job("once", "job")).named("Job", "once-worker");
    JsonNode nights = render(job("often", "nightly")).named("CronJob", "often-nightly");

    assertThat(workers.at("/spec/parallelism").intValue()).isEqualTo(7);
    assertThat(workers.at("/spec/template/spec/containers/0/image").asText())
        .isEqualTo("python:3.13");
    assertThat(nights.at("/spec/schedule").asText()).isEqualTo("5 4 * * *");
    assertThat(nights.findValue("gleaner.io/command-image").asText()).isEqualTo("python:3.13");
  }

  @Test
  void workersAreToldTheFinalNameOfTheirImage() throws IOException {
    job("a", "job");
    Files.writeString(
        folder.resolve("kustomization.yaml"),
        "resources: [a]\nimages: [{name: python, newName: registry.example/python}]\n");

    JsonNode pod = render(folder.toString()).named("Job", "a-worker").at("/spec/template");

    assertThat(pod.at("/metadata/annotations/gleaner.io~1command-image").asText())
        .isEqualTo("registry.example/python:3.13");
    assertThat(pod.at("/spec/containers/0/env"))
        .filteredOn(variable -> variable.path("name").asText().equals("GLEANER_COMMAND_IMAGE"))
        .extracting(variable -> variable.at("/valueFrom/fieldRef/fieldPath").asText())
        .containsExactly("metadata.annotations['gleaner.io/command-image']");
  }

  @Test
  void allPodsWithTheVolumeShareANodeAndALevelAndCoordinatorsAreProtected() throws IOException {
    Manifests all =
        together(render(INSTALLATION), render(job("a", "job")), render(job("b", "nightly")));
    List<Manifests.Part> mounting =
        all.podTemplates().stream()
            .filter(pod -> pod.node().findValue("persistentVolumeClaim") != null)
            .toList();

    assertThat(mounting)
        .hasSize(3)
        .allSatisfy(pod -> {
          JsonNode term =
              pod.node()
                  .at(
                      "/spec/affinity/podAffinity/requiredDuringSchedulingIgnoredDuringExecution/0");
          assertThat(term.path("topologyKey").asText()).isEqualTo("kubernetes.io/hostname");
          assertThat(all.podTemplates())
              .filteredOn(other ->
                  NetworkPolicies.selects(
                      term.path("labelSelector"), other.node().at("/metadata/labels")))
              .isEqualTo(mounting);
        });
    assertThat(
            mounting.stream()
                .map(pod -> pod.node().at("/spec/securityContext/seLinuxOptions/level").asText())
                .distinct())
        .singleElement()
        .asString()
        .startsWith("s0:");
    assertThat(mounting)
        .filteredOn(Manifests.Part::isGleaner)
        .hasSize(2)
        .allSatisfy(pod ->
            assertThat(pod.node().at("/metadata/annotations/karpenter.sh~1do-not-disrupt").asText())
                .isEqualTo("true"));
  }

  @Test
  void aUsersOwnSharedMemoryWins() throws IOException {
    String overlay = job("a", "job");
    Files.writeString(
        Path.of(overlay, "kustomization.yaml"),
        """
        patches:
        - patch: |-
            apiVersion: batch/v1
            kind: Job
            metadata: {name: a-worker, namespace: gleaner}
            spec: {template: {spec: {containers: [{name: worker, volumeMounts: [{name: mine, mountPath: /dev/shm}]}]}}}
        """,
        StandardOpenOption.APPEND);

    assertThat(
            render(overlay)
                .named("Job", "a-worker")
                .at("/spec/template/spec/containers/0/volumeMounts"))
        .filteredOn(mount -> mount.path("mountPath").asText().equals("/dev/shm"))
        .extracting(mount -> mount.path("name").asText())
        .containsExactly("mine");
  }

  @Test
  void theOtherComponentsApply() throws IOException {
    Path sources = folder.toRealPath().relativize(Kustomize.SOURCES.toRealPath());
    Files.writeString(
        folder.resolve("kustomization.yaml"),
        "resources: [%s/setup/without-servers]\ncomponents: [%1$s/components/egress, %1$s/components/openshift]\n"
            .formatted(sources));
    Manifests all =
        together(
            render(folder.toString()),
            render(job("a", "job", "components/kueue", "components/openshift")),
            render(job("b", "nightly", "components/openshift")));

    assertThat(all.objects()).allMatch(object -> object.findValue("runAsUser") == null);
    assertThat(all.objects()).allMatch(object -> object.findValue("seLinuxOptions") == null);
    assertThat(all.ofKind("Namespace")).isEmpty();
    assertThat(all.named("Job", "a-worker").at("/spec/suspend").asBoolean()).isTrue();
    assertThat(all.named("NetworkPolicy", "gleaner-clients").findValuesAsText("port"))
        .contains("5353", "26379");
    JsonNode egress = all.named("NetworkPolicy", "gleaner-egress").path("spec");
    assertThat(egress.path("egress")).hasToString("[{}]");
    assertThat(
            NetworkPolicies.selects(
                egress.path("podSelector"),
                all.named("Job", "a-worker").at("/spec/template/metadata/labels")))
        .isTrue();
  }

  /** Writes a Job's overlay, and returns its folder. */
  private String job(String name, String... components) throws IOException {
    Path overlay = Files.createDirectory(folder.resolve(name)).toRealPath();
    Path sources = overlay.relativize(Kustomize.SOURCES.toRealPath());
    Files.writeString(
        overlay.resolve("kustomization.yaml"),
        """
        components: %s
        images: [{name: command-image, newName: python, newTag: "3.13"}]
        configMapGenerator:
        - name: gleaner-job
          literals: [JOB=%s, ITEMS=x, COMMAND=echo, PARALLELISM=7, SCHEDULE=5 4 * * *]
        """
            .formatted(Stream.of(components).map(sources::resolve).toList(), name));
    return overlay.toString();
  }

  private static String jobOf(JsonNode object) {
    return object.at("/metadata/labels/gleaner.io~1job").asText();
  }

  private static Manifests render(String overlay) {
    return Manifests.parse(Kustomize.installed().orElseThrow().render(overlay));
  }
}
