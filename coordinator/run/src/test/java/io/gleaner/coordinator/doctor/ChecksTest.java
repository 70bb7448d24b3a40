package io.gleaner.coordinator.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.failure.Finding;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ChecksTest {
  @Test
  void aCheckThatIgnoresInterruptsIsLeftBehind() {
    CompletableFuture<List<Finding>> answer = new CompletableFuture<>();
    assertThat(Checks.within(Duration.ofMillis(10), answer::join))
        .singleElement()
        .asString()
        .contains("did not end");
    answer.complete(List.of());
  }

  @Test
  void theErrorOfACheckReachesTheCaller() {
    GleanerException refusal = GleanerException.configuration("refused");
    assertThatThrownBy(() ->
            Checks.within(
                Duration.ofMinutes(1),
                () -> {
                  throw refusal;
                }))
        .isSameAs(refusal);
  }
}
