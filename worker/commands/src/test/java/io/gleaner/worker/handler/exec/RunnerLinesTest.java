package io.gleaner.worker.handler.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.Assignment;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunnerLinesTest {
  private static final String REPLY =
      "{\"index\":12,\"ok\":true,\"resultBase64\":\"%s\",\"ahead\":true}";

  @Test
  void aRequestHasTheIndexAndTheItem() {
    byte[] lines = RunnerLines.request(item(0, ""), List.of(item(Integer.MAX_VALUE, "\"\n")));

    assertThat(Bytes.wrap(lines).text())
        .isEqualTo(
            "{\"index\":0,\"itemBase64\":\"\"}\n{\"index\":2147483647,\"itemBase64\":\"Igo=\"}\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "YQ==", "YWI=", "+/+/"})
  void theUsualReplyMeansWhatTheJsonParserMakesOfIt(String result) {
    String line = REPLY.formatted(result);

    assertThat(RunnerLines.success(Bytes.utf8(line).array(), 12))
        .isEqualTo(StreamLines.answer(Bytes.utf8(" " + line).array(), item(12, "")));
  }

  @Test
  void aReplyThatIsDamagedOrAboutAnotherItemIsNotRecognized() {
    byte[] line = Bytes.utf8(REPLY.formatted("YWJj")).array();

    assertThat(List.of(1L, 13L, 120L)).allMatch(index -> RunnerLines.success(line, index) == null);
    assertThat(RunnerLines.success(new byte[0], 12)).isNull();
    for (int at = 0; at < line.length; at++) {
      byte[] damaged = line.clone();
      damaged[at] = '\\';
      assertThat(RunnerLines.success(damaged, 12)).as("byte %s", at).isNull();
    }
  }

  private static Assignment item(long index, String text) {
    return new Assignment("job", index, 1, 1, 1, Bytes.utf8(text), List::of);
  }
}
