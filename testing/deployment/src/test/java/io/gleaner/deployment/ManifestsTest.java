package io.gleaner.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads the manifests as kustomize renders them. Where there is none, what it rendered before is
 * read; where there is one, that is compared with what it renders now. To keep a new rendering:
 *
 * <pre>kubectl kustomize k8s-manifests/setup/with-servers \
 * &gt;testing/deployment/src/test/resources/io/gleaner/deployment/rendered/setup-with-servers.yaml
 * </pre>
 */
class ManifestsTest {
  private static final Path RENDERED = Path.of("src/test/resources/io/gleaner/deployment/rendered");
  private static final int DEFAULT_BACKOFF_LIMIT = 6;

  private final KubernetesSchema schema = new KubernetesSchema();

  /** Lists the combinations of an installation and the parts of a Job. */
  static List<List<String>> deployments() {
    return Stream.of("setup/with-servers", "setup/without-servers")
        .flatMap(setup ->
            Stream.of(
                List.of(setup, "parts/coordinator", "parts/worker"),
                List.of(setup, "parts/nightly")))
        .toList();
  }

  static List<PlantedMistake> violations() {
    return PlantedMistake.all();
  }

  static List<Rule> rules() {
    return Rule.all();
  }

  /** Users' overlays rely on the names, the fields and the positions in the lists. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "setup/with-servers",
        "setup/without-servers",
        "parts/coordinator",
        "parts/monitor",
        "parts/worker",
        "parts/nightly"
      })
  void whatIsKeptIsWhatKustomizeRenders(String folder) throws IOException {
    Optional<Kustomize> kustomize = Kustomize.installed();
    assumeTrue(kustomize.isPresent(), "neither kubectl nor kustomize is on the PATH");
    assertThat(Manifests.parse(kustomize.orElseThrow().render(folder)).objects())
        .containsExactlyInAnyOrderElementsOf(recorded(folder).objects());
  }

  @ParameterizedTest
  @ValueSource(strings = {"setup", "job", "nightly", "parts"})
  void whatIsTaughtOnlyAddsParts(String folder) throws IOException {
    try (Stream<Path> files = Files.walk(Kustomize.SOURCES.resolve(folder))) {
      for (Path file : files.filter(it -> it.toString().endsWith(".yaml")).toList()) {
        assertThat(Files.readString(file)).as("%s", file).doesNotContain("$patch", "op: remove");
      }
    }
  }

  /** A kustomization or a manifest there would let a guessed command change the cluster. */
  @Test
  void theTopFolderHasNoFileThatKubectlWouldApply() throws IOException {
    try (Stream<Path> files = Files.list(Kustomize.SOURCES)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .contains("setup")
          .noneMatch(name -> name.matches("Kustomization|.*\\.(ya?ml|json)"));
    }
  }

  @ParameterizedTest
  @MethodSource("deployments")
  void theOpenShiftComponentLeavesNoFixedUserAndNoShortServerImage(
      List<String> folders, @TempDir Path own) throws IOException {
    Optional<Kustomize> kustomize = Kustomize.installed();
    assumeTrue(kustomize.isPresent(), "neither kubectl nor kustomize is on the PATH");
    Path sources = own.toRealPath().relativize(Kustomize.SOURCES.toRealPath());
    Files.writeString(
        own.resolve("kustomization.yaml"),
        "resources: %s\ncomponents: [%s/components/openshift]\n"
            .formatted(folders.stream().map(sources::resolve).toList(), sources));

    assertThat(kustomize.orElseThrow().render(own.toString()))
        .contains("runAsNonRoot: true")
        .doesNotContain("runAsUser:", "runAsGroup:", "fsGroup:", "image: redis", "image: rabbitmq");
  }

  @ParameterizedTest
  @MethodSource("deployments")
  void theApiServerKnowsEveryField(List<String> folders) throws IOException {
    List<ObjectNode> objects = deployed(folders).objects();
    assertThat(objects).isNotEmpty();
    assertThat(objects)
        .allSatisfy(
            object -> assertThat(schema.problems(object)).as(Manifests.name(object)).isEmpty());
  }

  @ParameterizedTest
  @MethodSource("deployments")
  void everyRuleOfTheDesignIsKept(List<String> folders) throws IOException {
    Manifests manifests = deployed(folders);
    assertThat(manifests.podTemplates()).isNotEmpty();
    assertThat(rules().stream().flatMap(rule -> rule.objections(manifests).stream())).isEmpty();
  }

