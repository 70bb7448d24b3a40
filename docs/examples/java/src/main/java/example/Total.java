package example;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import java.io.IOException;

public final class Total implements WorkHandler {
  public record Order(int quantity, int cents) {}

  public record Invoice(int cents) {}

  static final ObjectMapper JSON = new ObjectMapper();

  @Override
  public Bytes handle(WorkContext context, Bytes item) throws IOException {
    Order order = JSON.readValue(item.text(), Order.class);
    return Bytes.utf8(JSON.writeValueAsString(new Invoice(order.quantity() * order.cents())));
  }
}
