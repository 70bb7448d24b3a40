package example;

import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import io.gleaner.api.ServersUnavailableException;
import java.time.Duration;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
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
  private final JdbcClient database;

  ExportController(GleanerClient gleaner, JdbcClient database) {
    this.gleaner = gleaner;
    this.database = database;
  }

  @PutMapping
  ResponseEntity<JobSummary> request(@PathVariable long customer, @PathVariable long number) {
    var orders = database.sql("SELECT id FROM orders WHERE customer = ?").param(customer).query(Long.class);
    Job job = gleaner.job(name(customer, number)).items(orders::stream).keepFor(Duration.ofDays(7)).submit();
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
    return ResponseEntity.of(
        database.sql("SELECT content FROM export_files WHERE job = ?").param(name(customer, number)).query(String.class).optional());
  }

  @ExceptionHandler(ServersUnavailableException.class)
  @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
  void tryAgainLater() {}

  private Job find(long customer, long number) {
    return gleaner.find(name(customer, number)).orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND));
  }

  private static String name(long customer, long number) {
    return "export-" + customer + "-" + number;
  }
}
