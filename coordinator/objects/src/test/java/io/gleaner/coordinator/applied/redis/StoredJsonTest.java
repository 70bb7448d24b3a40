package io.gleaner.coordinator.applied.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import org.junit.jupiter.api.Test;

class StoredJsonTest {
  @Test
  void whatANewerVersionHasStoredIsRefusedWithWhatToDo() {
    String newer = "{\"kind\":\"KIND_OF_THE_FUTURE\",\"name\":\"hello\"}";
    assertThatThrownBy(() -> StoredJson.read(newer, ObjectKey.class))
        .isInstanceOfSatisfying(
            GleanerException.class,
            refused -> assertThat(refused.kind()).isEqualTo(ErrorKind.CONFIGURATION))
        .hasMessageContaining("a newer version of Gleaner")
        .hasMessageContaining("Upgrade Gleaner");
  }
}
