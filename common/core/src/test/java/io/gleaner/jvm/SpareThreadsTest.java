package io.gleaner.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SpareThreadsTest {
  private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

  @Test
  void aThreadInheritsNothingFromTheRequestThatHappensToStartIt() {
    CompletableFuture<String> seen = new CompletableFuture<>();
    TENANT.set("acme");
    try (SpareThreads threads = new SpareThreads()) {
      assertThat(threads.run("test", null, () -> seen.complete(TENANT.get()))).isTrue();

      assertThat(seen.join()).isNull();
    } finally {
      TENANT.remove();
    }
  }
}
