package io.gleaner.statefolder;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.statefolder.StateEntry.Fate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StateEntryTest {
  private static final Path PAGE = Path.of("../../docs/internals/storage.md");

  @ParameterizedTest
  @EnumSource
  void noEarlierEntryHidesAnEntrysNames(StateEntry entry) {
    String name = entry.fileName("detail", "0b9e1c5a-7f00-4c1e-9d55-3a2b1c0d9e8f");

    assertThat(StateEntry.of(name)).contains(entry);
  }

  @Test
  void anUndeclaredNameBelongsToNoEntry() {
    assertThat(List.of("notes", "results", "redis.log.2", "my-results-1"))
        .allSatisfy(name -> assertThat(StateEntry.of(name)).isEmpty());
  }

  /** With -Dgleaner.reference=true, this writes the table again. */
  @Test
  void theManualHasTheTableOfTheDeclarations() throws IOException {
    String table =
        "| Entry | Holds | Written as | Update | Refresh | Takeover |\n|---|---|---|---|---|---|\n"
            + Stream.of(StateEntry.values())
                // The manual leaves out the entries that only earlier releases need.
                .filter(entry -> !entry.purpose().contains("release"))
                .map(StateEntryTest::row)
                .collect(Collectors.joining());
    String page = Files.readString(PAGE);
    if (Boolean.getBoolean("gleaner.reference")) {
      Files.writeString(PAGE, page.substring(0, page.indexOf("| Entry |")) + table);
    }

    assertThat(Files.readString(PAGE)).endsWith(table);
  }

  private static String row(StateEntry entry) {
    String usual = entry.hasUid() ? "ends" : "kept";
    return "| `%s` | %s | %s | %s | %s | %s |\n"
        .formatted(
            entry.pattern(),
            entry.purpose(),
            entry.durability().name().toLowerCase(Locale.ROOT).replace('_', ' '),
            entry.is(Fate.KEPT_ON_UPDATE) ? "kept" : usual,
            entry.is(Fate.KEPT_ON_REFRESH)
                ? "kept"
                : entry.is(Fate.REMOVED_ON_REFRESH) ? "ends" : usual,
            entry.is(Fate.COPIED_ON_TAKEOVER)
                ? "copied"
                : entry.is(Fate.REMOVED_ON_TAKEOVER) ? "removed" : "kept");
  }
}
