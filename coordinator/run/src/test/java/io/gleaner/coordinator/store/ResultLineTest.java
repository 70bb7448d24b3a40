package io.gleaner.coordinator.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResultLineTest {
  private final Function<byte[], @Nullable ResultLine> fast = ResultLine.parserFor("u");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'index':12,'status':'done','uid':'u','number':345,'job':'j'}",
        "{'index':0,'status':'failed' ,'uid':'u','number':0,'job':'j'}",
        "{'index':2147483648,'status':'done','uid':'u','number':1,'job':'j'}"
      })
  void theFastParserAgreesWithTheGeneralOneOnAnyDamage(String text) {
    byte[] line = text.replace('\'', '"').getBytes(UTF_8);
    for (int at = 0; at <= line.length; at++) {
      assertAgreement(Arrays.copyOf(line, at));
    }
    for (int at = 0; at < line.length; at++) {
      for (byte other : "07 ,.-x\"".getBytes(UTF_8)) {
        byte[] damaged = line.clone();
        damaged[at] = other;
        assertAgreement(damaged);
      }
    }
  }

  private void assertAgreement(byte[] line) {
    assertThat(fast.apply(line)).as(new String(line, UTF_8)).isEqualTo(ResultLine.parse(line));
  }
}
