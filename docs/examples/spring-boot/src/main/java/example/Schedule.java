package example;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Submits the backfill and the nightly Job, on every replica, after its start and then every
 * minute. Only the first call for a name runs the query and creates a Job. The later calls make up
 * for a time at which a server or the whole service was down.
 */
@Component
class Schedule {
  private static final Logger LOG = LoggerFactory.getLogger(Schedule.class);

  private final GleanerClient gleaner;
  private final JdbcClient database;

  Schedule(GleanerClient gleaner, JdbcClient database) {
    this.gleaner = gleaner;
    this.database = database;
  }

  @Scheduled(fixedDelay = 1, timeUnit = MINUTES)
  void backfillLogins() {
    var ids = database.sql("SELECT id FROM customers WHERE login IS NULL").query(Long.class);
    report(gleaner.job("logins").items(ids::stream).submit());
  }

  @Scheduled(fixedDelay = 1, timeUnit = MINUTES)
  void addUpYesterday() {
    LocalDate day = LocalDate.now(ZoneOffset.UTC).minusDays(1);
    var days = database.sql("SELECT DISTINCT customer, day FROM orders WHERE day = ?").param(day).query(Totals.Day.class);
    report(gleaner.job("nightly-totals-" + day).jsonItems(days::stream).keepFor(Duration.ofDays(30)).submit());
  }

  private static void report(Job job) {
    if (job.created()) {
      LOG.info("Created the Job {}.", job.name());
    }
  }
}
