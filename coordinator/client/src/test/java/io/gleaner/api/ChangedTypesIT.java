package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** Replicas whose versions of a record differ, as they do during a deployment. */
class ChangedTypesIT extends ClientFixture {
  record Old(long orderId) {}

  record New(long orderId, @Nullable String redact) {}

  @Test
  void anOldReplicaRunsWhatItUnderstandsAndLeavesTheRestToANewOne() throws InterruptedException {
    List<Object> seen = new CopyOnWriteArrayList<>();
    CompletableFuture<String> refusal = new CompletableFuture<>();
    RunningWorker old =
        worker(replica())
            .jsonHandler(Old.class, (context, item) -> seen.add(item))
            .onNotice(notice -> {
              if (notice.contains("cannot be read")) {
                refusal.complete(notice);
              }
            })
            .start();
    Job job = client.job(name).jsonItems(List.of(new New(1, null), new New(2, "iban"))).submit();
    await(() -> refusal.isDone() && job.summary().succeeded() == 1);
    old.close();

    worker(client).jsonHandler(New.class, (context, item) -> seen.add(item)).start();

    assertThat(job.await().state()).isEqualTo(JobSummary.State.COMPLETE);
    assertThat(seen).containsExactly(new Old(1), new New(2, "iban"));
    assertThat(refusal.join()).contains("the member redact is unknown");
  }

  @Test
  void anItemThatNobodyCanReadUsesItsAttemptsAndIsNoOutage() throws InterruptedException {
    worker(client)
        .waitOn(IOException.class)
        .jsonHandler(Old.class, (context, item) -> null)
        .start();

    Job job = twoQuickAttempts().items(List.of("{\"orderId\":1.5}")).submit();

    assertThat(job.await().failed()).isOne();
    Result failure = job.failures().toList().getFirst();
    assertThat(failure.attempt()).isEqualTo(2);
    assertThat(failure.error()).contains("the member orderId is not a valid long");
  }

  @Test
  void parametersThatDoNotFitFailTheAttemptAndPostponeTheEnd() throws InterruptedException {
    New parameters = new New(1, "secret");
    CompletableFuture<Boolean> called = new CompletableFuture<>();
    RunningWorker old =
        worker(replica())
            .handler((context, item) -> {
              context.parameters(Old.class);
              return null;
            })
            .onEnd(end -> {
              called.complete(true);
              end.parameters(Old.class);
            })
            .start();
    Job job = twoQuickAttempts().parameters(parameters).items(ids(1)).submit();
    await(() -> called.isDone() && stored(name).submission().orElseThrow().end().failures() > 0);
    old.close();

    Result failure = job.failures().toList().getFirst();
    assertThat(List.of(failure.error(), failure.errorOutput(), stored(name).toString()))
        .allSatisfy(it -> assertThat(it).contains("the member redact").doesNotContain("secret"));
    CompletableFuture<New> atEnd = new CompletableFuture<>();
    worker(client).onEnd(end -> atEnd.complete(end.parameters(New.class))).start();
    await(atEnd::isDone);
    assertThat(atEnd).isCompletedWithValue(parameters);
  }

  @Test
  void aClientUsesItsConversionForItemsAndParameters() throws InterruptedException {
    JsonMapper mapper =
        JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();
    GleanerClient own =
        replica(Gleaner.connect(broker(), redis.uri(), Jackson3Conversion.of(mapper)));
    List<Old> seen = new CopyOnWriteArrayList<>();
    worker(own)
        .jsonHandler(
            Old.class, (context, item) -> seen.addAll(List.of(item, context.parameters(Old.class))))
        .onEnd(end -> seen.add(end.parameters(Old.class)))
        .start();

    Job job = own.job(name).parameters(new Old(2)).jsonItems(() -> Stream.of(new Old(1))).submit();

    await(() -> seen.size() == 3);
    assertThat(seen).containsExactly(new Old(1), new Old(2), new Old(2));
    assertThat(job.await().parameters(Old.class)).isEqualTo(job.parameters(Old.class));
    assertThatThrownBy(() -> client.find(name).orElseThrow().parameters(New.class))
        .hasMessageContaining("orderId");
  }

  private SubmissionBuilder twoQuickAttempts() {
    return client.job(name).maxAttempts(2).retryDelay(Duration.ofMillis(10));
  }
}
