package example;

import io.gleaner.api.Gleaner;
import io.gleaner.api.Job;
import java.util.List;

public final class Total {
  public record Order(int quantity, int cents) {}

  public record Invoice(int cents) {}

  private Total() {}

  public static List<Invoice> of(List<Order> orders) {
    try (Job job =
        Gleaner.job()
            .jsonItems(orders)
            .jsonHandler(Order.class, (context, order) -> new Invoice(order.quantity() * order.cents()))
            .start()) {
      return job.resultsInOrder().map(result -> result.outputAs(Invoice.class)).toList();
    }
  }
}
