package io.gleaner.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EngineCallTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "docker run x",
        "sudo /usr/bin/podman container run x",
        "cat {} | A=1 docker run -i x",
        "sh -c docker run x"
      })
  void findsACallInACommandOrAScript(String line) {
    assertThat(EngineCall.in(List.of(Bytes.utf8(line))).orElseThrow().notice())
        .contains("--container");
  }

  @ParameterizedTest
  @ValueSource(strings = {"echo docker run x", "docker pull run", "mydocker run x"})
  void ignoresOtherUsesOfTheWords(String line) {
    assertThat(EngineCall.in(List.of(Bytes.utf8(line)))).isEmpty();
  }
}
