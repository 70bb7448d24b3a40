package io.gleaner.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.ledger.LedgerParameters.Order;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LedgerParametersTest {
  private static final InputRule INPUT =
      new InputRule(
          true, 4, true, "u1", 7, "a b c;", true, new MessageMark("log", 2), false, false);
  private static final Installation HERE = new Installation("ns", "id", "");
  private static final String STORED =
      """
      {"items":"csv","command":["echo","a\\"b\\n"],"stdin":false,"columns":true,"style":"--shell",\
      "handler":"stream","output":"{}.out","counts":false,"discardResults":true,\
      "order":{"by":"{1}","bySize":true,"columns":false},\
      "input":{"cleaned":true,"slots":4,"updated":true,"lineage":"u1","kept":7,"work":"a b c;",\
      "redo":true,"messageLog":"log","round":2},"installation":"ns/id/"}\
      """;

  @Test
  void writesTheBytesOfEarlierReleases() {
    LedgerParameters all =
        LedgerParameters.ofItems("csv")
            .withCommand(List.of("echo", "a\"b\n"), false, true)
            .withStyle("--shell")
            .withHandler("stream")
            .withOutput("{}.out")
            .withCounts(false)
            .withoutResults()
            .withOrder(new Order("{1}", true, false))
            .withInput(INPUT)
            .withInstallation(HERE);

    assertThat(all.text()).isEqualTo(STORED);
  }

  @Test
  void leavesOutWhatEarlierReleasesLeftOut() {
    InputRule plain =
        new InputRule(true, 0, false, "", 0, "", false, MessageMark.NONE, false, false);

    assertThat(LedgerParameters.ofItems("lines").withInput(INPUT).withInput(plain).text())
        .isEqualTo(
            "{\"items\":\"lines\",\"input\":{\"cleaned\":true,\"slots\":0,\"updated\":false}}");
  }

  @Test
  void readsEveryMember() {
    LedgerParameters read = LedgerParameters.parse(STORED);

    assertThat(read.itemFormat()).isEqualTo("csv");
    assertThat(read.hasCommand()).isTrue();
    assertThat(read.hasHandler()).isTrue();
    assertThat(read.discardsResults()).isTrue();
    assertThat(read.order()).contains(new Order("{1}", true, false));
    assertThat(read.input()).isEqualTo(INPUT);
    assertThat(read.installation()).contains(HERE);
    assertThat(read.identity()).containsEntry("stdin", "false").doesNotContainKey("installation");
    assertThat(read.text()).isEqualTo(STORED);
  }

  @Test
  void unknownMembersSurviveEditsAndAreNotMistakenForKnownOnes() {
    String later = "\"later\":{\"a\":[1.50,{}],\"handler\":\"}\",\"discardResults\":true}";
    LedgerParameters edited =
        LedgerParameters.parse(
                "{\"items\":\"lines\",\"installation\":\"x//\",%s,\"order\":{\"new\":null}}"
                    .formatted(later))
            .withOrder(new Order("{}", false, false))
            .withInstallation(HERE);

    assertThat(edited.text())
        .isEqualTo(
            "{\"items\":\"lines\",%s,\"order\":{\"new\":null,\"by\":\"{}\",\"bySize\":false,\"columns\":false},\"installation\":\"ns/id/\"}",
            later);
    assertThat(edited.hasHandler()).isFalse();
    assertThat(edited.discardsResults()).isFalse();
  }

  @Test
  void anyTextSurvivesStoring() {
    String alphabet = "\"\\/{}[],: u0\n\t\b\1é";
    Random random = new Random(1);
    for (int run = 0; run < 2_000; run++) {
      StringBuilder text = new StringBuilder();
      random
          .ints(random.nextInt(9), 0, alphabet.length())
          .forEach(i -> text.append(alphabet.charAt(i)));
      Order order = new Order(text.toString(), true, false);
      String stored =
          LedgerParameters.ofItems("lines")
              .withCommand(List.of(order.by(), order.by()), true, false)
              .withOrder(order)
              .text();

      assertThat(LedgerParameters.parse(stored).order()).as(stored).contains(order);
      assertThat(LedgerParameters.parse(stored).text()).isEqualTo(stored);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "p", "[1]", "{}"})
  void aTextThatIsNoObjectHasNoMembers(String text) {
    assertThat(LedgerParameters.parse(text).identity()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{a:1}", "{\"a\"}", "{\"a\":\"}", "{\"a\":{}", "{\"a\":1", "{\"\\u1\":1}"})
  void aDamagedObjectIsAnError(String text) {
    assertThatThrownBy(() -> LedgerParameters.parse(text)).hasMessageContaining("damaged");
  }

  @Test
  void aLongCommandKeepsItsBytes() {
    String stored =
        LedgerParameters.ofItems("lines")
            .withCommand(List.of("é".repeat(100_000)), true, false)
            .withOutput("x".repeat(50_000))
            .withInput(INPUT)
            .text();

    assertThat(LedgerParameters.parse(stored).text()).isEqualTo(stored);
    assertThat(LedgerParameters.parse(stored).input()).isEqualTo(INPUT);
  }
}
