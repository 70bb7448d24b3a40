package io.gleaner.coordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.statefolder.StateEntry;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that {@link StateEntry} declares what the releases have left in their state folders. */
class DeclaredEntriesTest {
  private static final Pattern ENTRY = Pattern.compile("gleaner/jobs/[^/]+/([^/]+)");

  @ParameterizedTest
  @MethodSource("io.gleaner.coordinator.compatibility.Fixture#releases")
  void everyStoredNameIsDeclared(String release) throws IOException {
    for (String backend : List.of("embedded", "servers")) {
      try (ZipFile zip = new ZipFile(Fixture.archive(release, backend).toFile())) {
        assertThat(
                zip.stream()
                    .map(entry -> ENTRY.matcher(entry.getName()))
                    .filter(Matcher::find)
                    .map(name -> name.group(1))
                    .distinct())
            .isNotEmpty()
            .filteredOn(name -> StateEntry.of(name).isEmpty())
            .as("undeclared names of %s on %s", release, backend)
            .isEmpty();
      }
    }
  }
}
