package io.gleaner.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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

  private final KubernetesSchema schema = new KubernetesSchema();

  static Stream<String> overlays() throws IOException {
    try (Stream<Path> folders = Files.list(Kustomize.SOURCES.resolve("overlays"))) {
      return folders.map(folder -> folder.getFileName().toString()).sorted().toList().stream();
    }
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
        "overlays/cron",
        "overlays/existing",
        "overlays/kueue",
        "overlays/single-node",
        "install/with-servers",
        "install/without-servers",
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
        assertThat(Files.readString(file))
            .as("%s", file)
            .doesNotContain("$patch", "op: remove", "/base", "/overlays", "/install/");
      }
    }
  }

  @ParameterizedTest
  @MethodSource("overlays")
  void theOpenShiftComponentLeavesNoFixedUserAndNoShortServerImage(
      String overlay, @TempDir Path own) throws IOException {
    Optional<Kustomize> kustomize = Kustomize.installed();
    assumeTrue(kustomize.isPresent(), "neither kubectl nor kustomize is on the PATH");
    Path sources = own.toRealPath().relativize(Kustomize.SOURCES.toRealPath());
    Files.writeString(
        own.resolve("kustomization.yaml"),
        "resources: [%s/overlays/%s]\ncomponents: [%1$s/components/openshift]\n"
            .formatted(sources, overlay));

    assertThat(kustomize.orElseThrow().render(own.toString()))
        .contains("runAsNonRoot: true")
        .doesNotContain("runAsUser:", "runAsGroup:", "fsGroup:", "image: redis", "image: rabbitmq");
  }

  @Test
  void theAnyImageComponentCopiesTheWorkerOfTheSameVersion(@TempDir Path own) throws IOException {
    Optional<Kustomize> kustomize = Kustomize.installed();
    assumeTrue(kustomize.isPresent(), "neither kubectl nor kustomize is on the PATH");
    Files.writeString(
        own.resolve("kustomization.yaml"),
        """
        resources: [%s/overlays/existing]
        components: [%1$s/components/any-image]
        images: [{name: command-image, newName: python, newTag: "3.13"}]
        """
            .formatted(own.toRealPath().relativize(Kustomize.SOURCES.toRealPath())));
    List<String> shipped = images(kept("existing"));

    Manifests rendered = Manifests.parse(kustomize.orElseThrow().render(own.toString()));

    assertThat(images(rendered)).containsAll(shipped).contains("python:3.13");
    assertThat(rendered.objects()).allSatisfy(it -> assertThat(schema.problems(it)).isEmpty());
  }

  private static List<String> images(Manifests manifests) {
    return manifests.objects().stream()
        .flatMap(it -> it.findValuesAsText("image").stream())
        .toList();
  }

  @Test
  void theTopFolderIsTheSingleNode() throws IOException {
    Optional<Kustomize> kustomize = Kustomize.installed();
    assumeTrue(kustomize.isPresent(), "neither kubectl nor kustomize is on the PATH");
    assertThat(Manifests.parse(kustomize.orElseThrow().render(".")).objects())
        .containsExactlyInAnyOrderElementsOf(kept("single-node").objects());
  }

  @ParameterizedTest
  @MethodSource("overlays")
  void theApiServerKnowsEveryField(String overlay) throws IOException {
    List<ObjectNode> objects = kept(overlay).objects();
    assertThat(objects).isNotEmpty();
    assertThat(objects)
        .allSatisfy(
            object -> assertThat(schema.problems(object)).as(Manifests.name(object)).isEmpty());
  }

  @ParameterizedTest
  @MethodSource("overlays")
  void everyRuleOfTheDesignIsKept(String overlay) throws IOException {
    Manifests manifests = kept(overlay);
    assertThat(manifests.podTemplates()).isNotEmpty();
    assertThat(rules().stream().flatMap(rule -> rule.objections(manifests).stream())).isEmpty();
  }

  @Test
  void theMonitorKeepsTheRulesAndIsNotInstalledUnasked() throws IOException {
    assertThat(recorded("setup/with-servers").ofKind("Deployment")).isEmpty();
    Manifests manifests = kept("single-node").copy();
    manifests.objects().addAll(recorded("parts/monitor").objects());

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
    Manifests manifests = kept("single-node").copy();
    violation.planting().accept(manifests);
    assertThat(
            rules().stream()
                .filter(rule -> rule.name().contains(violation.rule()))
                .flatMap(rule -> rule.objections(manifests).stream()))
        .isNotEmpty();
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

  private static Manifests kept(String overlay) throws IOException {
    return recorded("overlays/" + overlay);
  }

  private static Manifests recorded(String folder) throws IOException {
    return Manifests.parse(
        Files.readString(
            RENDERED.resolve(folder.replace('/', '-') + ".yaml"), StandardCharsets.UTF_8));
  }
}
