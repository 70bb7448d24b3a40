package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.api.FakeContext;
import io.gleaner.worker.handler.PermanentFailure;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the handler alone, without Spring or a server. */
class ExportTest {
  private static final LocalDate DAY = LocalDate.of(2026, 3, 1);

  private final List<String> lines = new ArrayList<>();
  private final Rates rates = currency -> currency == Export.Currency.USD ? Map.of("EUR", new BigDecimal("1.25")) : Map.of();
  private final Export export = new Export(rates, (job, order, line) -> lines.add(line));
  private final FakeContext inDollars = new FakeContext("export-17-1").withParameters(new Export.Request(Export.Currency.USD));

  @Test
  void anOrderIsWrittenInTheRequestedCurrency() throws PermanentFailure {
    export.handle(inDollars, new Export.Order(1, DAY, 1999, "EUR", "WELCOME"));
    export.handle(inDollars, new Export.Order(2, DAY, 400, "EUR", null));

    assertThat(lines).containsExactly("1,2026-03-01,24.99,WELCOME\n", "2,2026-03-01,5.00,\n");
  }

  @Test
  void anOrderWithoutARateIsNotAttemptedAgain() {
    assertThatThrownBy(() -> export.handle(inDollars, new Export.Order(1, DAY, 1999, "CHF", null)))
        .isInstanceOf(PermanentFailure.class);
    assertThat(lines).isEmpty();
  }
}
