package io.gleaner.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.coordinator.applied.manifest.Manifest;
import io.gleaner.coordinator.applied.manifest.ManifestReader;
import io.gleaner.coordinator.cli.kubectl.ManifestFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RelativePathsTest {
  private static final String JOB =
      """
      apiVersion: batch/v1
      kind: Job
      metadata: {name: pi}
      spec:
        template:
          spec:
            restartPolicy: Never
            containers: [{name: pi, image: perl, CONTAINER}]
      """;

  private final List<String> warnings = new ArrayList<>();

  @Test
  void aRelativeCommandRunsBesideItsManifestAndThatIsSaid() {
    assertThat(workingDir("command: [./pi.sh]")).isEqualTo("/srv/jobs");
    assertThat(warnings)
        .containsExactly(
            "/srv/jobs/pi.yaml: pi: the command ./pi.sh is relative and has no workingDir; it runs"
                + " with workingDir /srv/jobs.");
  }

  @Test
  void aCommandOfThePathAndAnAbsoluteOneStayAsTheyAre() {
    assertThat(workingDir("command: [perl]")).isEmpty();
    assertThat(workingDir("command: [/bin/true]")).isEmpty();
    assertThat(warnings).isEmpty();
  }

  @Test
  void argsWithoutACommandAreTheCommand() {
    assertThat(workingDir("args: [bin/pi]")).isEqualTo("/srv/jobs");
  }

  @Test
  void aRelativeWorkingDirIsTakenFromBesideTheManifest() {
    assertThat(workingDir("workingDir: ../sub, command: [./pi.sh]")).isEqualTo("/srv/sub");
    assertThat(workingDir("workingDir: /opt, command: [./pi.sh]")).isEqualTo("/opt");
    assertThat(warnings).isEmpty();
  }

  @Test
  void standardInputIsInTheCurrentFolder() {
    assertThat(workingDir("-", "command: [./pi.sh]"))
        .isEqualTo(Path.of("").toAbsolutePath().toString());
  }

  @Test
  void allPathsOfAWorkQueueJobAreTakenFromBesideIt() {
    JsonNode spec = queue("command: [./process]", false);
    assertThat(spec.at("/items/file").asText()).isEqualTo("/srv/jobs/names.txt");
    assertThat(spec.at("/template/spec/containers/0/workingDir").asText()).isEqualTo("/srv/jobs");
    assertThat(queue("workingDir: in, command: [convert]", false).toString())
        .contains("\"workingDir\":\"/srv/jobs/in\"");
    assertThat(queue("image: java", false).at("/handler/classpath").asText())
        .isEqualTo("/srv/jobs/handler:/opt/more.jar");
    assertThat(warnings).isEmpty();
  }

  @Test
  void inAClusterOnlyTheItemsAreBesideIt() {
    JsonNode spec = queue("workingDir: in, command: [./process]", true);
    assertThat(spec.at("/items/file").asText()).isEqualTo("/srv/jobs/names.txt");
    assertThat(spec.at("/template/spec/containers/0/workingDir").asText()).isEqualTo("in");
  }

  private JsonNode queue(String container, boolean inCluster) {
    String handler =
        container.contains("command") ? "" : "handler: {classpath: 'handler:/opt/more.jar'}";
    String text =
        """
        apiVersion: gleaner.io/v1
        kind: WorkQueueJob
        metadata: {name: thumbs}
        spec:
          items: {file: names.txt}
          %s
          template: {spec: {containers: [{name: c, %s}]}}
        """
            .formatted(handler, container);
    Manifest read =
        new ManifestReader()
            .read("thumbs.yaml", text.getBytes(StandardCharsets.UTF_8))
            .manifests()
            .get(0);
    return new ManifestFiles.RelativePaths("/srv/jobs/thumbs.yaml", inCluster, warnings::add)
        .located(read)
        .spec();
  }

  private String workingDir(String container) {
    return workingDir("/srv/jobs/pi.yaml", container);
  }

  private String workingDir(String file, String container) {
    byte[] bytes = JOB.replace("CONTAINER", container).getBytes(StandardCharsets.UTF_8);
    Manifest read = new ManifestReader().read(file, bytes).manifests().get(0);
    return new ManifestFiles.RelativePaths(file, false, warnings::add)
        .located(read)
        .spec()
        .at("/template/spec/containers/0/workingDir")
        .asText();
  }
}
