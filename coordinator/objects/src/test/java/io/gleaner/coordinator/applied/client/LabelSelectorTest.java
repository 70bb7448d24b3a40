package io.gleaner.coordinator.applied.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class LabelSelectorTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          app=shop                       | true
          app == shop                    | true
          app=sho                        | false
          app!=shop                      | false
          absent!=shop                   | true
          absent=                        | false
          x.io/tier in (a, b),app=shop   | true
          x.io/tier in (a, b),app=other  | false
          x.io/tier notin (a,b)          | false
          absent notin (a)               | true
          app,!absent                    | true
          !app                           | false
          """)
  void matchesLabels(String selector, boolean expected) {
    assertThat(LabelSelector.parse(selector).matches(Map.of("app", "shop", "x.io/tier", "b")))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"=shop", "app=shop,", "app in (a", "app shop"})
  void aMistakeNeverSelectsEverything(String selector) {
    assertThatThrownBy(() -> LabelSelector.parse(selector))
        .hasMessageContaining("Invalid label selector");
  }
}
