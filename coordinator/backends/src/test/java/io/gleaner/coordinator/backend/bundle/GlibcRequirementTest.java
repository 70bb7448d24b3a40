package io.gleaner.coordinator.backend.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GlibcRequirementTest {

  @TempDir Path home;

  @ParameterizedTest
  @CsvSource({
    "glibc 2.28, false",
    "glibc 2.4, false",
    "musl, false",
    "glibc 2.34, true",
    "glibc 2.41.9000, true",
    "'', true"
  })
  void theNewestLinkedVersionDecides(String library, boolean suffices) throws IOException {
    Files.writeString(
        Files.createDirectory(home.resolve("bin")).resolve("java"), "\0GLIBC_2.2.5\0GLIBC_2.9\0");
    Files.writeString(
        Files.createDirectory(home.resolve("lib")).resolve("libjli.so"),
        "\0GLIBC_2.34\0GLIBCXX_3.4.99\0");

    assertThat(GlibcRequirement.of(home).unmetBy(library).orElse(""))
        .isEqualTo(suffices ? "" : "needs glibc 2.34 or newer, not " + library);
  }

  @Test
  void aJavaForAnotherLibraryDemandsNothing() {
    assertThat(GlibcRequirement.of(home).unmetBy("musl")).isEmpty();
  }
}
