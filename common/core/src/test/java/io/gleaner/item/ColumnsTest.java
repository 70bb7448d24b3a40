package io.gleaner.item;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ColumnsTest {
  @Test
  void anItemIsReadAsItWasWritten() {
    Columns row =
        new Columns(
            List.of("name", "a \"quoted\" one"),
            List.of(Bytes.utf8("é\n\t😀"), Bytes.latin1("caf\u00e9\u00ff/x")));

    assertThat(row.item().text())
        .isEqualTo("{\"name\":\"é\\n\\t😀\",\"a \\\"quoted\\\" one\":\"caf\\udce9\\udcff/x\"}");
    assertThat(Columns.of(row.item())).isEqualTo(row);
  }

  @Test
  void aCombinationHasNoNames() {
    Columns pair = new Columns(List.of(), List.of(Bytes.utf8("a"), Bytes.EMPTY));

    assertThat(pair.item().text()).isEqualTo("[\"a\",\"\"]");
    assertThat(Columns.of(pair.item())).isEqualTo(pair);
  }

  @Test
  void whatIsNoStringIsGivenAsItsJson() {
    assertThat(Columns.of(Bytes.utf8("{\"n\":1.50,\"l\":[1,{\"a\":null}],\"b\":true}")))
        .isEqualTo(
            new Columns(
                List.of("n", "l", "b"),
                List.of(Bytes.utf8("1.50"), Bytes.utf8("[1,{\"a\":null}]"), Bytes.utf8("true"))));
    assertThat(Columns.of(Bytes.utf8("[null, NaN, -Infinity]\n")).values())
        .containsExactly(Bytes.EMPTY, Bytes.utf8("NaN"), Bytes.utf8("-Infinity"));
  }

  @Test
  void nestedAndVeryLongNumbersKeepTheirText() {
    String nested = "{\"a\":[1.000000000000000001,1e400,-0,NaN]}";
    String digits = "7".repeat(5000);

    assertThat(Columns.of(Bytes.utf8("[%s,%s,[%2$s]]".formatted(nested, digits))).values())
        .map(Bytes::text)
        .containsExactly(nested, digits, "[" + digits + "]");
  }

  @Test
  void anyOtherItemIsItsOwnColumn() {
    for (String item :
        List.of("", "a b", "\"text\"", "[1,", "12", "[1] one.txt", "[1] 2", "{} x")) {
      assertThat(Columns.of(Bytes.utf8(item)))
          .isEqualTo(new Columns(List.of(), List.of(Bytes.utf8(item))));
    }
  }
}
