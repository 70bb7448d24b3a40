package io.gleaner.coordinator.applied.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gleaner.coordinator.applied.manifest.ManifestReader.ManifestFile;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class LocalPodValidationTest {
  /** Fails when a newer schema adds a field, so that someone decides whether it may be ignored. */
  @ParameterizedTest
  @CsvSource({"ObjectMeta, 10", "PodSpec, 33", "Container, 10"})
  void every_field_of_a_template_has_a_meaning(String object, int ignored) throws IOException {
    JsonNode schema = new ObjectMapper().readTree(Files.resource("kubernetes-1.36.json"));
    Map<String, String> named = LocalPodValidation.MEANINGS.getOrDefault(object, Map.of());
    assertThat(schema.path(object).fieldNames())
        .toIterable()
        .containsAll(named.keySet())
        .hasSize(named.size() + ignored);
  }

  @Test
  void fields_without_a_meaning_give_one_warning_a_file() {
    String second = Files.with("restart", "nodeSelector: {disk: ssd}\n      restart");
    ManifestFile file =
        Files.read(
            Files.with("restart", "serviceAccountName: a\n      tolerations: []\n      restart")
                    .replace(
                        "command", "resources: {limits: {cpu: 1, memory: 1Gi}}\n        command")
                + "---\n"
                + second.replace("name: sleep", "name: other\n  namespace: here"));
    assertThat(file.problems()).isEmpty();
    assertThat(file.warnings())
        .containsExactly(
            "f.yaml: these fields mean nothing on one machine and are ignored:"
                + " spec.template.spec.serviceAccountName (line 8),"
                + " spec.template.spec.containers[0].resources (line 13),"
                + " spec.template.spec.nodeSelector (line 24).");
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      ignoreLeadingAndTrailingWhitespace = false,
      value = {
        "      restart|      initContainers: [{name: a}]\\n      restart|spec.initContainers: ",
        "      restart|      activeDeadlineSeconds: 3\\n      restart|spec.activeDeadlineSeconds: ",
        "      restart|      schedulingGates: [{name: a}]\\n      restart|spec.schedulingGates: ",
        "        command|        lifecycle: {preStop: {exec: {}}}\\n"
            + "        command|[0].lifecycle: ",
        "        command|        startupProbe: {periodSeconds: 1}\\n"
            + "        command|[0].startupProbe: ",
        "        command|        envFrom: [{prefix: a}]\\n        command|[0].envFrom[0]: must have exactly one",
        "        command|        env: [{name: a, valueFrom: {fieldRef: {fieldPath: b}}}]\\n"
            + "        command|[0].env[0].valueFrom.fieldRef.fieldPath: must be one of",
        "        command|        volumeMounts: [{name: a, mountPath: /data}]\\n        command"
            + "|[0].volumeMounts[0]: the command would miss it",
        "      - name: main|      - {name: other}\\n      - name: main|several containers are not"
      })
  void a_field_that_would_change_the_outcome_is_an_error(String old, String text, String message) {
    ManifestFile file = Files.read(Files.with(old, text.replace("\\n", "\n")));
    assertThat(String.join("\n", file.problems())).contains(message);
  }

  @Test
  void a_host_path_and_an_empty_dir_are_accepted_without_a_size_limit() {
    ManifestFile file =
        Files.read(
            Files.with(
                    "      restart",
                    "      volumes: [{name: h, hostPath: {path: /data/}}, {name: t, emptyDir:"
                        + " {sizeLimit: 1Gi}}]\n"
                        + "      restart")
                .replace(
                    "        command",
                    "        volumeMounts: [{name: h, mountPath: /data}, {name: t, mountPath:"
                        + " /tmp}]\n"
                        + "        command"));
    assertThat(file.problems()).isEmpty();
    assertThat(file.warnings())
        .singleElement()
        .asString()
        .endsWith("ignored: spec.template.spec.volumes[1].emptyDir.sizeLimit (line 8).");
  }
}
