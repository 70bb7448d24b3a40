import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.JobSummary;
import io.gleaner.api.RunningWorker;
import java.time.Duration;
import java.time.LocalDate;
import java.util.stream.IntStream;

/**
 * A replica that PreviousReleaseFaultIT compiles against the jars of 0.7.0. It reads commands from
 * its standard input, and prints each of them again with its result or its exception.
 */
public class ReleasedService {
  public record Order(int id, LocalDate day, String note) {}

  private final GleanerClient gleaner = Gleaner.connect();
  private RunningWorker worker;

  void main() {
    for (String line; (line = IO.readln()) != null; ) {
      Object result;
      try {
        result = obey(line.split(" "));
      } catch (RuntimeException e) {
        result = e.getClass().getSimpleName() + ": " + e.getMessage();
      }
      IO.println(line + " -> " + result);
    }
  }

  private Object obey(String[] words) {
    return switch (words[0]) {
      case "submit" -> submit(words[1], Duration.ofDays(1));
      case "submit-briefly" -> submit(words[1], Duration.ZERO);
      case "find" -> gleaner.find(words[1]).map(job -> job.summary().state()).orElse(null);
      case "jobs" -> gleaner.jobs(words[1]).stream().map(JobSummary::name).sorted().toList();
      case "serve" -> serve(words[1]);
      case "state" -> worker.state().problem() + worker.state().standstills();
      default -> throw new IllegalArgumentException(words[0]);
    };
  }

  private String submit(String name, Duration keep) {
    var orders =
        IntStream.range(0, 5).mapToObj(id -> new Order(id, LocalDate.of(2026, 1, 1), "note"));
    return gleaner.job(name).jsonItems(orders.toList()).keepFor(keep).submit().created()
        ? "created"
        : "found";
  }

  private String serve(String pattern) {
    worker =
        gleaner
            .worker(pattern)
            .jsonHandler(Order.class, (context, order) -> "")
            .onEnd(end ->
                IO.println("onEnd " + end.name() + " " + end.state() + " " + end.succeeded()))
            .start();
    return "started";
  }
}
