package io.gleaner.benchmark.crowd;

import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Makes calls on eight threads, as the requests of a service do. */
final class Callers {
  private static final int THREADS = 8;

  private Callers() {}

  /** Makes one call for each value, and returns when all have returned. */
  static <T> void forEach(List<T> values, Consumer<T> call) {
    try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
      values.stream()
          .map(value -> CompletableFuture.runAsync(() -> call.accept(value), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  /** Deletes the Jobs that match a pattern. */
  static void deleteAll(GleanerClient client, String pattern) {
    forEach(
        client.jobs(pattern).stream().map(JobSummary::name).toList(),
        name -> client.find(name).ifPresent(Job::delete));
  }
}