  @Test
  void theMonitorKeepsTheRulesAndIsNotInstalledUnasked() throws IOException {
    assertThat(recorded("setup/with-servers").ofKind("Deployment")).isEmpty();
    Manifests manifests = Manifests.together(jobWithServers(), recorded("parts/monitor"));

    assertThat(rules().stream().flatMap(rule -> rule.objections(manifests).stream())).isEmpty();
    JsonNode labels =
        manifests.named("Deployment", "gleaner-monitor").at("/spec/template/metadata/labels");
    for (String server : List.of("gleaner-rabbitmq", "gleaner-redis")) {
      JsonNode admitted =
          manifests.named("NetworkPolicy", server).at("/spec/ingress/0/from/0/podSelector");
      assertThat(NetworkPolicies.selects(admitted, labels)).as(server).isTrue();
    }
  }

  @ParameterizedTest
  @MethodSource("violations")
  void aPlantedViolationIsObjectedTo(PlantedMistake violation) throws IOException {
    Manifests manifests = jobWithServers();
    violation.planting().accept(manifests);
    assertThat(
            rules().stream()
                .filter(rule -> rule.name().contains(violation.rule()))
                .flatMap(rule -> rule.objections(manifests).stream()))
        .isNotEmpty();
  }

  @Test
  void thePlainExampleHasTheFailurePoliciesAndTheImagesOfTheParts() throws IOException {
    Manifests plain =
        Manifests.parse(Files.readString(Kustomize.SOURCES.resolve("examples/plain-job.yaml")));

    assertThat(plain.objects())
        .allSatisfy(object -> assertThat(schema.problems(object)).isEmpty())
        .extracting(Manifests::name)
        .containsExactly("Job/plain-worker", "Job/plain-coordinator");
    for (String role : List.of("worker", "coordinator")) {
      JsonNode example = plain.named("Job", "plain-" + role).path("spec");
      JsonNode part = recorded("parts/" + role).named("Job", "gleaner-" + role).path("spec");
      assertThat(example.path("podFailurePolicy")).isEqualTo(part.path("podFailurePolicy"));
      assertThat(example.path("backoffLimit").asInt(DEFAULT_BACKOFF_LIMIT))
          .isEqualTo(part.path("backoffLimit").asInt());
      assertThat(example.findValuesAsText("image")).isSubsetOf(part.findValuesAsText("image"));
    }
    assertThat(plain.named("Job", "plain-worker").path("spec").has("completions")).isFalse();
  }

  @Test
  void everyRuleHasAViolation() {
    assertThat(rules())
        .allSatisfy(rule ->
            assertThat(violations()).anyMatch(violation -> rule.name().contains(violation.rule())));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"apiVersion\":\"batch/v1\",\"kind\":\"Job\",\"spec\":{\"paralelism\":4}}",
        "{\"apiVersion\":\"batch/v1\",\"kind\":\"Job\",\"spec\":{\"parallelism\":\"4\"}}",
        "{\"apiVersion\":\"batch/v1\",\"kind\":\"Job\",\"spec\":{\"template\":{\"spec\":{}}}}",
        "{\"apiVersion\":\"batch/v1beta1\",\"kind\":\"CronJob\",\"spec\":{}}"
      })
  void theSchemaObjectsToo(String object) {
    assertThat(Manifests.parse(object).objects())
        .allSatisfy(parsed -> assertThat(schema.problems(parsed)).isNotEmpty());
  }

  private static Manifests jobWithServers() throws IOException {
    return deployed(List.of("setup/with-servers", "parts/coordinator", "parts/worker"));
  }

  /** Returns the objects of these folders, with the command's image that a Job's overlay names. */
  private static Manifests deployed(List<String> folders) throws IOException {
    List<String> texts = new ArrayList<>();
    for (String folder : folders) {
      texts.add(rendering(folder).replace("image: command-image", "image: perl:5"));
    }
    return Manifests.parse(String.join("---\n", texts));
  }

  private static Manifests recorded(String folder) throws IOException {
    return Manifests.parse(rendering(folder));
  }

  private static String rendering(String folder) throws IOException {
    return Files.readString(RENDERED.resolve(folder.replace('/', '-') + ".yaml"));
  }
}
