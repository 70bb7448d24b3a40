package io.gleaner.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.redis.InstalledRedis;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs Jobs whose JSON items and results have values of {@code java.time}. */
@Timeout(120)
class JsonTimesIT {
  private static final ZonedDateTime NEW_YEAR =
      ZonedDateTime.of(2027, 1, 1, 0, 30, 0, 0, ZoneId.of("Europe/Berlin"));
  private static final List<Order> ORDERS = List.of(order(1), order(2));

  @TempDir private Path home;
  private final InstalledRedis redis = InstalledRedis.start();
  private final List<Order> handled = new CopyOnWriteArrayList<>();
  private final JsonHandler<Order> echo =
      (context, order) -> {
        handled.add(order);
        return order;
      };

  record Order(
      int id,
      ZonedDateTime zoned,
      OffsetDateTime offset,
      Instant instant,
      LocalDate day,
      Duration duration,
      Map<ZonedDateTime, Integer> byTime) {}

  record Formatted(@JsonFormat(pattern = "dd.MM.yyyy HH:mm VV") ZonedDateTime at) {}

  @AfterEach
  void stopRedis() {
    redis.close();
  }

  @Test
  void itemsAndResultsKeepTheirOffsetAndZoneAlsoAfterARefresh() {
    assertThat(run(job().jsonItems(ORDERS))).isEqualTo(ORDERS);
    assertThat(run(job().jsonItems(ORDERS.stream()))).isEqualTo(ORDERS);
    run(job().jsonItems(List.of(order(1), order(2), order(3))).refresh());
    run(job().jsonItems(Stream.of(order(1), order(2), order(3), order(4))).refresh());

    assertThat(handled).containsExactlyInAnyOrder(order(1), order(2), order(3), order(4));
  }

  @Test
  void theItemsOfAFillKeepTheirZone() throws InterruptedException {
    job().jsonItems(ORDERS.stream()).fill().close();
    job().jsonItems(ORDERS).fill().close();
    work();

    assertThat(handled).containsExactlyInAnyOrderElementsOf(ORDERS);
  }

  @Test
  void aJobThatAnEarlierReleaseStartedResumesAndIsRefreshed() throws IOException {
    List<Order> first = run(job().items(writtenByEarlierRelease()));
    assertThat(first.get(0).zoned().toOffsetDateTime()).isEqualTo(NEW_YEAR.toOffsetDateTime());

    assertThat(run(job().jsonItems(ORDERS))).isEqualTo(first);
    assertThat(run(job().jsonItems(ORDERS.stream()))).isEqualTo(first);
    run(job().jsonItems(List.of(order(1), order(2), order(3))).refresh());
    assertThat(handled).extracting(Order::id).containsExactlyInAnyOrder(1, 2, 3);
  }

  @Test
  void aJobThatAnEarlierReleaseFilledResumes() throws Exception {
    job().items(writtenByEarlierRelease()).fill().close();
    job().jsonItems(ORDERS).fill().close();
    job().jsonItems(ORDERS.stream()).fill().close();
    work();

    assertThat(handled).extracting(Order::id).containsExactlyInAnyOrder(1, 2);
  }

  @Test
  void thePatternOfAFieldStillApplies() throws IOException {
    String json = Json.SORTED.write(new Formatted(NEW_YEAR)).text();

    assertThat(json).isEqualTo("{\"at\":\"01.01.2027 00:30 Europe/Berlin\"}");
    assertThat(Json.SORTED.read(Bytes.utf8(json), Formatted.class))
        .isEqualTo(new Formatted(NEW_YEAR));
  }

  /**
   * Returns the texts that {@code jsonItems(ORDERS)} passed to {@code items} in 0.6.0, with
   * jackson-datatype-jsr310 on the class path.
   */
  private static List<String> writtenByEarlierRelease() throws IOException {
    try (InputStream in = JsonTimesIT.class.getResourceAsStream("orders-of-0.6.0.jsonl")) {
      return new String(in.readAllBytes(), UTF_8).lines().toList();
    }
  }

  private static Order order(int id) {
    return new Order(
        id,
        NEW_YEAR,
        NEW_YEAR.toOffsetDateTime(),
        NEW_YEAR.toInstant(),
        NEW_YEAR.toLocalDate(),
        Duration.ofSeconds(90),
        Map.of(NEW_YEAR, 1));
  }

  private List<Order> run(JobBuilder builder) {
    try (Job job = builder.jsonHandler(Order.class, echo).start()) {
      return job.resultsInOrder().map(result -> result.outputAs(Order.class)).toList();
    }
  }

  private void work() throws InterruptedException {
    try (RunningWorker worker =
        Gleaner.worker("orders")
            .servers(redis.uri(), redis.uri())
            .jsonHandler(Order.class, echo)
            .start()) {
      assertThat(worker.await()).isEqualTo(RunningWorker.Outcome.COMPLETE);
    }
  }

  private JobBuilder job() {
    return Gleaner.job("orders").servers(redis.uri(), redis.uri()).stateHome(home);
  }
}
