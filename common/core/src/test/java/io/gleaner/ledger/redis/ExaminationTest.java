package io.gleaner.ledger.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.failure.Finding;
import io.gleaner.ledger.WriteConditions;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExaminationTest {
  @Test
  void clocksThatDifferAreTold() {
    assertThat(Examination.clock(-10)).isEmpty();
    assertThat(Examination.clock(42))
        .singleElement()
        .matches(Finding::harmless)
        .extracting(Finding::what)
        .asString()
        .contains("42 s ahead of");
  }

  @Test
  void aFileThatCannotBeWrittenIsTold() {
    assertThat(Examination.disk(WriteConditions.HEALTHY)).isEmpty();
    assertThat(Examination.disk(new WriteConditions(false, 0, 0, "it cannot write", 0, 0, 0)))
        .singleElement()
        .extracting(Finding::remedy)
        .asString()
        .contains("free some space");
  }

  @Test
  void memoryIsAProblemOnlyWhenItIsFull() {
    assertThat(memory("500")).isEmpty();
    assertThat(memory("920")).extracting(Finding::harmless).containsExactly(true);
    assertThat(memory("1001")).extracting(Finding::harmless).containsExactly(false);
  }

  @Test
  void missingReplicasAreAProblem() {
    try (InstalledRedis redis = InstalledRedis.start()) {
      assertThat(examine(redis.uri() + "?durability=replicas:1"))
          .singleElement()
          .matches(finding -> !finding.harmless())
          .asString()
          .contains("no replica in sync", "another durability");
      redis.tell("CONFIG SET min-replicas-to-write 1");
      assertThat(examine(redis.uri().toString()))
          .singleElement()
          .asString()
          .contains("CONFIG SET min-replicas-to-write 0");
    }
  }

  private static List<Finding> examine(String uri) {
    return RedisLedgers.examine(URI.create(uri), InstantSource.system());
  }

  private static List<Finding> memory(String used) {
    return Examination.memory(state(Map.of("maxmemory", "1000", "used_memory", used)));
  }

  private static WriteConditions state(Map<String, String> info) {
    return ServerStates.of(info, DurabilityPolicy.DEFAULT, 0, "");
  }
}
