package io.gleaner.coordinator.cli.context;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FullScreenTest {
  /** Up, Ctrl-Right, F5, the keypad's 3, Alt-S, Alt-Up. */
  @ParameterizedTest
  @ValueSource(strings = {"[A", "[1;5C", "[15~", "Os", "s", "\u001b[A"})
  void anEscapeSequenceIsNoLetterAndTheKeyAfterItIsHeard(String sequence) throws IOException {
    InputStream keys =
        new ByteArrayInputStream(("\u001b" + sequence + "q").getBytes(StandardCharsets.US_ASCII));

    assertThat(FullScreen.read(keys)).isEqualTo('\0');
    assertThat(FullScreen.read(keys)).isEqualTo('q');
  }
}
