package io.gleaner.coordinator.applied.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.coordinator.applied.objects.Json;
import io.gleaner.failure.GleanerException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class JsonPathTemplateTest {
  private static final JsonNode LIST =
      Json.of(
          """
          {"kind": "List", "items": [
            {"name": "a", "n": 9, "labels": {"x.io/y": "z"}},
            {"name": "b", "n": 10},
            {"name": "c"}]}
          """);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      textBlock =
          """
          kind: {.kind}!                        | kind: List!
          {.missing.field}                      | ^^
          {.items[*].name}                      | a b c
          {.items..name}                        | a b c
          {.items[-1].name}                     | c
          {.items[-1:].name}                    | c
          {.items[0:2].name}                    | a b
          {.items[0].labels}                    | {"x.io/y":"z"}
          {.items[0].labels.x\\.io/y}           | z
          {.items[0].labels['x.io/y']}          | z
          {.items[?(@.name=="b")].n}            | 10
          {.items[?(@.n > 9)].name}             | b
          {.items[?(@.n)].name}                 | a b
          {range .items[*]}{.name}{","}{end}.   | a,b,c,.
          {range .items[:2]}{$.kind}{end}       | ListList
          """)
  void selectsValues(String template, String expected) {
    assertThat(JsonPathTemplate.parse(template).render(LIST)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {.kind                | never closed
          {end}                 | without a {range}
          {.items[0,1]}         | unsupported JSONPath
          {.items[3]}           | index 3 is out of bounds
          """)
  void explainsMistakes(String template, String message) {
    assertThatThrownBy(() -> JsonPathTemplate.parse(template).render(LIST))
        .isInstanceOf(GleanerException.class)
        .hasMessageContaining(message);
  }

  @Test
  void aWaitContinuesWhileTheListIsTooShort() {
    assertThat(WaitCondition.parse("jsonpath={.items[3].name}=d").isMet(LIST)).isFalse();
    assertThat(WaitCondition.parse("jsonpath={.items[2].name}=c").isMet(LIST)).isTrue();
  }
}
