package io.gleaner.coordinator.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DamagedEarlierResultsTest {

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{'uid':'u','count':'x'}", "{'uid':'u','standing':'%'}"})
  void theErrorNamesTheFile(String json) throws IOException {
    Path file = Files.writeString(folder.resolve("earlier"), json.replace('\'', '"'));

    assertThatThrownBy(() -> EarlierResults.read(file, "u"))
        .isInstanceOf(GleanerException.class)
        .hasMessageContainingAll(file.toString(), "damaged");
  }
}
