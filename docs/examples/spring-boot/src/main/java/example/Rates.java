package example;

import java.math.BigDecimal;
import java.util.Map;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.service.annotation.GetExchange;

/** The HTTP service that has the exchange rates. Spring implements this interface. */
interface Rates {
  /** Returns what one unit of each currency is worth in the given one. */
  @GetExchange("/{currency}.json")
  Map<String, BigDecimal> into(@PathVariable Export.Currency currency);
}
