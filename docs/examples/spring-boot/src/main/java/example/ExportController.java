package example;

import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobException;
import io.gleaner.api.JobSummary;
import io.gleaner.api.ServersUnavailableException;
import java.time.Duration;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Any replica answers these requests. The caller numbers its exports, so it can repeat a request. */
@RestController
@RequestMapping("/customers/{customer}/exports/{number}")
class ExportController {
  record Status(JobSummary job, List<Failure> failures) {}

  record Failure(String order, String error) {}

  private final GleanerClient gleaner;
  private final Orders orders;
  private final ExportFiles files;

  ExportController(GleanerClient gleaner, Orders orders, ExportFiles files) {
    this.gleaner = gleaner;
    this.orders = orders;
    this.files = files;
  }

  @PutMapping
  ResponseEntity<JobSummary> request(
      @PathVariable long customer, @PathVariable long number, @RequestParam(defaultValue = "EUR") Export.Currency currency) {
    // Items start at once, and no rollback takes them back. So this transaction commits before the Job is submitted.
    orders.close(customer);
    Job job = gleaner.job(name(customer, number))
        .parameters(new Export.Request(currency))
        .jsonItems(() -> orders.closed(customer))
        .deadline(Duration.ofHours(6))
        .keepFor(Duration.ofDays(7))
        .submit();
    return ResponseEntity.status(job.created() ? HttpStatus.CREATED : HttpStatus.OK).body(job.summary());
  }

  @GetMapping
  Status status(@PathVariable long customer, @PathVariable long number) {
    Job job = find(customer, number);
    return new Status(job.summary(), job.failures().limit(20).map(it -> new Failure(it.item(), it.error())).toList());
  }

  @PostMapping("/retry")
  void retry(@PathVariable long customer, @PathVariable long number) {
    find(customer, number).retry();
  }

  @GetMapping(path = "/file", produces = "text/csv")
  ResponseEntity<String> file(@PathVariable long customer, @PathVariable long number) {
    return ResponseEntity.of(files.find(name(customer, number)));
  }

  @ExceptionHandler(ServersUnavailableException.class)
  @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
  void tryAgainLater() {}

  /** For example, the number belongs to an export in another currency. */
  @ExceptionHandler(JobException.class)
  @ResponseStatus(HttpStatus.CONFLICT)
  String conflict(JobException refusal) {
    return refusal.getMessage();
  }

  private Job find(long customer, long number) {
    return gleaner.find(name(customer, number)).orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND));
  }

  private static String name(long customer, long number) {
    return "export-" + customer + "-" + number;
  }
}
