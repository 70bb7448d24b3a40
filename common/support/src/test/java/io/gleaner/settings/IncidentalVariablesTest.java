package io.gleaner.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class IncidentalVariablesTest {
  @Test
  void secretsAreToldFromParametersByTheirNames() {
    assertThat(
            List.of(
                "HF_TOKEN",
                "token",
                "PGPASSWORD",
                "AWS_ACCESS_KEY_ID",
                "OPENAI_API_KEY",
                "DB_PASS"))
        .allMatch(IncidentalVariables::isSecret);
    assertThat(List.of("MAX_TOKENS", "TOKEN_LIMIT", "SORT_KEY", "KEY", "SECOND_PASS", "SEED"))
        .noneMatch(IncidentalVariables::isSecret);
  }

  @Test
  void thePythonPackageHasTheSameTable() throws IOException {
    String source =
        Files.readString(Path.of("../../python/src/gleaner/_inspection/_incidental.py"));

    List<String> patterns =
        Pattern.compile("re\\.compile\\(((?:\\s*\"[^\"]*\")+)")
            .matcher(source)
            .results()
            .map(it -> it.group(1).lines().map(String::strip).collect(Collectors.joining()))
            .map(strings -> strings.replace("\"", ""))
            .toList();

    assertThat(patterns)
        .containsExactly(
            IncidentalVariables.OF_RUN.pattern(),
            IncidentalVariables.OF_MACHINE.pattern(),
            IncidentalVariables.OF_SECRET.pattern());
  }
}
