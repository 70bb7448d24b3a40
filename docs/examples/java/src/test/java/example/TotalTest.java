package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.api.Gleaner;
import io.gleaner.api.Job;
import io.gleaner.api.Result;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TotalTest {
  @Test
  void recordsTravelToTheWorkersAndBackAsJson() throws IOException {
    List<Total.Order> orders = List.of(new Total.Order(3, 250), new Total.Order(2, 40));

    List<Total.Invoice> invoices = new ArrayList<>();
    Stream<JsonNode> items = orders.stream().map(Total.JSON::valueToTree);
    try (Job job = Gleaner.job().items(items).handler(Total.class).start()) {
      for (Result result : job.resultsInOrder().toList()) {
        if (!result.succeeded()) {
          throw new IllegalStateException(result.toString());
        }
        invoices.add(Total.JSON.readValue(result.output(), Total.Invoice.class));
      }
    }

    assertEquals(List.of(new Total.Invoice(750), new Total.Invoice(80)), invoices);
  }

  @Test
  void theHandlerCanBeCalledWithoutAServer() throws IOException {
    Bytes invoice = new Total().handle(null, Bytes.utf8("{\"quantity\":3,\"cents\":250}"));
    assertEquals("{\"cents\":750}", invoice.text());
  }
}
