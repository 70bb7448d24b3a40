package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.item.Bytes;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The parameters and items of a submitted Job, and what a second submission must have in common.
 */
class SubmittedInputIT extends ClientFixture {
  private static final Order ORDER = new Order("ada@example.org", new BigDecimal("19.90"));

  record Order(String customer, BigDecimal limit) {}

  record NewerOrder(@Nullable String format, BigDecimal limit, String customer) {}

  @ParameterizedTest
  @ValueSource(ints = {2, LARGE})
  void everyReplicaReadsTheParametersButNoListHasThem(int size) throws Exception {
    Set<Order> seen = ConcurrentHashMap.newKeySet();
    CompletableFuture<Order> atEnd = new CompletableFuture<>();
    Job job = client.job(name).parameters(ORDER).items(ids(size)).submit();
    worker(replica())
        .handler((context, item) -> {
          seen.add(context.parameters(Order.class));
          return null;
        })
        .onEnd(end -> atEnd.complete(end.parameters(Order.class)))
        .start();

    assertThat(job.await().succeeded()).isEqualTo(size);
    assertThat(seen).containsExactly(ORDER);
    assertThat(atEnd.get()).isEqualTo(ORDER);
    Job found = replica().find(name).orElseThrow();
    assertThat(found.parameters(Order.class)).isEqualTo(ORDER);
    assertThat(new JsonMapper().writeValueAsString(found.summary())).doesNotContain("ada");
    assertThatThrownBy(() -> client.jobs(name).getFirst().parameters(Order.class))
        .hasMessageContaining("find(");
  }

  @Test
  void aJobWithoutParametersSaysSo() {
    Job job = client.job(name).items(ids(1)).submit();

    assertThatThrownBy(() -> job.parameters(Order.class))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("has no parameters");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, LARGE})
  void aCollectionMustHaveTheItemsOfTheExistingJobInAnyOrder(int size) {
    List<String> ids = ids(size);
    List<String> other = Stream.concat(ids.stream().skip(1), Stream.of("1")).toList();
    client.job(name).items(ids::stream).submit();

    assertThat(client.job(name).items(ids.reversed()).submit().created()).isFalse();
    assertThat(client.job(name).items(other::stream).submit().created()).isFalse();
    assertThatThrownBy(() -> client.job(name).items(other).submit())
        .isExactlyInstanceOf(JobException.class)
        .hasMessageContainingAll("other items", "items(list::stream)");
  }

  @Test
  void jsonIsComparedAsTrees() {
    NewerOrder same = new NewerOrder(null, new BigDecimal("19.9"), ORDER.customer());
    NewerOrder other = new NewerOrder("pdf", ORDER.limit(), ORDER.customer());
    Map<String, Object> asMap = new LinkedHashMap<>();
    asMap.put("limit", 19.9);
    asMap.put("customer", ORDER.customer());
    client.job(name).parameters(ORDER).jsonItems(List.of(ORDER, 1)).submit();

    Job again = client.job(name).parameters(same).jsonItems(List.of(1, asMap)).submit();

    assertThat(again.created()).isFalse();
    assertThatThrownBy(
            () -> client.job(name).parameters(same).jsonItems(List.of(other, 1)).submit())
        .hasMessageContaining("other items");
    assertThatThrownBy(() -> client.job(name).parameters(other).items(Stream.of()).submit())
        .hasMessageContaining("other parameters")
        .hasMessageNotContaining("ada");
    assertThatThrownBy(() -> client.job(name).items(Stream.of()).submit())
        .hasMessageContaining("other parameters");
  }

  record Formats(Set<String> names) {}

  @Test
  void theOrderOfASetInTheParametersDoesNotMatter() {
    var names = new LinkedHashSet<>(List.of("csv", "pdf"));
    client.job(name).parameters(new Formats(names)).items(ids(1)).submit();

    Job again = client.job(name).parameters(new Formats(names.reversed())).items(ids(1)).submit();

    assertThat(again.created()).isFalse();
  }

  @Test
  void aResultThatNobodyKeepsIsNotConverted() throws InterruptedException {
    worker(client).jsonHandler(Integer.class, (context, id) -> Optional.of(id)).start();

    Job job = client.job(name).jsonItems(List.of(1, 2)).maxAttempts(1).submit();

    assertThat(job.await().state()).isEqualTo(JobSummary.State.COMPLETE);
  }

  @Test
  void aClientRefusesAWorkerWhosePatternOverlapsThatOfARunningOne() {
    RunningWorker first = client.worker("export-*").handler(recording).start();
    client.worker("exports").handler(recording).start();

    for (String pattern : List.of("export-pdf-*", "export-*", "export-1", "e*", "*", "exports")) {
      assertThatThrownBy(() -> client.worker(pattern).handler(recording).start())
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContainingAll(pattern, "overlap");
    }
    first.close();

    assertThat(client.worker("export-pdf-*").handler(recording).start().state().phase())
        .isNotEqualTo(WorkerState.Phase.STOPPED);
  }

  @Test
  void theFakesOfAUnitTestGiveWhatTheyAreTold() {
    FakeContext context = new FakeContext("export-1").withParameters(ORDER).withAttempt(2);
    context.more(Bytes.utf8("found"));
    JobSummary end = new FakeSummary("export-1").withSucceeded(3).withFailed(1).build();

    assertThat(context.parameters(Order.class)).isEqualTo(ORDER);
    assertThat(context.attempt()).isEqualTo(2);
    assertThat(context.addedItems()).containsExactly(Bytes.utf8("found"));
    assertThat(end).hasToString("job export-1: FAILED (FailedItems), 3 succeeded, 1 failed");
    assertThatThrownBy(() -> end.parameters(Order.class)).hasMessageContaining("no parameters");
  }

  @Test
  void aMissingFileIsAJobException(@TempDir Path folder) {
    assertThatThrownBy(() -> client.job(name).itemsFromCsv(folder.resolve("missing.csv")).submit())
        .isInstanceOf(JobException.class)
        .hasMessageContaining("missing.csv");
  }
}
