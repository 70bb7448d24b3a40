package example;

import static java.math.RoundingMode.HALF_EVEN;
import static java.util.Objects.requireNonNullElse;

import io.gleaner.api.JsonHandler;
import io.gleaner.worker.handler.PermanentFailure;
import io.gleaner.worker.handler.WorkContext;
import java.math.BigDecimal;
import java.time.LocalDate;
import org.springframework.stereotype.Component;

/** Exports one of a customer's orders as a line of CSV, in the currency that was requested. */
@Component
class Export implements JsonHandler<Export.Order> {
  enum Currency { EUR, USD }

  /** The Job's parameters. */
  record Request(Currency currency) {}

  /** An item. Its coupon may be null. */
  record Order(long id, LocalDate day, long cents, String currency, String coupon) {}

  interface Lines {
    void save(String job, long order, String line);
  }

  private final Rates rates;
  private final Lines lines;

  Export(Rates rates, Lines lines) {
    this.rates = rates;
    this.lines = lines;
  }

  @Override
  public Object handle(WorkContext context, Order order) throws PermanentFailure {
    Currency wanted = context.parameters(Request.class).currency();
    BigDecimal rate = rates.into(wanted).get(order.currency());
    if (rate == null) {
      throw new PermanentFailure("There is no rate for " + order.currency() + ".");
    }
    BigDecimal amount = BigDecimal.valueOf(order.cents(), 2).multiply(rate).setScale(2, HALF_EVEN);
    String line = "%s,%s,%s,%s\n".formatted(order.id(), order.day(), amount, requireNonNullElse(order.coupon(), ""));
    lines.save(context.job(), order.id(), line);
    return null;
  }
}
