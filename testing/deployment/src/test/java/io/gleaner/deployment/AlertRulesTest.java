package io.gleaner.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the shipped alerts with promtool. To test another rule, add a case or a file to {@code
 * src/test/alerts}.
 *
 * <p>It fails for a shipped alert that none of those files tests. It is skipped without promtool,
 * which the stage {@code unit} installs.
 */
@Timeout(120)
class AlertRulesTest {
  private static final Path TESTS = Path.of("src/test/alerts");
  private static final Path EXAMPLES = Path.of("../../docs/examples");

  @ParameterizedTest
  @MethodSource("files")
  void theRulesFireAsTheFileSays(Path file) throws IOException, InterruptedException {
    promtool("test", "rules", file.toString());
  }

  @Test
  void everyShippedAlertIsTested() throws IOException {
    List<String> tested = new ArrayList<>();
    for (Path file : files()) {
      tested.addAll(find("alertname: (\\w+)", file));
    }
    for (Path rules : filesIn(EXAMPLES)) {
      assertThat(find("- alert: (\\w+)", rules)).allMatch(tested::contains);
    }
    assertThat(tested).isNotEmpty();
  }

  @Test
  void theDashboardsQueriesAreValid(@TempDir Path folder) throws IOException, InterruptedException {
    JsonMapper json = new JsonMapper();
    ObjectNode file = json.createObjectNode();
    ArrayNode rules =
        file.putArray("groups").addObject().put("name", "dashboard").putArray("rules");
    for (String query :
        json.readTree(EXAMPLES.resolve("grafana.json").toFile()).findValuesAsText("expr")) {
      rules
          .addObject()
          .put("record", "query" + rules.size())
          .put("expr", query.replace("$__rate_interval", "1m"));
    }
    assertThat(rules).isNotEmpty();
    promtool(
        "check",
        "rules",
        Files.writeString(folder.resolve("rules.yaml"), file.toString()).toString());
  }

  static List<Path> files() throws IOException {
    return filesIn(TESTS);
  }

  private static List<Path> filesIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".yaml")).sorted().toList();
    }
  }

  private static List<String> find(String pattern, Path file) throws IOException {
    return Pattern.compile(pattern)
        .matcher(Files.readString(file))
        .results()
        .map(it -> it.group(1))
        .toList();
  }

  private static void promtool(String... arguments) throws IOException, InterruptedException {
    if (!Kustomize.onPath("promtool")) {
      Promised.missing("prometheus", "there is no promtool on the PATH");
    }
    ProcessBuilder builder = new ProcessBuilder("promtool").redirectErrorStream(true);
    builder.command().addAll(List.of(arguments));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
