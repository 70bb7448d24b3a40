package io.gleaner.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CallerEnvironmentTest {
  private static final Map<String, String> CHANGED =
      Map.of(
          "LC_ALL", "C.UTF-8",
          "GLEANER_SAVED_LC_ALL", "",
          "GLEANER_SAVED_JAVA_TOOL_OPTIONS", "=-Xmx8g -Dapp=1 -Djavax.net.ssl.trustStore='/a b'");

  @Test
  void aWorkersCommandsGetTheContainersVariablesOverTheCallers() {
    Map<String, String> variables = new HashMap<>(Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC"));

    CallerEnvironment.prepareForWorker(CHANGED, variables, /* javaHandler= */ false);
    assertThat(variables).containsEntry("JAVA_TOOL_OPTIONS", "").containsEntry("LC_ALL", "C.UTF-8");

    CallerEnvironment.restore(variables);
    assertThat(variables).isEqualTo(Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC"));
  }

  @Test
  void onlyPropertiesThatDescribeTheMachineAreKept() {
    assertThat(CallerEnvironment.machineProperties(CHANGED))
        .isEqualTo(Map.of("javax.net.ssl.trustStore", "/a b"));
  }
}
