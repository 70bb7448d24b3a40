package io.gleaner.coordinator.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StampJournalTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "a",
        "a/b.txt",
        "/a/b",
        "/",
        "",
        ".",
        "./a",
        "a/../b",
        "a//b",
        "a/",
        ".hidden/a",
        "a/ü?"
      })
  void aNameHasTheFingerprintOfItsPath(String text) {
    Bytes name = Bytes.utf8(text);

    assertThat(StampJournal.fingerprint(name))
        .isEqualTo(StampJournal.fingerprint(RawPath.of(name)));
  }
}
