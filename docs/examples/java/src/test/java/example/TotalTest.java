package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.gleaner.api.Gleaner;
import io.gleaner.api.Job;
import io.gleaner.api.Result;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import java.util.List;
import org.junit.jupiter.api.Test;

class TotalTest {
  public static final class Echo implements WorkHandler {
    @Override
    public Bytes handle(WorkContext context, Bytes item) {
      return item;
    }
  }

  @Test
  void recordsTravelToTheHandlerAndBackAsJson() {
    List<Total.Order> orders = List.of(new Total.Order(3, 250), new Total.Order(2, 40));

    assertEquals(List.of(new Total.Invoice(750), new Total.Invoice(80)), Total.of(orders));
  }

  @Test
  void aHandlerClassRunsInAnotherJvm() {
    try (Job job = Gleaner.job().items(List.of("a")).handler(Echo.class).parallelism(1).start()) {
      assertEquals(List.of("a"), job.results().map(Result::output).toList());
    }
  }
}
