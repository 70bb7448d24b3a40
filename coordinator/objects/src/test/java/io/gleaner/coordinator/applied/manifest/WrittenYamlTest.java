package io.gleaner.coordinator.applied.manifest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code get -o yaml} prints must mean the same when it is applied again. */
class WrittenYamlTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "yes",
        "n",
        "off",
        "null",
        "~",
        "7",
        "4.0",
        "1e3",
        "0e12345",
        "0777",
        "1_000",
        "12:30",
        "2026-03-02",
        ".inf",
        "<<"
      })
  void aStringThatLooksLikeAnotherTypeIsQuoted(String text) {
    ObjectNode object = JsonNodeFactory.instance.objectNode().put("value", text);

    assertThat(YamlDocuments.write(object)).isEqualTo("value: '%s'\n", text);
  }

  @Test
  void otherValuesAreNotQuotedAndFieldsAreSorted() {
    ObjectNode object = JsonNodeFactory.instance.objectNode().put("d", 1.5).put("c", 4.0);
    object.putObject("b").put("z", true).put("x", 1L << 40).putArray("empty");
    object.putNull("a");

    assertThat(YamlDocuments.write(object))
        .isEqualTo("a: null\nb:\n  empty: []\n  x: 1099511627776\n  z: true\nc: 4.0\nd: 1.5\n");
  }

  @Test
  void anyTextIsReadBackUnchanged() {
    String alphabet = "a1 \n\r\t\0\33:#-'\"\\{*!é\u0085\u2028\ufeff";
    Random random = new Random(1);
    for (int run = 0; run < 2_000; run++) {
      StringBuilder text = new StringBuilder();
      random
          .ints(random.nextInt(7), 0, alphabet.length())
          .forEach(i -> text.append(alphabet.charAt(i)));
      ObjectNode object = JsonNodeFactory.instance.objectNode().put("k" + text, text.toString());
      String yaml = YamlDocuments.write(object);

      assertThat(YamlDocuments.read(yaml.getBytes(UTF_8), new Findings("written")))
          .as(yaml)
          .<JsonNode>map(ManifestField::json)
          .containsExactly(object);
    }
  }
}
